// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/tokens";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
export type RefreshingTokenOptions = Named<now.RefreshingTokenOptions, { fetch: (options: {
  signal: AbortSignal }) => Promise<string>; initial?: string; retryAfterMs?: number;
  now?: () => number; onRefresh?: (info: { expiresAt: Date | null; error?: Error }) => void }>;
export type TokenFileOptions = Named<now.TokenFileOptions, { rereadMs?: number;
  now?: () => number }>;
export type Values = Kept<typeof now, { staticToken: (token: string) => TokenProvider;
  refreshingToken: (options: RefreshingTokenOptions) => TokenProvider;
  tokenFile: (path: string | URL, options?: TokenFileOptions) => TokenProvider; }>;
export type OwnTokenProvider = Kept<TokenProvider, now.TokenProvider>;
