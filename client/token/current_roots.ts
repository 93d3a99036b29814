// The root certificates of a client whose credentials file can be replaced while it runs
// (spec/client.md §14). Rule: a CA that is added to the file counts from the next connection on.

import { fetchTrusting } from "../runtime/fetch.ts";
import type { TrustingFetch } from "../runtime/fetch.ts";
import type { TokenProvider } from "./token_provider.ts";

/** Returns the roots to trust, in PEM; the array is the same one while they do not change. */
export type CurrentRoots = () => readonly string[];

/** `fixed`, and the CA that the source of `token` names at the time of each call. */
export function currentRoots(
  fixed: readonly string[],
  token: TokenProvider | string | (() => unknown),
): CurrentRoots {
  let roots = fixed;
  return () => {
    const ca = typeof token === "object" ? token.currentCa?.() : undefined;
    if (ca !== undefined && !roots.includes(ca)) roots = [...fixed, ca];
    return roots;
  };
}

/** A `fetch` that trusts what `roots` returns at the time of each request. */
export function fetchFollowing(roots: CurrentRoots): TrustingFetch {
  let trusted = roots();
  // Earlier ones may have requests in flight, so they are closed only at the end.
  const opened = [fetchTrusting(trusted)];
  return {
    fetch: (input, init) => {
      const current = roots();
      if (current !== trusted) opened.push(fetchTrusting(trusted = current));
      return opened.at(-1)!.fetch(input, init);
    },
    close: () => opened.forEach((one) => one.close()),
  };
}
