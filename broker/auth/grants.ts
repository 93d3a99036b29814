// The `Grants` interface: the permissions and identity that the server gets from a verified token.
// An `AuthRefused` error carries a reason from a fixed list, and never any part of the token.

/**
 * Why a token was refused. Used as a log field and a metric label. Of these reasons, only `revoked`
 * is reported to clients.
 */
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
  /** The machine-readable code of this error class. */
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
  readonly tenant: string;
  /** Principal id (`sub`). */
  readonly subject: string;
  /** `exp` of the token, in seconds since the epoch. */
  readonly expiresAtSeconds: number;
  /** Ids of the credentials that the token was issued for (the `cids` claim), if any. */
  readonly credentialIds?: readonly string[] | undefined;
  /** Whether the token may inspect all tenants' shards and subscriptions. Default: false. */
  readonly viewsCluster?: boolean;
  /** Whether the token allows backing up and restoring every tenant's logs. Default: false. */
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
  /** Whether `group.read` is granted explicitly on a group. Matches as `allowsGroup` does. */
  readsGroup?(stream: string, group: string): boolean;
  /** Whether a grant names some of the groups of `stream`, whether or not they exist. */
  namesGroups?(stream: string): boolean;
  /**
   * The keys of `cache` (`t1/ns/sessions`) on which `action` is granted. Each is a key, or a prefix
   * followed by `*`. Absent: grants cover whole caches.
   */
  keysOf?(action: "cache.read" | "cache.write", cache: string): readonly string[];
  /** The subjects of `stream` (`t1/ns/events`) on which `action` is granted, as in `keysOf`. */
  subjectsOf?(action: "stream.read" | "stream.append", stream: string): readonly string[];
  /** The subject filters of `stream` within which `action` is granted. */
  filtersOf?(action: "stream.read" | "stream.append", stream: string): readonly string[];
  /** Whether `stream.create` is the only action that is allowed on a stream (`t1/ns/jobs`). */
  onlyCreates?(stream: string): boolean;
  /**
   * Whether any action is allowed on a stream (`t1/ns/jobs`) or a cache, or on a part of it. If
   * none is, the client must not learn that the resource exists (spec/auth.md §9.2).
   */
  sees(kind: "stream" | "cache", name: string): boolean;
}

/** Whether a group and its jobs may be inspected: requires `group.read` or `group.consume`. */
export function mayReadGroup(grants: Grants, stream: string, group: string): boolean {
  return grants.allowsGroup("group.consume", stream, group) ||
    (grants.readsGroup?.(stream, group) ?? false);
}

/** Turns a tenant and a token into grants. */
export interface TokenVerifier {
  /** Verifies a token. @throws {AuthRefused} and never any other error */
  verify(tenant: string, token: string): Promise<Grants>;
  /** Frees what is cached about expired tokens. The server calls it periodically. */
  dropExpired?(): void;
}
