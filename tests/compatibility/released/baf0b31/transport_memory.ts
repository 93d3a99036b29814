// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/memory";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type MemoryNetwork = Kept<now.MemoryNetwork, { transport: (host: MemoryHost) => any;
  release: (host: MemoryHost) => void }>;
export type MemoryHost = Named<now.MemoryHost, { address: string; nowMs: () => number;
  after: (delayMs: number, task: () => void) => void;
  latencyMs: (to: MemoryHost) => number | null }>;
type ModuleValues = Kept<typeof now, {
  MemoryNetwork: (new () => any) & object;
}>;
