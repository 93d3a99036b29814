// Signs and verifies a tenant's tokens (spec/auth.md §2). Only EdDSA is accepted, with any
// published key. Claims are checked after the signature. The caller supplies the time.

import { isRecord, isSeconds } from "@felix/service";
import { CompactSign, compactVerify } from "jose";
import type { SigningKey } from "../model/records.ts";
import { readUnverified } from "./jws.ts";
import { formatPermission } from "./permissions.ts";
import type { Permission } from "./permissions.ts";
import { Refused } from "./refusal.ts";
import { checkSigningKey, publishedJwk } from "./signing_keys.ts";
import type { PublishedKey } from "./signing_keys.ts";
import { fitPermissions, MAX_PAYLOAD_BYTES } from "./token_size.ts";

const ISSUER = "felix-auth";

/** A token's audience: brokers or the control plane API, never both. */
export type Audience = "felix-broker" | "felix-controlplane";

export interface TokenContent {
  readonly audience: Audience;
  readonly tenant: string;
  readonly subject: string;
  /** Text is a permission on a filter, which only brokers interpret. */
  readonly permissions: readonly (Permission | string)[];
  readonly issuedAtSeconds: number;
  readonly ttlSeconds: number;
  /** The party that acts for the subject. */
  readonly actor?: string;
  /** The party allowed to request a delegated token for the subject. */
  readonly mayAct?: string;
  /** Ids of the credentials that the token derives from. */
  readonly credentialIds?: readonly string[];
}

export interface TokenClaims {
  readonly audience: Audience;
  readonly tenant: string;
  readonly subject: string;
  /** Permissions in text form, unparsed; may include unknown ones. */
  readonly permissions: readonly string[];
  readonly issuedAtSeconds: number;
  readonly expiresAtSeconds: number;
  /** The party that acts for the subject; `null` if the token is not delegated. */
  readonly actor: string | null;
  /** The party allowed to request a delegated token for the subject. */
  readonly mayAct: string | null;
  /** Ids of the credentials that the token derives from; absent if there are none. */
  readonly credentialIds?: readonly string[];
}

export interface TokenRules {
  readonly tenant: string;
  /** The tenant's published keys. */
  readonly keys: readonly PublishedKey[];
  readonly audiences: readonly Audience[];
  readonly nowSeconds: number;
  /** Tolerated clock skew. */
  readonly leewaySeconds: number;
}

export function isAudience(text: unknown): text is Audience {
  return text === "felix-broker" || text === "felix-controlplane";
}

/**
 * Signs a token. If it would be too large, permissions implied by broader ones are omitted.
 *
 * @throws {Refused} `forbidden` if the token is still too large
 * @throws {SigningKeyError} if the public and private keys do not match
 */
export async function mintToken(key: SigningKey, content: TokenContent): Promise<string> {
  const { audience, tenant, subject, issuedAtSeconds, ttlSeconds, actor, mayAct } = content;
  const claims = {
    iss: ISSUER,
    aud: audience,
    sub: subject,
    tid: tenant,
    exp: issuedAtSeconds + ttlSeconds,
    iat: issuedAtSeconds,
    ...(actor === undefined ? {} : { act: { sub: actor } }),
    ...(mayAct === undefined ? {} : { may_act: { sub: mayAct } }),
    ...(content.credentialIds?.length ? { cids: content.credentialIds } : {}),
    perms: content.permissions.filter((each) => typeof each === "string"),
  };
  const encoder = new TextEncoder();
  const budget = MAX_PAYLOAD_BYTES - encoder.encode(JSON.stringify(claims)).length;
  const parsed = content.permissions.filter((each) => typeof each !== "string");
  const fitted = budget < 0 ? null : fitPermissions(parsed, budget);
  if (fitted === null) {
    const hint = "ask for fewer with `requested` or `resources`";
    throw new Refused("forbidden", `the permissions do not fit into a token: ${hint}`);
  }
  checkSigningKey(key);
  claims.perms.push(...fitted.map(formatPermission));
  return await new CompactSign(encoder.encode(JSON.stringify(claims)))
    .setProtectedHeader({ typ: "JWT", alg: "EdDSA", kid: key.kid })
    .sign({ ...publishedJwk(key), d: key.private_key });
}

/**
 * Verifies `token` and returns its claims.
 *
 * @throws {Refused} `malformed_token`, `invalid_token`, `tenant_mismatch`
 */
export async function verifyToken(token: string, rules: TokenRules): Promise<TokenClaims> {
  const { algorithm, kid, payload } = readUnverified(token);
  if (algorithm !== "EdDSA") throw invalid("its algorithm is not EdDSA");
  const named = rules.keys.filter((key) => key.kid === kid);
  const others = rules.keys.filter((key) => key.kid !== kid);
  for (const key of [...named, ...others]) {
    if (await signed(token, key)) return checkClaims(payload, rules);
  }
  throw invalid("no key of the tenant has signed it");
}

async function signed(token: string, key: PublishedKey): Promise<boolean> {
  try {
    await compactVerify(token, { ...publishedJwk(key) }, { algorithms: ["EdDSA"] });
    return true;
  } catch {
    return false;
  }
}

function checkClaims(payload: Readonly<Record<string, unknown>>, rules: TokenRules): TokenClaims {
  const { iss, aud, exp, nbf, iat, sub, tid, perms, act, may_act, cids } = payload;
  const { nowSeconds, leewaySeconds, tenant } = rules;
  if (iss !== ISSUER) throw invalid("its issuer is not felix-auth");
  if (!isAudience(aud) || !rules.audiences.includes(aud)) {
    throw invalid("it is for another audience");
  }
  if (!isSeconds(exp)) throw claim("exp");
  if (nowSeconds > exp + leewaySeconds) throw invalid("it has expired");
  if (!isSeconds(iat)) throw claim("iat");
  if (nbf !== undefined && !isSeconds(nbf)) throw claim("nbf");
  if (nbf !== undefined && nbf > nowSeconds + leewaySeconds) throw invalid("it is not valid yet");
  if (typeof sub !== "string" || sub === "") throw claim("sub");
  if (typeof tid !== "string") throw claim("tid");
  if (!isStrings(perms)) throw claim("perms");
  if (cids !== undefined && !isStrings(cids)) throw claim("cids");
  if (tid !== tenant) throw new Refused("tenant_mismatch", "the token belongs to another tenant");
  const times = { issuedAtSeconds: iat, expiresAtSeconds: exp };
  const others = { actor: subjectIn("act", act), mayAct: subjectIn("may_act", may_act) };
  const origin = cids && { credentialIds: cids };
  return {
    audience: aud,
    tenant,
    subject: sub,
    permissions: perms,
    ...times,
    ...others,
    ...origin,
  };
}

function isStrings(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((each) => typeof each === "string");
}

/** The `sub` of an `act` or `may_act` claim; `null` if the claim is absent. */
function subjectIn(name: string, value: unknown): string | null {
  if (value === undefined) return null;
  if (!isRecord(value) || typeof value["sub"] !== "string") throw claim(name);
  return value["sub"];
}

function invalid(what: string): Refused {
  return new Refused("invalid_token", `the token is invalid: ${what}`);
}

function claim(name: string): Refused {
  return invalid(`its claim ${name} is missing or of the wrong type`);
}
