// Connects this repository's client to a development broker, and reads with it.

import { connect } from "@felix/client";
import type { ConnectOptions, FelixClient, QueueHandle, Subscription } from "@felix/client";
import { assertEquals } from "@std/assert";
import type { SharedTest } from "./one_broker.ts";
import type { DevBroker } from "./servers.ts";
import { TEST_TRANSPORT } from "./test_transport.ts";

/** Connects a client, which the caller must close. */
export function connectTo(
  broker: DevBroker,
  options: Partial<ConnectOptions> = {},
): Promise<FelixClient> {
  return connect({ ...optionsFor(broker), ...options });
}

/** The options with which `connectTo` connects. */
export function optionsFor(broker: DevBroker): ConnectOptions {
  const { broker: addresses, tenant, namespace, token } = broker;
  return {
    addresses,
    tenant,
    namespace,
    token,
    serverName: "localhost",
    transport: TEST_TRANSPORT,
    ...routeTo(broker),
  };
}

/** The connect options for a broker: its CA, or its transport if it runs in memory. */
export function routeTo({ caFile, transport }: DevBroker): Partial<ConnectOptions> {
  return transport === undefined ? { tls: { caFile } } : { transport };
}

/** Wraps a test on a shared broker, so that it gets a client for its namespace. */
export function withClient(test: (client: FelixClient) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace });
    await test(client);
  };
}

/** Wraps a test on a shared broker, so that it gets the queue `events` of its namespace. */
export function onQueue(
  test: (queue: QueueHandle, client: FelixClient) => Promise<void>,
): SharedTest {
  return withClient((client) => test(client.queue("events"), client));
}

/** Reads the texts of `count` events, and asserts that their offsets count up from `from`. */
export async function readTexts(
  subscription: Subscription,
  from: number,
  count: number,
): Promise<string[]> {
  const seen: string[] = [];
  while (seen.length < count) {
    for (const event of await subscription.readBatch(count - seen.length)) {
      assertEquals(Number(event.offset), from + seen.length, "no gap and no duplicate");
      seen.push(event.text());
    }
  }
  return seen;
}
