// The token issuer's interfaces to the replicated state and to metrics. Reads are local and
// synchronous. A write resolves once committed and rejects if it may not have been.

import type { Grouping, IdpIssuer, Policy, RefreshToken } from "../model/records.ts";
import type { TenantKeys } from "./signing_keys.ts";

/** The state used by token exchange and refresh. */
export interface TokenState {
  /** Whether this instance has loaded the state. Until then, a missing entry may still exist. */
  isReady(): boolean;
  hasTenant(tenant: string): boolean;
  /** A tenant's signing keys; `null` if it has none. */
  signingKeys(tenant: string): TenantKeys | null;
  issuers(tenant: string): readonly IdpIssuer[];
  policies(tenant: string): readonly Policy[];
  groupings(tenant: string): readonly Grouping[];
  /** Stores the first refresh token of a login. */
  issue(record: RefreshToken): Promise<void>;
  /** Redeems a refresh token and stores its replacement, in one command. */
  rotate(request: RotationRequest): Promise<Rotation>;
  /** Revokes a login; resolves with 1, or 0 if it had already ended. */
  revokeFamily(tenant: string, familyId: string): Promise<number>;
}

/** Request to rotate a refresh token. Other fields carry over from the old token. */
export interface RotationRequest {
  readonly tenant_id: string;
  readonly token_id: string;
  /** Hash of the presented secret. */
  readonly secret_hash: string;
  /** How long a used token may be presented again. */
  readonly reuse_grace_secs: number;
  readonly replacement: Pick<
    RefreshToken,
    "token_id" | "secret_hash" | "issued_at_secs" | "expires_at_secs"
  >;
}

export type Rotation =
  | { readonly outcome: "rotated"; readonly replacement: RefreshToken }
  /** No such login exists. */
  | { readonly outcome: "refused" }
  /** The refresh token's secret was wrong, so its login has been revoked. */
  | { readonly outcome: "bad_secret" }
  /** The token was already used; the login is revoked. */
  | {
    readonly outcome: "replayed";
    readonly principal_id: string;
    readonly family_id: string;
  };

/** Callbacks for token metrics and logs. */
export interface TokenEvents {
  issued(via: "exchange" | "refresh"): void;
  /** A used refresh token was presented again: it was stolen, or a response was lost. */
  replayed(replay: {
    readonly tenant: string;
    readonly principal: string;
    readonly family: string;
  }): void;
  badSecret(tenant: string): void;
  revoked(count: number): void;
}
