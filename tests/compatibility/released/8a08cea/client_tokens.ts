// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/tokens";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { RefreshingTokenOptions, TokenFileOptions } from "../a769997/client_tokens.ts";

export type TokenProvider = Named<now.TokenProvider, { currentCa?: () => string | undefined;
  invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
type ModuleValues = Kept<typeof now, {
  staticToken: (token: string) => TokenProvider;
  refreshingToken: (options: RefreshingTokenOptions) => TokenProvider;
  tokenFile: (path: URL | string, options?: TokenFileOptions) => TokenProvider;
}>;
