// Reads a token's claims without verifying them; they only shape requests and schedule refreshes.

/** A token's validity period, in milliseconds since the Unix epoch. */
export interface TokenLife {
  /** Issue time, from the `iat` claim, if the token has one. */
  readonly issuedMs: number | undefined;
  /** Expiry time, from the `exp` claim. */
  readonly expiresMs: number;
}

/** A JWT's claims, unverified; `null` if they cannot be read. */
export function claimsOf(token: string): Readonly<Record<string, unknown>> | null {
  try {
    const bytes = Uint8Array.fromBase64(token.split(".")[1]!, { alphabet: "base64url" });
    const claims: unknown = JSON.parse(new TextDecoder().decode(bytes));
    return typeof claims === "object" ? claims as Record<string, unknown> : null;
  } catch {
    return null;
  }
}

/** The validity period in a JWT's claims; `null` if its `exp` cannot be read. */
export function tokenLife(token: string): TokenLife | null {
  const { exp, iat } = claimsOf(token) ?? {};
  if (typeof exp !== "number" || !Number.isFinite(exp)) return null;
  const issued = typeof iat === "number" && Number.isFinite(iat) ? iat * 1000 : undefined;
  return { issuedMs: issued, expiresMs: exp * 1000 };
}

/**
 * Remaining lifetime of a token that was just issued or accepted. If `nowMs` is outside its
 * validity, the local clock is wrong and the full lifetime is returned.
 */
export function remainingMs({ issuedMs, expiresMs }: TokenLife, nowMs: number): number {
  const isClockWrong = issuedMs !== undefined && (nowMs < issuedMs || nowMs >= expiresMs);
  return Math.max(0, expiresMs - (isClockWrong ? issuedMs : nowMs));
}

/** When to refresh a token held since `heldSinceMs`: after two thirds of its remaining lifetime. */
export function refreshAtMs(life: TokenLife, heldSinceMs: number): number {
  return heldSinceMs + remainingMs(life, heldSinceMs) * (2 / 3);
}
