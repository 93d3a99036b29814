// Refresh token rotation with reuse detection (spec/auth.md §6). Pure.
//
// Each token is single-use. Reuse indicates theft and revokes the login, except within the grace
// period: then the response is assumed lost, and the token it carried is invalidated.

import type { RefreshToken } from "../model/records.ts";
import type { RotationRequest } from "./token_state.ts";

/** The outcome of presenting a refresh token. */
export type Spent =
  | { readonly outcome: "rotated"; readonly replacement: RefreshToken }
  /** The secret was wrong or the token was reused; the login is revoked. */
  | { readonly outcome: "bad_secret" | "replayed" };

/** The id of the login that a refresh token belongs to. */
export function familyOf(tokenId: string): string {
  return tokenId.slice(0, 32);
}

/** Redeems a refresh token against `held`, the login's current record. */
export function spend(held: RefreshToken, request: RotationRequest, nowMs: number): Spent {
  const { token_id, secret_hash, reuse_grace_secs, replacement } = request;
  const shown = { token_id, secret_hash };
  if (token_id === held.token_id) {
    // A plain comparison is safe: these are hashes of random secrets, so timing reveals nothing.
    if (secret_hash !== held.secret_hash) return { outcome: "bad_secret" };
    const previous = { ...shown, spent_at_millis: nowMs };
    return { outcome: "rotated", replacement: { ...held, ...replacement, previous } };
  }
  const { previous } = held;
  const isRepeated = previous?.token_id === token_id && previous.secret_hash === secret_hash &&
    nowMs < previous.spent_at_millis + reuse_grace_secs * 1000;
  if (!isRepeated) return { outcome: "replayed" };
  return { outcome: "rotated", replacement: { ...held, ...replacement } };
}
