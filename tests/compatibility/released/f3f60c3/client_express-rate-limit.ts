// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/express-rate-limit";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { RateLimitStore } from "../8a08cea/client_express-rate-limit.ts";

type ModuleValues = Kept<typeof now, {
  rateLimitStore: (counters: any, options?: { prefix?: string;
    timeoutMs?: number }) => RateLimitStore;
}>;
