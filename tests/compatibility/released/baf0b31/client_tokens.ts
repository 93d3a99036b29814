// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client/tokens gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client/tokens";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type TokenProvider = Named<now.TokenProvider, { token: (options?: {
  signal?: AbortSignal }) => Promise<string>; invalidate?: (rejected: string) => void }>;
type RefreshingTokenOptions = Named<now.RefreshingTokenOptions, { fetch: (options: {
  signal: AbortSignal }) => Promise<string>; initial?: string; retryAfterMs?: number;
  now?: () => number; onRefresh?: (info: { expiresAt: Date | null; error?: Error }) => void }>;
type TokenFileOptions = Named<now.TokenFileOptions, { rereadMs?: number; now?: () => number }>;
type ModuleValues = Kept<typeof now, {
  staticToken: (token: string) => TokenProvider;
  refreshingToken: (options: RefreshingTokenOptions) => TokenProvider;
  tokenFile: (path: string | URL, options?: TokenFileOptions) => TokenProvider;
}>;
type OwnTokenProvider = Kept<TokenProvider, now.TokenProvider>;
