// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/express-rate-limit";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type RateLimitWindow = Named<now.RateLimitWindow, { totalHits: number; resetTime: Date }>;
export type RateLimitStore = Named<now.RateLimitStore, { prefix: string;
  init: (options: { windowMs: number }) => void;
  get: (key: string) => Promise<RateLimitWindow | undefined>;
  increment: (key: string) => Promise<RateLimitWindow>; decrement: (key: string) => Promise<void>;
  resetKey: (key: string) => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  rateLimitStore: (counters: any, options?: { prefix?: string }) => RateLimitStore;
}>;
