// Connects this repository's client to a development broker.

import { connect, type ConnectOptions, type FelixClient } from "@felix/client";
import type { DevBroker } from "./servers.ts";
import { TEST_TRANSPORT } from "./test_transport.ts";

/** Connects a client, which the caller must close. */
export function connectTo(
  broker: DevBroker,
  options: Partial<ConnectOptions> = {},
): Promise<FelixClient> {
  const { broker: addresses, tenant, namespace, token } = broker;
  return connect({
    addresses,
    tenant,
    namespace,
    token,
    serverName: "localhost",
    transport: TEST_TRANSPORT,
    ...routeTo(broker),
    ...options,
  });
}

/** The connect options for a broker: its CA, or its transport if it runs in memory. */
export function routeTo({ caFile, transport }: DevBroker): Partial<ConnectOptions> {
  return transport === undefined ? { tls: { caFile } } : { transport };
}
