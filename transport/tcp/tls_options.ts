// TLS settings that both ends of the TCP engine share. Certificates are checked before use, because
// `node:tls` in Deno accepts a mismatched key and then fails every handshake.

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { messageOf } from "../ended.ts";
import { type CommonOptions, TransportError } from "../transport.ts";

/** TLS 1.3, the same minimum version as in QUIC. */
export const MIN_TLS_VERSION = "TLSv1.3";

/** The ALPN ids on TCP: those of QUIC, prefixed with the QMux version. */
export function protocolsOf({ alpn = [] }: CommonOptions): string[] {
  return (alpn.length === 0 ? ["felix/1"] : alpn).map((id) => `qmux-02.${id}`);
}

/** Checks a certificate and, if given, its key. @throws {TransportError} `bad_certificate` */
export function checkCertificate(cert: string, key?: string): void {
  try {
    const certificate = new X509Certificate(cert);
    if (key === undefined || certificate.checkPrivateKey(createPrivateKey(key))) return;
  } catch (cause) {
    const message = `not a certificate or key in PEM: ${messageOf(cause)}`;
    throw new TransportError("bad_certificate", message, 0, { cause });
  }
  throw new TransportError("bad_certificate", "the private key does not match the certificate");
}

/** What a listener requires of its clients. */
export interface PeerRequirements {
  /** CA in PEM that must have issued the clients' certificates. */
  readonly clientCa?: string | undefined;
  /** The allowed cipher suites, by their standard names. */
  readonly cipherSuites?: readonly string[] | undefined;
}

/** The reason to refuse a client after its TLS handshake; `null` if it is acceptable. */
export function refusalOfPeer(
  socket: TLSSocket,
  { clientCa, cipherSuites }: PeerRequirements,
): string | null {
  // Deno reports every resumed session as authorized, whichever listener issued its ticket (T7).
  if (clientCa !== undefined && (!socket.authorized || socket.isSessionReused())) {
    return "the client certificate was not verified";
  }
  if (cipherSuites === undefined) return null;
  // Deno ignores the `ciphers` option for TLS 1.3, so check the negotiated suite instead.
  const suite = socket.getCipher()?.standardName;
  return cipherSuites.includes(suite ?? "") ? null : `the cipher suite ${suite} is not allowed`;
}

/** Identifies a connection: `node:tls` has no public link from a TLS socket to its TCP socket. */
export function connectionKey(socket: Socket): string {
  return `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
}
