// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/broker/peers";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type LeaderWatch = Kept<now.LeaderWatch, {
  answered: (node: string, incarnation: number) => void;
  excuse: (deafMs: number, nowMs: number) => void; gone: (node: string) => void;
  heard: (node: string, nowMs: number) => void; reached: { [key: string]: number };
  suspects: (nowMs: number) => Array<string>;
  watch: (leaders: Iterable<string, DeclaredAny, DeclaredAny>, nowMs: number) => void }>;
type ModuleValues = Kept<typeof now, {
  LeaderWatch: new (windowMs: number) => now.LeaderWatch;
}>;
