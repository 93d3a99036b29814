// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/memory";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { MemoryHost } from "../ff2336a/transport_memory.ts";

export type MemoryNetwork = Kept<now.MemoryNetwork, { release: (host: MemoryHost) => void;
  reset: (host: MemoryHost) => void;
  transport: (host: MemoryHost) => import("@felix/transport").Transport;
  unsentBytes: (host: MemoryHost) => number }>;
type ModuleValues = Kept<typeof now, {
  MemoryNetwork: new () => now.MemoryNetwork;
}>;
