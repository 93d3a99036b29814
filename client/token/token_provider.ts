// Sources of access tokens. A token is requested for every stream, so providers cache it. Tokens
// never appear in logs, errors or hooks.

/** Supplies the access token with which each stream authenticates. */
export interface TokenProvider {
  /** The token to present; called for every stream, so providers cache. */
  token(options?: { signal?: AbortSignal }): Promise<string>;
  /** Tells the provider that the broker refused `rejected`. */
  invalidate?(rejected: string): void;
  /** A CA to trust for a new connection, in PEM, such as that of a credentials file. */
  currentCa?(): string | undefined;
  /** The control plane URLs to use in place of `configured`, such as a credentials file's. */
  currentUrls?(configured: readonly string[]): readonly string[];
}

/**
 * A token that never changes.
 *
 * @example
 * ```ts
 * import { staticToken } from "@felix/client/tokens";
 *
 * const provider = staticToken("eyJhbGciOiJFZERTQSJ9.e30.c2ln");
 * ```
 */
export function staticToken(token: string): TokenProvider {
  return { token: () => Promise.resolve(token) };
}
