// The server's whole view of a token: the `Grants` interface. An `AuthRefused` carries a reason
// from a fixed list, and never any part of the token.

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

/** A token was rejected. */
export class AuthRefused extends Error {
  override readonly name = "AuthRefused";
  /** Stable code of this class. */
  readonly code = "auth_refused";

  /** `reason` says why; `message` never quotes the token. */
  constructor(readonly reason: AuthRefusal, message: string, options?: ErrorOptions) {
    super(message, options);
  }
}

/** Tolerated clock skew, in seconds. */
export const LEEWAY_SECONDS = 60;

/** Whether a token has expired, allowing for clock skew. */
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
   * Whether `action` is allowed on `object`, as in `allows("stream.publish",
   * "stream:t1/ns/events")`. Results are cached in a small bounded table.
   */
  allows(action: string, object: string): boolean;
  /**
   * Whether `action` is allowed on a consumer group of `stream` (`t1/ns/jobs`). A grant on the
   * stream covers all its groups, unless another grant names some of them: then only those are
   * allowed (spec/auth.md §9.2).
   */
  allowsGroup(action: "group.consume" | "group.manage", stream: string, group: string): boolean;
  /** Whether `group.read` itself is granted on a group, by the rule of `allowsGroup`. */
  readsGroup?(stream: string, group: string): boolean;
  /**
   * The keys of `cache` (`t1/ns/sessions`) on which `action` is granted. Each is a key, or a prefix
   * followed by `*`. Absent: grants cover whole caches.
   */
  keysOf?(action: "cache.read" | "cache.write", cache: string): readonly string[];
  /**
   * Whether any action is allowed on a stream (`t1/ns/jobs`), one of its groups, or a cache.
   * Without one, the client must not learn that it exists (spec/auth.md §9.2).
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
