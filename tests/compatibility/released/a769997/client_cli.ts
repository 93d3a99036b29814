// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client/cli gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client/cli";
import type { Grown, Kept, Named } from "../../kept.ts";

type Values = Kept<typeof now, {
  runFelix: (args: readonly string[], others?: Readonly<Record<string, string>>) => Promise<number>;
}>;
