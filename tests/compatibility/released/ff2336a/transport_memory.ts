// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/memory";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type MemoryLink = Kept<now.MemoryLink, { carriedBytes: number;
  enqueue: (bytes: number, nowMs: number) => number }>;
export type MemoryNetwork = Kept<now.MemoryNetwork, { release: (host: MemoryHost) => void;
  transport: (host: MemoryHost) => import("@felix/transport").Transport }>;
export type MemoryHost = Named<now.MemoryHost, { address: string;
  after: (delayMs: number, task: () => void) => void; latencyMs: (to: MemoryHost) => null | number;
  linkTo?: (to: MemoryHost) => now.MemoryLink | undefined; nowMs: () => number }>;
export type AcceptsMemoryHost = Kept<MemoryHost, now.MemoryHost>;
type ModuleValues = Kept<typeof now, {
  MemoryLink: new (bitsPerSecond: number) => now.MemoryLink;
  MemoryNetwork: new () => now.MemoryNetwork;
}>;
