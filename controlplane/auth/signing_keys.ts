// Keys that sign a tenant's tokens (spec/auth.md §3). Rule: one key signs, all of them verify, and
// the private half leaves the state only as a signature: what is published is built from the public
// half alone, and no error names a key's content.

import { Buffer } from "node:buffer";
import { createPrivateKey, createPublicKey, generateKeyPairSync, randomBytes } from "node:crypto";
import type { SigningKey } from "../model/records.ts";

export interface TenantKeys {
  /** Signs. */
  readonly current: SigningKey;
  /** Verify only: staged or replaced. */
  readonly previous: readonly SigningKey[];
}

/** What a published key shows of a signing key. */
export type PublishedKey = Pick<SigningKey, "kid" | "public_key">;

/** A key of a JWKS document. */
export interface PublishedJwk {
  readonly kty: "OKP";
  readonly kid: string;
  readonly alg: "EdDSA";
  readonly use: "sig";
  readonly crv: "Ed25519";
  /** 32 bytes, base64url. */
  readonly x: string;
}

/** A key that is not what it says. */
export class SigningKeyError extends Error {
  override readonly name = "SigningKeyError";
  /** Stable code of this class. */
  readonly code = "bad_signing_key";
}

/** What PKCS #8 puts before the 32 bytes of an Ed25519 seed (RFC 8410 §7). */
const PKCS8_PREFIX = Uint8Array.fromHex("302e020100300506032b657004220420");

/** A new key with a random id. */
export function createSigningKey(): SigningKey {
  const { d, x } = generateKeyPairSync("ed25519").privateKey.export({ format: "jwk" });
  if (d === undefined || x === undefined) throw new SigningKeyError("key generation failed");
  return { kid: randomBytes(16).toString("hex"), private_key: d, public_key: x };
}

const CHECKED = new WeakSet<SigningKey>();

/**
 * Checks, once for each key, that its public half belongs to its private one. An imported key that
 * fails this would sign tokens that no broker accepts.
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

/** Every key of a tenant that verifies, the one that signs first. */
export function verifyingKeys(keys: TenantKeys): SigningKey[] {
  return [keys.current, ...keys.previous];
}

/** The document that brokers fetch (spec/auth.md §3.1). */
export function publishedKeys(keys: TenantKeys): { readonly keys: readonly PublishedJwk[] } {
  return { keys: verifyingKeys(keys).map(publishedJwk) };
}

/** The public half of a key, as JWKS holds it. */
export function publishedJwk({ kid, public_key }: PublishedKey): PublishedJwk {
  return { kty: "OKP", kid, alg: "EdDSA", use: "sig", crv: "Ed25519", x: public_key };
}

/** The public key of a seed, both base64url; `null`: it is no seed. */
function publicKeyOf(seed: string): string | null {
  if (!/^[A-Za-z0-9_-]{43}$/.test(seed)) return null;
  const der = Buffer.concat([PKCS8_PREFIX, Buffer.from(seed, "base64url")]);
  const key = createPublicKey(createPrivateKey({ key: der, format: "der", type: "pkcs8" }));
  return key.export({ format: "jwk" }).x ?? null;
}
