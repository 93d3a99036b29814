// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type Child = Kept<now.Child, { hasExited: boolean; process: Deno.ChildProcess;
  read: <Contents>(path: string, isCurrent?: (contents: Contents) => boolean) =>
  Promise<Contents | null>; signal: (signal: Deno.Signal) => void;
  status: Promise<Deno.CommandStatus> }>;
type ModuleValues = Kept<typeof now, {
  Child: new (args: ReadonlyArray<string>, env: {
    [key: string]: string }, options?: Deno.CommandOptions) => now.Child;
}>;
