// TLS settings that both ends of the TCP engine share. Certificates are checked before use, because
// `node:tls` in Deno accepts a mismatched key and then fails every handshake.

import { createPrivateKey, X509Certificate } from "node:crypto";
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
