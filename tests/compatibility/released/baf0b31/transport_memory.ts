// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/transport/memory gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/transport/memory";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type MemoryNetwork = Kept<now.MemoryNetwork, { transport: (host: MemoryHost) => any;
  release: (host: MemoryHost) => void }>;
type MemoryHost = Named<now.MemoryHost, { address: string; nowMs: () => number;
  after: (delayMs: number, task: () => void) => void;
  latencyMs: (to: MemoryHost) => number | null }>;
type ModuleValues = Kept<typeof now, {
  MemoryNetwork: (new () => any) & object;
}>;
