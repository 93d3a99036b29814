// The CAs in the administrator's directory (spec/operations.md §16.4). The first key in
// `ca_key.pem` is the signing CA's, and a second key is the next CA's. A certificate in `ca.pem`
// without a key is a previous CA's. The two files alone thus record the stage of a rotation.

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyedCertificate } from "@felix/transport";
import { usageError } from "../flags.ts";

/** The CAs that a cluster trusts. */
export interface Authorities {
  /** The CA that signs the machines' certificates. */
  readonly signing: KeyedCertificate;
  /** The next CA, which is already trusted but does not sign yet. */
  readonly next: KeyedCertificate | null;
  /** Previous CAs, which are still trusted but no longer sign. */
  readonly previous: readonly string[];
}

export function pemBlocks(text: string): string[] {
  const blocks = text.replaceAll("\r", "").match(/-----BEGIN ([A-Z ]+)-----[^]*?-----END \1-----/g);
  return (blocks ?? []).map((block) => `${block}\n`);
}

/** Parses `ca.pem` and `ca_key.pem`. @throws {InvalidArgumentError} they do not belong together */
export function parseAuthorities(files: KeyedCertificate): Authorities {
  const certs = pemBlocks(files.cert);
  const keys = pemBlocks(files.key).filter((block) => block.includes("PRIVATE KEY"));
  const [signing, next = null] = keys.map((key): KeyedCertificate | null => {
    const cert = certs.find((one) => belongTogether(one, key));
    return cert === undefined ? null : { cert, key };
  });
  if (!signing) usageError("ca_key.pem does not belong to ca.pem: restore both from a backup");
  const previous = certs.filter((cert) => cert !== signing.cert && cert !== next?.cert);
  return { signing, next, previous };
}

/** The texts of `ca.pem` and `ca_key.pem`. */
export function authorityFiles({ signing, next, previous }: Authorities): KeyedCertificate {
  return {
    cert: [signing.cert, next?.cert ?? "", ...previous].join(""),
    key: signing.key + (next?.key ?? ""),
  };
}

/** When a certificate becomes valid and when it expires, in milliseconds since the epoch. */
export function validityOf(cert: string): { readonly startMs: number; readonly endMs: number } {
  const { validFrom, validTo } = new X509Certificate(cert);
  return { startMs: Date.parse(validFrom), endMs: Date.parse(validTo) };
}

function belongTogether(cert: string, key: string): boolean {
  try {
    return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}
