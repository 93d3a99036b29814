// A tenant's token signing keys (spec/auth.md §3). One key signs; all verify. Private keys never
// appear in published documents or errors.

import { Buffer } from "node:buffer";
import { createPrivateKey, createPublicKey, generateKeyPairSync, randomBytes } from "node:crypto";
import type { SigningKey } from "../model/records.ts";

export interface TenantKeys {
  /** The key that signs new tokens. */
  readonly current: SigningKey;
  /** Keys that only verify: staged for a rotation, or replaced by one. */
  readonly previous: readonly SigningKey[];
}

/** The public part of a signing key. */
export type PublishedKey = Pick<SigningKey, "kid" | "public_key">;

export interface PublishedJwk {
  readonly kty: "OKP";
  readonly kid: string;
  readonly alg: "EdDSA";
  readonly use: "sig";
  readonly crv: "Ed25519";
  /** The Ed25519 public key: 32 bytes, base64url. */
  readonly x: string;
}

export class SigningKeyError extends Error {
  override readonly name = "SigningKeyError";
  readonly code = "bad_signing_key";
}

/** The PKCS #8 header that precedes a 32-byte Ed25519 seed (RFC 8410 §7). */
const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");

/** A new key with a random id. */
export function createSigningKey(): SigningKey {
  const { d, x } = generateKeyPairSync("ed25519").privateKey.export({ format: "jwk" });
  if (d === undefined || x === undefined) throw new SigningKeyError("key generation failed");
  return { kid: randomBytes(16).toString("hex"), private_key: d, public_key: x };
}

const CHECKED = new WeakSet<SigningKey>();

/**
 * Checks, once per key, that the public key matches the private key. A mismatched imported key
 * would sign tokens that no broker accepts.
 *
 * @throws {SigningKeyError}
 */
export function checkSigningKey(key: SigningKey): void {
  if (CHECKED.has(key)) return;
  if (publicKeyOf(key.private_key) !== key.public_key) {
    throw new SigningKeyError(`signing key ${key.kid}: its public and private keys do not match`);
  }
  CHECKED.add(key);
}

/** All of a tenant's keys, the signing key first. */
export function verifyingKeys(keys: TenantKeys): SigningKey[] {
  return [keys.current, ...keys.previous];
}

/** The JWKS document, with a tenant's public keys, that brokers fetch (spec/auth.md §3.1). */
export function publishedKeys(keys: TenantKeys): { readonly keys: readonly PublishedJwk[] } {
  return { keys: verifyingKeys(keys).map(publishedJwk) };
}

/** The public half of a key, as JWKS holds it. */
export function publishedJwk({ kid, public_key }: PublishedKey): PublishedJwk {
  return { kty: "OKP", kid, alg: "EdDSA", use: "sig", crv: "Ed25519", x: public_key };
}

/** Derives the public key from a seed, both base64url; `null` if the seed is invalid. */
function publicKeyOf(seed: string): string | null {
  if (!/^[A-Za-z0-9_-]{43}$/.test(seed)) return null;
  const der = Buffer.concat([PKCS8_PREFIX, Buffer.from(seed, "base64url")]);
  const key = createPublicKey(createPrivateKey({ key: der, format: "der", type: "pkcs8" }));
  return key.export({ format: "jwk" }).x ?? null;
}
