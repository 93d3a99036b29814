// Parses a token without verifying it.

import { MAX_TOKEN_LENGTH, readTokenPart, splitToken } from "@felix/service";
import { Refused } from "./refusal.ts";

/** A token's unverified header and payload. */
export interface UnverifiedToken {
  readonly algorithm: unknown;
  /** Key id; `null`: none. */
  readonly kid: string | null;
  readonly payload: Readonly<Record<string, unknown>>;
}

/**
 * Reads `token` without verifying it.
 *
 * @throws {Refused} `malformed_token`
 */
export function readUnverified(token: string): UnverifiedToken {
  if (token.length > MAX_TOKEN_LENGTH) throw malformed("it is larger than 64 KiB");
  const { header: { alg, kid }, payload } = splitToken(token, malformed);
  if (kid !== undefined && typeof kid !== "string") throw malformed("its key id is not text");
  return { algorithm: alg, kid: kid ?? null, payload: readTokenPart(payload, malformed) };
}

function malformed(what: string): Refused {
  return new Refused("malformed_token", `the token cannot be read: ${what}`);
}
