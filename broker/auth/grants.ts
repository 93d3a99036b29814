// What a verified token allows, as an interface: the only thing that the server knows of tokens.
// One rule: a refusal carries a reason out of a fixed list and never a part of the token.

/** Why a token was refused. A log field and a metric label; clients learn only `revoked`. */
export type AuthRefusal =
  | "bad_algorithm"
  | "bad_claims"
  | "bad_signature"
  | "bad_tenant_id"
  | "expired"
  | "keys_unavailable"
  | "malformed_token"
  | "no_usable_keys"
  | "not_yet_valid"
  | "revoked"
  | "tenant_mismatch"
  | "token_too_large"
  | "unknown_tenant"
  | "wrong_audience"
  | "wrong_issuer";

/** Every reason of `AuthRefused`, sorted. */
export const AUTH_REFUSALS: readonly AuthRefusal[] = [
  "bad_algorithm",
  "bad_claims",
  "bad_signature",
  "bad_tenant_id",
  "expired",
  "keys_unavailable",
  "malformed_token",
  "no_usable_keys",
  "not_yet_valid",
  "revoked",
  "tenant_mismatch",
  "token_too_large",
  "unknown_tenant",
  "wrong_audience",
  "wrong_issuer",
];

/** A token that does not let its bearer in. */
export class AuthRefused extends Error {
  override readonly name = "AuthRefused";
  /** Stable code of this class. */
  readonly code = "auth_refused";

  /** `reason` says why; `message` never quotes the token. */
  constructor(readonly reason: AuthRefusal, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}

/** Clock difference that is forgiven, in seconds. */
export const LEEWAY_SECONDS = 60;

/** Whether the time of a token is over. */
export function hasExpired(
  { expiresAtSeconds }: Pick<Grants, "expiresAtSeconds">,
  nowSeconds: number,
): boolean {
  return nowSeconds > expiresAtSeconds + LEEWAY_SECONDS;
}

/** What one verified token allows. Immutable. */
export interface Grants {
  /** Tenant that the token belongs to. */
  readonly tenant: string;
  /** Principal id (`sub`). */
  readonly subject: string;
  /** `exp` of the token, in seconds since the epoch. */
  readonly expiresAtSeconds: number;
  /** Ids of the credentials that the token was made from (`cids`); absent: none. */
  readonly credentialIds?: readonly string[] | undefined;
  /** Whether shards and subscriptions of every tenant may be inspected; absent: they may not. */
  readonly viewsCluster?: boolean;
  /** Whether every tenant's logs may be backed up and restored; absent: they may not. */
  readonly managesCluster?: boolean;
  /**
   * Whether `action` over `object` is allowed, as
   * `allows("stream.publish", "stream:t1/ns/events")`.
   * Answers are remembered per object in a small bounded table.
   */
  allows(action: string, object: string): boolean;
  /**
   * Whether `action` on a consumer group is allowed; `stream` as `t1/ns/jobs`. A grant on the
   * stream suffices unless some grant names groups of it: then those are all that there are
   * (spec/auth.md §9.2).
   */
  allowsGroup(action: "group.consume" | "group.manage", stream: string, group: string): boolean;
  /** Whether `group.read` itself is granted on a group, by the rule of `allowsGroup`. */
  readsGroup?(stream: string, group: string): boolean;
  /**
   * The keys of a cache, named as `t1/ns/sessions`, that grants of `action` name: each a key, or a
   * prefix with `*` behind it. Absent: grants are over whole caches.
   */
  keysOf?(action: "cache.read" | "cache.write", cache: string): readonly string[];
  /**
   * Whether anything is allowed on a stream, named as `t1/ns/jobs`, on a group of it, or on a
   * cache: who may do nothing there does not learn that it exists (spec/auth.md §9.2).
   */
  sees(kind: "stream" | "cache", name: string): boolean;
}

/** Whether a group and its jobs may be inspected, which `group.consume` includes. */
export function mayReadGroup(grants: Grants, stream: string, group: string): boolean {
  return grants.allowsGroup("group.consume", stream, group) ||
    (grants.readsGroup?.(stream, group) ?? false);
}

/** Turns a tenant and a token into grants. */
export interface TokenVerifier {
  /**
   * @throws {AuthRefused} always this class; the promise rejects with nothing else
   */
  verify(tenant: string, token: string): Promise<Grants>;
}
