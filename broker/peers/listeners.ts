// The listeners for other brokers (spec/replication.md §4.4): always QUIC, and for a broker that
// uses TCP also mutual TLS on the same port number. Either all of them open, or none.

import { TransportError } from "@felix/transport";
import type { Listener, ListenOptions } from "@felix/transport";
import type { PeerSetup } from "./setup.ts";

/** For port 0, how many free TCP ports are tried to find one whose UDP port is free too. */
const PORT_ATTEMPTS = 16;

/** Opens the listeners. @throws {TransportError} `bind_failed`, `bad_certificate` */
export async function openListeners(
  { transport, tcp, ca }: Pick<PeerSetup, "transport" | "tcp" | "ca">,
  options: ListenOptions,
): Promise<readonly Listener[]> {
  if (tcp === undefined) return [await transport.listen(options)];
  for (let attempt = 1;; attempt++) {
    // TCP first: the native QUIC engine does not release its port promptly when it is closed.
    const overTcp = await tcp.transport.listen({ ...options, clientCa: ca });
    try {
      return [overTcp, await transport.listen({ ...options, port: overTcp.port })];
    } catch (error) {
      await overTcp.close();
      const isTaken = error instanceof TransportError && error.code === "bind_failed";
      if (!isTaken || options.port !== 0 || attempt === PORT_ATTEMPTS) throw error;
    }
  }
}
