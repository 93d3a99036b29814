// Checks a token's structure, signature and claims (spec/auth.md §2). Cheap checks come first:
// size, structure and algorithm before any key is used. Error messages never quote the token.

import { isSeconds, MAX_TOKEN_LENGTH, readTokenPart, splitToken } from "@felix/service";
import { compactVerify } from "jose";
import { AuthRefused, hasExpired, LEEWAY_SECONDS } from "./grants.ts";
import { ALGORITHMS } from "./key_set.ts";
import type { KeySet, VerificationKey } from "./key_set.ts";
import type { GrantClaims } from "./permissions.ts";

const ISSUER = "felix-auth";
const AUDIENCE = "felix-broker";

/** The fields used from a token's header. */
export interface TokenHeader {
  /** Key id; `null`: none. */
  readonly kid: string | null;
}

/**
 * Parses a token's header.
 * @throws {AuthRefused} `token_too_large`, `malformed_token`, `bad_algorithm`
 */
export function readHeader(token: string): TokenHeader {
  if (token.length > MAX_TOKEN_LENGTH) {
    throw new AuthRefused("token_too_large", "the token is larger than 64 KiB");
  }
  const { header, signature } = splitToken(token, malformed);
  // Check the algorithm first: an `alg: none` token also has an empty signature, but the algorithm
  // is the cause to report.
  const { alg, kid } = header;
  if (!ALGORITHMS.includes(alg)) {
    throw new AuthRefused("bad_algorithm", "the algorithm is neither EdDSA nor Ed25519");
  }
  if (signature.length !== 64) throw malformed("its signature is not 64 bytes");
  if (kid !== undefined && typeof kid !== "string") throw malformed("its key id is not text");
  return { kid: kid ?? null };
}

/**
 * Verifies the signature of `token` and returns its payload, or `null` if no key signed it. Tries
 * the key named in the header first, then every other key. Calls `checked` once per attempt.
 */
export async function verifySignature(
  token: string,
  header: TokenHeader,
  keySet: KeySet,
  checked: () => void,
): Promise<Record<string, unknown> | null> {
  for (const { key } of inOrder(keySet.keys, header.kid)) {
    checked();
    try {
      const { payload } = await compactVerify(token, key, { algorithms: ["EdDSA", "Ed25519"] });
      return readTokenPart(payload, malformed);
    } catch (error) {
      if (error instanceof AuthRefused) throw error;
      // Any other error means that this key did not sign the token.
    }
  }
  return null;
}

/** Validates a token's claims. @throws {AuthRefused} for the first invalid claim */
export function checkClaims(
  payload: Record<string, unknown>,
  tenant: string,
  nowSeconds: number,
): GrantClaims {
  const { iss, aud, exp, nbf, iat, sub, tid, perms, cids } = payload;
  if (iss !== ISSUER) throw new AuthRefused("wrong_issuer", "the issuer is not felix-auth");
  if (![aud].flat().includes(AUDIENCE)) {
    throw new AuthRefused("wrong_audience", "the audience is not this broker");
  }
  if (!isSeconds(exp)) throw claims("exp");
  if (hasExpired({ expiresAtSeconds: exp }, nowSeconds)) {
    throw new AuthRefused("expired", "the token has expired");
  }
  if (!isSeconds(iat)) throw claims("iat");
  if (nbf !== undefined) {
    if (!isSeconds(nbf)) throw claims("nbf");
    if (nbf > nowSeconds + LEEWAY_SECONDS) {
      throw new AuthRefused("not_yet_valid", "the token is not valid yet");
    }
  }
  if (typeof sub !== "string" || sub === "") throw claims("sub");
  if (typeof tid !== "string") throw claims("tid");
  if (!isStrings(perms)) throw claims("perms");
  if (cids !== undefined && !isStrings(cids)) throw claims("cids");
  if (tid !== tenant) {
    throw new AuthRefused("tenant_mismatch", "the token belongs to another tenant");
  }
  const origin = cids && { credentialIds: cids };
  return { tenant, subject: sub, expiresAtSeconds: exp, permissions: perms, ...origin };
}

/** Validates a tenant id. @throws {AuthRefused} `bad_tenant_id` (spec/auth.md §9.2) */
export function checkTenantId(tenant: string): void {
  // deno-lint-ignore no-control-regex -- control characters are what it looks for
  const control = /[\u0000-\u001f\u007f-\u009f]/;
  const bytes = tenant.length > 256 ? 257 : new TextEncoder().encode(tenant).length;
  const named = tenant !== "." && tenant !== "..";
  if (bytes < 1 || bytes > 256 || !named || control.test(tenant) || !tenant.isWellFormed()) {
    throw new AuthRefused("bad_tenant_id", "the tenant id is not valid");
  }
}

function* inOrder(
  keys: readonly VerificationKey[],
  kid: string | null,
): IterableIterator<VerificationKey> {
  for (const key of keys) if (kid !== null && key.kid === kid) yield key;
  for (const key of keys) if (kid === null || key.kid !== kid) yield key;
}

function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((entry) => typeof entry === "string");
}

function malformed(what: string): AuthRefused {
  return new AuthRefused("malformed_token", `the token cannot be read: ${what}`);
}

function claims(name: string): AuthRefused {
  return new AuthRefused("bad_claims", `the claim ${name} is missing or of the wrong type`);
}
