// How open streams learn that a credential's secret was replaced. Rule: a program's own provider
// lacks this method, so it is asked only when a token is needed or has expired.

import type { TokenProvider } from "./token_provider.ts";

/** The key of the method that only the provider of a credential has. */
export const IS_REPLACED: unique symbol = Symbol("isReplaced");

/** A provider that may replace a token long before it expires. */
export interface ReplacingProvider extends TokenProvider {
  /** Whether `token()` would now return another token. It fetches none. */
  [IS_REPLACED]?(token: string): boolean;
}
