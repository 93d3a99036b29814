// The root certificates of a client whose credentials file can be replaced while it runs
// (spec/client.md §14). A CA that is added to the file is trusted from the next connection on.

import { fetchTrusting } from "../runtime/fetch.ts";
import type { TrustingFetch } from "../runtime/fetch.ts";
import type { TokenProvider } from "./token_provider.ts";

/** Returns the roots to trust, in PEM. The same array is returned until the roots change. */
export type CurrentRoots = () => readonly string[];

/** Returns the `fixed` roots plus the token provider's current CA, looked up at each call. */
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
  // Every `fetch` client created so far. Earlier ones may have requests in flight, so they stay
  // open until `close`.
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
