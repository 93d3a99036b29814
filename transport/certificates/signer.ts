// Loads a CA's signing key and algorithm. If no client would accept certificates from this CA, it
// is rejected before anything is signed.

import { createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { TransportError } from "../transport.ts";

/** A CA's certificate, signing key and algorithm. */
export interface Signer {
  /** The CA's certificate, in PEM. */
  readonly cert: string;
  readonly key: CryptoKey;
  readonly algorithm: EcdsaParams;
}

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^]*?-----END CERTIFICATE-----/g;
const PRIVATE_KEY = /-----BEGIN ([A-Z ]*PRIVATE KEY)-----[^]*?-----END \1-----/;

type Scheme = EcdsaParams & { readonly namedCurve?: string };

/** Signature schemes, by the name of the key's curve or, if it has none, by key type. */
const SCHEMES: Readonly<Record<string, Scheme>> = {
  prime256v1: { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" },
  secp384r1: { name: "ECDSA", namedCurve: "P-384", hash: "SHA-384" },
  rsa: { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" },
};

/**
 * The signer for the first key in `keys` (PKCS #8, PKCS #1 or SEC1) and its certificate among
 * `certs`, both in PEM.
 * @throws {TransportError} `bad_certificate`
 */
export async function signerOf(certs: string, keys: string): Promise<Signer> {
  const [pem] = PRIVATE_KEY.exec(keys) ?? refuse("its key file holds no private key in PEM");
  if (pem.includes("ENCRYPTED")) refuse("its key is encrypted; store it without a passphrase");
  const key = parsed(() => createPrivateKey(pem));
  const algorithm = schemeOf(key);
  const cert = certs.match(CERTIFICATE)
    ?.find((one) => parsed(() => new X509Certificate(one).checkPrivateKey(key))) ??
    refuse("its key does not belong to its certificate");
  const { ca: isCa, validTo } = new X509Certificate(cert);
  if (!isCa) refuse("its certificate lacks CA:TRUE");
  if (Date.parse(validTo) <= Date.now()) refuse(`it expired on ${validTo}; replace it`);
  const bytes = new Uint8Array(key.export({ type: "pkcs8", format: "der" }));
  const imported = await crypto.subtle.importKey("pkcs8", bytes, algorithm, false, ["sign"]);
  return { cert, key: imported, algorithm };
}

function schemeOf(key: KeyObject): Scheme {
  const kind = key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType;
  return SCHEMES[`${kind}`] ?? refuse(`its key is ${kind}; use RSA, P-256 or P-384`);
}

function parsed<Result>(parse: () => Result): Result {
  try {
    return parse();
  } catch (cause) {
    return refuse(`its files are damaged (${(cause as Error).message})`);
  }
}

function refuse(reason: string): never {
  throw new TransportError("bad_certificate", `the CA cannot sign: ${reason}`);
}
