// Shared test helpers: starting and connecting to a scripted broker, and waiting for a condition.
// Waits poll with a generous deadline, so no test depends on speed.

import { assert } from "@std/assert";
import { connect } from "../client.ts";
import type { FelixClient } from "../client_types.ts";
import type { ConnectOptions } from "../config/options.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import {
  type Advertised,
  type Script,
  ScriptedBroker,
} from "../../tests/scripted/scripted_broker.ts";

/** Starts a broker whose stream `orders` holds these texts. */
export function brokerWith(
  texts: readonly string[],
  options: Partial<Advertised> = {},
  script: Script = {},
): Promise<ScriptedBroker> {
  const memory = new MemoryBroker();
  memory.fill("orders", texts);
  return ScriptedBroker.start(script, { memory, ...options });
}

/** Connects to a broker with quick retries. */
export function connectTo(
  broker: ScriptedBroker | readonly ScriptedBroker[],
  options: Partial<ConnectOptions> = {},
): Promise<FelixClient> {
  const brokers = "address" in broker ? [broker] : broker;
  const { transport, ca } = brokers[0]!.socket;
  return connect({
    addresses: brokers.map(({ address }) => address),
    tenant: "t1",
    token: "a-token",
    serverName: "localhost",
    transport,
    ...ca !== "" && { tls: { caCerts: [ca] } },
    reconnect: { backoffMs: 5, maxBackoffMs: 40 },
    ...options,
  });
}

/** Waits until `condition` holds. */
export async function until(condition: () => boolean, what = "the condition"): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!condition()) {
    assert(performance.now() < deadline, `${what} did not come true`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
