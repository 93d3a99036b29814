// A broker's certificates. Clients see the configured certificate or a generated one; other brokers
// see one issued for the broker's node id.

import { certificateEndMs, ConfigError, readKeyPair, readPem } from "@felix/service";
import type { KeyPair } from "@felix/service";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { X509Certificate } from "node:crypto";
import type { BrokerSettings } from "../config/settings.ts";
import { replaceFile } from "./files.ts";

/** A generated certificate is valid for 90 days and is renewed this long before it expires. */
const RENEW_BEFORE_MS = 30 * 86_400_000;

/**
 * Reads the configured certificate and key; `null` if none is set. @throws {ConfigError} `bad_file`
 */
export function readTlsFiles(
  { tlsCert: cert, tlsKey: key }: Pick<BrokerSettings, "tlsCert" | "tlsKey">,
): KeyPair | null {
  return cert === null || key === null ? null : readKeyPair("FELIX_TLS", { cert, key });
}

/**
 * Returns a function that provides a `localhost` certificate, renewed when close to expiry. All are
 * signed by a CA created at this start and written to `exportPath` for clients to trust.
 * @throws {ConfigError} `bad_file` if `exportPath` cannot be written
 */
export async function generatedCertificates(
  exportPath: string | null,
  wallMs: () => number = () => Date.now(),
): Promise<() => Promise<KeyPair>> {
  const authority = await createCertificateAuthority("Felix generated CA");
  try {
    if (exportPath !== null) replaceFile(exportPath, authority.cert, 0o644);
  } catch (cause) {
    const message = `FELIX_TLS_CERT_EXPORT: ${exportPath} cannot be written`;
    throw new ConfigError("bad_file", message, { cause });
  }
  let pair: KeyPair | null = null;
  return async () => {
    if (pair === null || certificateEndMs(pair.cert) - wallMs() < RENEW_BEFORE_MS) {
      pair = await issueCertificate(authority, { names: ["localhost", "127.0.0.1", "::1"] });
    }
    return pair;
  };
}

/** This broker's peer certificate and key, and the CA that verifies other brokers, as PEM. */
export interface PeerIdentity extends KeyPair {
  /** CA of all broker certificates. */
  readonly ca: string;
}

/**
 * Loads the peer TLS files and checks that they are for `node`.
 * @throws {ConfigError} `bad_file`
 */
export function readPeerFiles(node: string, paths: PeerIdentity): PeerIdentity {
  const pair = readKeyPair("FELIX_INTERNAL_TLS", paths);
  if (new X509Certificate(pair.cert).checkHost(node) === undefined) {
    throw new ConfigError(
      "bad_file",
      `FELIX_INTERNAL_TLS_CERT: the certificate in ${paths.cert} is not valid for ${node}, which ` +
        "is FELIX_NODE_ID",
    );
  }
  return { ...pair, ca: readPem("FELIX_INTERNAL_TLS_CA", paths.ca) };
}
