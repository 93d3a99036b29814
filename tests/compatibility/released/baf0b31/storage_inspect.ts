// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/storage/inspect gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/storage/inspect";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type ModuleValues = Kept<typeof now, {
  runLogCommand: (args: readonly string[]) => Promise<number>;
  visible: (text: string) => string;
}>;
