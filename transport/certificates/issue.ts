// Creates X.509 certificates: a CA, and leaf certificates signed by it. Keys are ECDSA P-256 in
// PKCS #8. A leaf always has CA:FALSE, because the published Python client's verifier rejects one
// without it (`spec/wire.md §1.1`).

import { isIpLiteral } from "../address.ts";
import { signerOf } from "./signer.ts";
import type { AlternativeNames, Certificate, X509 } from "./x509.ts";

/** A certificate with its private key. */
export interface KeyedCertificate {
  /** Certificate in PEM. */
  readonly cert: string;
  /** Private key in PEM (PKCS #8). Secret. */
  readonly key: string;
}

/** Parameters of a leaf certificate. */
export interface CertificateRequest {
  /**
   * DNS names and IP literals for which the certificate is valid; at least one. The first is also
   * the common name.
   */
  readonly names: readonly string[];
  /** Start of validity; default one hour ago, to allow for clock skew. */
  readonly validFrom?: Date;
  /** End of validity; default 90 days from now. Never later than that of the CA. */
  readonly validUntil?: Date;
}

const DAY_MS = 24 * 60 * 60 * 1000;
const CLOCK_LATE_MS = 60 * 60 * 1000;
const LEAF_DAYS = 90;
const AUTHORITY_DAYS = 3650;
const KEY_ALGORITHM = { name: "ECDSA", namedCurve: "P-256" } as const;
const SIGNING_ALGORITHM = { name: "ECDSA", hash: "SHA-256" } as const;

/** Creates a self-signed CA that is valid for ten years and can sign only leaf certificates. */
export async function createAuthority(x509: X509, commonName: string): Promise<KeyedCertificate> {
  const keys = await generateKeys();
  const now = Date.now();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: new x509.Name([{ CN: [commonName] }]).toJSON(),
    notBefore: new Date(now - CLOCK_LATE_MS),
    notAfter: new Date(now + AUTHORITY_DAYS * DAY_MS),
    keys,
    signingAlgorithm: SIGNING_ALGORITHM,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign,
        true,
      ),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, crypto),
    ],
  }, crypto);
  return { cert: toPem(certificate), key: await exportKey(keys.privateKey) };
}

/**
 * Makes a certificate signed by `authority`.
 * @throws {TypeError} `names` is empty
 * @throws {TransportError} `bad_certificate`: the CA cannot sign
 */
export async function issue(
  x509: X509,
  authority: KeyedCertificate,
  request: CertificateRequest,
): Promise<KeyedCertificate> {
  const commonName = request.names[0];
  if (commonName === undefined) throw new TypeError("a certificate needs at least one name");
  const signer = await signerOf(authority.cert, authority.key);
  const issuer = new x509.X509Certificate(signer.cert);
  const issuerKeyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const keys = await generateKeys();
  const now = Date.now();
  const endMs = request.validUntil?.getTime() ?? now + LEAF_DAYS * DAY_MS;
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: new x509.Name([{ CN: [commonName] }]).toJSON(),
    // Pass the issuer's encoded name, not its text: verifiers compare the encoded names, including
    // their string types.
    issuer: issuer.subjectName,
    notBefore: request.validFrom ?? new Date(now - CLOCK_LATE_MS),
    notAfter: new Date(Math.min(endMs, issuer.notAfter.getTime())),
    publicKey: keys.publicKey,
    signingKey: signer.key,
    signingAlgorithm: signer.algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([
        x509.ExtendedKeyUsage.serverAuth,
        x509.ExtendedKeyUsage.clientAuth,
      ]),
      alternativeNames(x509, request.names),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, crypto),
      ...issuerKeyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(issuerKeyId)],
    ],
  }, crypto);
  return { cert: toPem(certificate), key: await exportKey(keys.privateKey) };
}

/** Whether `pair` is a readable certificate together with the key that belongs to it. */
export async function keyMatches(x509: X509, pair: KeyedCertificate): Promise<boolean> {
  try {
    const certificate = new x509.X509Certificate(pair.cert);
    const data = new TextEncoder().encode("do these belong together?");
    const signature = await crypto.subtle.sign(
      SIGNING_ALGORITHM,
      await importKey(pair.key),
      data,
    );
    const publicKey = await certificate.publicKey.export(KEY_ALGORITHM, ["verify"], crypto);
    return await crypto.subtle.verify(SIGNING_ALGORITHM, publicKey, signature, data);
  } catch {
    return false; // unreadable, or a key type that this module does not create
  }
}

function alternativeNames(x509: X509, names: readonly string[]): AlternativeNames {
  return new x509.SubjectAlternativeNameExtension(
    names.map((name) =>
      // A certificate has no place for the zone of an IPv6 address.
      isIpLiteral(name)
        ? { type: "ip" as const, value: name.replace(/%.*/, "") }
        : { type: "dns" as const, value: name }
    ),
  );
}

function generateKeys(): Promise<CryptoKeyPair> {
  return crypto.subtle.generateKey(KEY_ALGORITHM, true, ["sign", "verify"]);
}

async function exportKey(key: CryptoKey): Promise<string> {
  const bytes = new Uint8Array(await crypto.subtle.exportKey("pkcs8", key));
  return pem("PRIVATE KEY", bytes);
}

function importKey(text: string): Promise<CryptoKey> {
  const base64 = text.replace(/-----[^-]+-----/g, "").replace(/\s+/g, "");
  return crypto.subtle.importKey(
    "pkcs8",
    Uint8Array.fromBase64(base64),
    KEY_ALGORITHM,
    false,
    ["sign"],
  );
}

function toPem(certificate: Certificate): string {
  return pem("CERTIFICATE", new Uint8Array(certificate.rawData));
}

function pem(label: string, bytes: Uint8Array): string {
  const lines = bytes.toBase64().match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

/** 16 random bytes in hexadecimal, positive and without a leading zero byte. */
function serialNumber(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes[0] = (bytes[0]! & 0x3f) | 0x40;
  return bytes.toHex();
}
