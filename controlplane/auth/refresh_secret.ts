// Secrets that callers present and the control plane recognises: refresh tokens and bootstrap
// tokens (spec/auth.md §6, §14). Rule: a refresh token's secret is kept only as a hash, and
// comparing takes the same time wherever two secrets differ.

import { createHash, randomBytes, timingSafeEqual } from "node:crypto";

/** A refresh token in its two parts. */
export interface RefreshCredential {
  /** 64 hex digits; names the record. */
  readonly tokenId: string;
  /** Hex SHA-256 of the secret, as the record holds it. */
  readonly secretHash: string;
}

/** A new refresh token. */
export interface NewRefreshCredential extends RefreshCredential {
  /** What the client gets, once. */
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

/** What `token` presents; `null`: it is no refresh token. */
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

/** Equally long for every text, as comparing in constant time needs it. */
function digest(text: string): Uint8Array {
  return new Uint8Array(createHash("sha256").update(text).digest());
}
