// Finds when a certificate's issuing CA expires. Rule: other CAs in the bundle are ignored, so that
// an old CA may stay in the bundle during a rotation.

import { X509Certificate } from "node:crypto";

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g;

function certificatesIn(pem: string): X509Certificate[] {
  return (pem.match(CERTIFICATE) ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      // Skip an unparsable bundle entry, as the TLS library does.
      return [];
    }
  });
}

/**
 * When the CA in the PEM `bundle` that issued the PEM `chain` expires, in milliseconds since the
 * Unix epoch; `Infinity` if the bundle does not have it.
 */
export function issuerEndMs(chain: string, bundle: string): number {
  const issued = certificatesIn(chain);
  const ends = certificatesIn(bundle)
    .filter((ca) => issued.some((certificate) => certificate.verify(ca.publicKey)))
    .map(({ validTo }) => Date.parse(validTo));
  return ends.length === 0 ? Infinity : Math.max(...ends);
}
