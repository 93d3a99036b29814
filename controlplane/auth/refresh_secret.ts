// Creates and compares refresh tokens and bootstrap tokens (spec/auth.md §6, §14). Refresh secrets
// are stored only as hashes, and comparisons take constant time.

import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

/** A refresh token in its two parts. */
export interface RefreshCredential {
  /** 64 hex digits; names the record. */
  readonly tokenId: string;
  /** Hex SHA-256 of the secret, as the record holds it. */
  readonly secretHash: string;
}

export interface NewRefreshCredential extends RefreshCredential {
  /** The full token, returned to the client once. */
  readonly token: string;
}

/** The id of a new login of `principal`. */
export function newFamilyId(principal: string): string {
  return digest(principal).subarray(0, 8).toHex() + randomBytes(8).toString("hex");
}

/** A new refresh token of a login. */
export function createRefreshCredential(familyId: string): NewRefreshCredential {
  const tokenId = familyId + randomBytes(16).toString("hex");
  const secret = randomBytes(32).toString("hex");
  return { tokenId, secretHash: hashSecret(secret), token: `${tokenId}.${secret}` };
}

/** Parses a refresh token; `null` if it is malformed. */
export function readRefreshToken(token: string): RefreshCredential | null {
  const [, tokenId, secret] = /^([0-9a-f]{64})\.([0-9a-f]{64})$/.exec(token) ?? [];
  return tokenId === undefined || secret === undefined
    ? null
    : { tokenId, secretHash: hashSecret(secret) };
}

/** Whether two secrets, or two hashes of secrets, are equal. */
export function sameSecret(left: string, right: string): boolean {
  return timingSafeEqual(digest(left), digest(right));
}

/** Whether `presented` is one of `accepted`; compares all of them. */
export function isOneOfSecrets(presented: string, accepted: readonly string[]): boolean {
  return accepted.map((each) => sameSecret(presented, each)).includes(true);
}

/** Hex SHA-256 of a secret, as it is stored. */
export function hashSecret(secret: string): string {
  return digest(secret).toHex();
}

/** Hashes `text`, because constant-time comparison needs inputs of equal length. */
function digest(text: string): Uint8Array {
  return new Uint8Array(createHash("sha256").update(text).digest());
}
