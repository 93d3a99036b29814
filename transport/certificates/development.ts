// Development certificates in a directory: a long-lived CA, and a leaf that is reissued when it
// nears expiry or its names change. Private keys have mode 0600 in a directory of mode 0700, files
// are written atomically, and a lock file serializes concurrent processes.

import { join } from "node:path";
import { isIpLiteral } from "../address.ts";
import { createAuthority, issue, type KeyedCertificate, keyMatches } from "./issue.ts";
import { readIfThere, withLock, writeWhole } from "./files.ts";
import type { X509 } from "./x509.ts";

/** The paths and contents of development certificates. */
export interface DevelopmentCertificates {
  /** Path of the CA certificate, which clients must trust. */
  readonly caFile: string;
  /** Path of the server's certificate. */
  readonly certFile: string;
  /** Path of the server's private key. */
  readonly keyFile: string;
  /** The CA certificate in PEM. */
  readonly ca: string;
  /** The server's certificate in PEM. */
  readonly cert: string;
  /** The server's private key in PEM (PKCS #8). Secret. */
  readonly key: string;
}

/** Only a start renews the certificate, and a development broker may then run for weeks. */
const RENEW_BEFORE_MS = 60 * 24 * 60 * 60 * 1000;
/** Names on every development certificate. */
const ALWAYS_NAMES = ["localhost", "127.0.0.1", "::1"] as const;

/** Ensures that `directory` holds a valid CA and server certificate. */
export function ensureCertificates(
  x509: X509,
  directory: string,
  names: readonly string[],
): Promise<DevelopmentCertificates> {
  return withLock(directory, async () => {
    const caFile = join(directory, "ca.pem");
    const certFile = join(directory, "server.pem");
    const keyFile = join(directory, "server_key.pem");
    const authority = await ensureAuthority(x509, caFile, join(directory, "ca_key.pem"));
    const wanted = [...new Set([...ALWAYS_NAMES, ...names].map(canonicalName))];
    let server = await readPair(certFile, keyFile);
    if (server === null || !await isGood(x509, server, authority.cert, wanted)) {
      server = await issue(x509, authority, { names: wanted });
      await writePair(certFile, keyFile, server);
    }
    return { caFile, certFile, keyFile, ca: authority.cert, cert: server.cert, key: server.key };
  });
}

async function ensureAuthority(
  x509: X509,
  certFile: string,
  keyFile: string,
): Promise<KeyedCertificate> {
  const existing = await readPair(certFile, keyFile);
  if (existing !== null && await isGood(x509, existing, existing.cert, null)) return existing;
  const authority = await createAuthority(x509, "Felix development CA");
  await writePair(certFile, keyFile, authority);
  return authority;
}

/**
 * Whether `pair`'s key matches its certificate, which is signed by `issuer`, is not about to
 * expire, and lists exactly `names` (unless that is `null`).
 */
async function isGood(
  x509: X509,
  pair: KeyedCertificate,
  issuer: string,
  names: readonly string[] | null,
): Promise<boolean> {
  if (!await keyMatches(x509, pair)) return false;
  const certificate = new x509.X509Certificate(pair.cert);
  if (certificate.notAfter.getTime() - Date.now() < RENEW_BEFORE_MS) return false;
  const publicKey = new x509.X509Certificate(issuer).publicKey;
  if (!await certificate.verify({ publicKey, signatureOnly: true }, crypto)) return false;
  if (names === null) return true;
  const extension = certificate.getExtension(x509.SubjectAlternativeNameExtension);
  const present = new Set(extension?.names.items.map((name) => canonicalName(name.value)));
  return present.size === names.length && names.every((name) => present.has(name));
}

/** Normalizes a name: DNS names to lower case, IPv6 literals to their compressed form. */
function canonicalName(name: string): string {
  if (!isIpLiteral(name)) return name.toLowerCase();
  return name.includes(":") ? new URL(`http://[${name}]`).hostname.slice(1, -1) : name;
}

async function readPair(certFile: string, keyFile: string): Promise<KeyedCertificate | null> {
  const [cert, key] = await Promise.all([readIfThere(certFile), readIfThere(keyFile)]);
  return cert === null || key === null ? null : { cert, key };
}

/** Writes the key first: a certificate without its key would count as broken and be reissued. */
async function writePair(certFile: string, keyFile: string, pair: KeyedCertificate): Promise<void> {
  await writeWhole(keyFile, pair.key, 0o600);
  await writeWhole(certFile, pair.cert, 0o644);
}
