// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/tokens";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type TokenProvider = Named<now.TokenProvider, { invalidate?: (rejected: string) => void;
  token: (options?: { signal?: AbortSignal }) => Promise<string> }>;
export type AcceptsTokenProvider = Kept<TokenProvider, now.TokenProvider>;
export type RefreshingTokenOptions = Named<now.RefreshingTokenOptions, { fetch: (options: {
  signal: AbortSignal }) => Promise<string>; initial?: string; now?: () => number;
  onRefresh?: (info: { error?: Error; expiresAt: Date | null }) => void; retryAfterMs?: number }>;
export type AcceptsRefreshingTokenOptions = Kept<RefreshingTokenOptions,
  now.RefreshingTokenOptions>;
export type TokenFileOptions = Named<now.TokenFileOptions, { now?: () => number;
  rereadMs?: number }>;
export type AcceptsTokenFileOptions = Kept<TokenFileOptions, now.TokenFileOptions>;
type ModuleValues = Kept<typeof now, {
  staticToken: (token: string) => TokenProvider;
  refreshingToken: (options: RefreshingTokenOptions) => TokenProvider;
  tokenFile: (path: URL | string, options?: TokenFileOptions) => TokenProvider;
}>;
