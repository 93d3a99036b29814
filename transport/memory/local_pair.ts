// A connection within one process, in real time. It loses nothing and never times out.

import { setImmediate } from "node:timers";
import { connectionSettings } from "../defaults.ts";
import type { Connection } from "../transport.ts";
import { type Endpoint, MemoryConnection } from "./memory_connection.ts";

/** Creates an in-process connection's two ends; the server sees `clientAddress` as its peer. */
export function localPair(clientAddress: string): [client: Connection, server: Connection] {
  const endpoint = (address: string): Endpoint => ({
    host: {
      address,
      nowMs: () => 0,
      after: (_, task) => void setImmediate(task),
      latencyMs: () => 0,
    },
    port: 0,
    settings: connectionSettings({ idleTimeoutMs: Infinity }),
  });
  const client = clientAddress.includes(":") ? `[${clientAddress}]` : clientAddress;
  return MemoryConnection.pair(endpoint(client), endpoint("127.0.0.1"));
}
