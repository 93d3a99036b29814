// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/express-rate-limit";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { RateLimitStore } from "../8a08cea/client_express-rate-limit.ts";

type ModuleValues = Kept<typeof now, {
  rateLimitStore: (counters: import("@felix/client").CounterHandle, options?: { prefix?: string;
    timeoutMs?: number }) => RateLimitStore;
}>;
