// Guards a listener that requires client certificates. The runtime shares TLS sessions between the
// listeners of a process and verifies nothing on resumption, so a resumed session is admitted only
// with an unexpired certificate that this listener verified in a full handshake.

import type { TLSSocket } from "node:tls";

const MAX_CERTIFICATES = 10_000;

export class VerifiedClients {
  readonly #fingerprints = new Set<string>();

  /** Whether a connection that has completed its handshake may send requests. */
  admits(socket: TLSSocket): boolean {
    const { fingerprint256, valid_to } = socket.getPeerCertificate() ?? {};
    if (fingerprint256 === undefined) return false;
    const known = this.#fingerprints;
    if (socket.isSessionReused()) {
      return known.has(fingerprint256) && Date.parse(valid_to) > Date.now();
    }
    known.add(fingerprint256);
    if (known.size > MAX_CERTIFICATES) known.delete(known.values().next().value!);
    return true;
  }
}
