// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/express-rate-limit";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type RateLimitWindow = Named<now.RateLimitWindow, { resetTime: Date; totalHits: number }>;
export type RateLimitStore = Named<now.RateLimitStore, { decrement: (key: string) => Promise<void>;
  get: (key: string) => Promise<RateLimitWindow | undefined>;
  increment: (key: string) => Promise<RateLimitWindow>;
  init: (options: { windowMs: number }) => void; prefix: string;
  resetKey: (key: string) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  rateLimitStore: (counters: import("@felix/client").CounterHandle, options?: {
    prefix?: string }) => RateLimitStore;
}>;
