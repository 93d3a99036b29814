// Public keys that verify tokens, read from a JWKS document (spec/auth.md §3.1, §9.2).
// A key that is not Ed25519 or is malformed is skipped, never fatal to the others.

import { isRecord } from "@felix/service";
import { importJWK } from "jose";

/** The accepted names of the algorithm: the common one, and that of RFC 9864. */
export const ALGORITHMS: readonly unknown[] = ["EdDSA", "Ed25519"];

export interface VerificationKey {
  /** Key id; `null` where the document gives none. */
  readonly kid: string | null;
  readonly key: CryptoKey;
}

/** A tenant's keys. When the keys change, the object is replaced. */
export interface KeySet {
  /** The usable keys, in the order of the JWKS document. */
  readonly keys: readonly VerificationKey[];
  /** Number of keys in the JWKS document that were skipped as malformed or not Ed25519. */
  readonly malformed: number;
  /** Identifies the JWKS document: equal documents have equal fingerprints. */
  readonly fingerprint: string;
}

/** The document is not a JWKS. */
export class KeySetError extends Error {
  override readonly name = "KeySetError";
  readonly code = "bad_key_set";
}

const MAX_KEYS = 64;

/** @throws {KeySetError} when `text` is not a JSON object with a `keys` array */
export async function parseKeySet(text: string): Promise<KeySet> {
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch (error) {
    throw new KeySetError("the key set is not JSON", { cause: error });
  }
  const entries = isRecord(document) ? document["keys"] : undefined;
  if (!Array.isArray(entries)) throw new KeySetError("the key set has no `keys` array");
  const keys: VerificationKey[] = [];
  let malformed = Math.max(0, entries.length - MAX_KEYS);
  for (const entry of entries.slice(0, MAX_KEYS)) {
    const key = await importKey(entry);
    if (key === null) malformed++;
    else keys.push(key);
  }
  return { keys, malformed, fingerprint: text };
}

async function importKey(entry: unknown): Promise<VerificationKey | null> {
  if (!isRecord(entry)) return null;
  const { kty, crv, alg, use, x, kid } = entry;
  if (kty !== "OKP" || crv !== "Ed25519" || typeof x !== "string") return null;
  if (alg !== undefined && !ALGORITHMS.includes(alg)) return null;
  if (use !== undefined && use !== "sig") return null;
  if (!/^[A-Za-z0-9_-]{43}$/.test(x)) return null;
  try {
    const key = await importJWK({ kty, crv, x, alg: "EdDSA" }, "EdDSA");
    if (!(key instanceof CryptoKey)) return null;
    return { kid: typeof kid === "string" ? kid : null, key };
  } catch {
    // The runtime rejects the key, for example for non-canonical base64url.
    return null;
  }
}
