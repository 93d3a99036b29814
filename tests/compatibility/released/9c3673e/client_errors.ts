// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

type ModuleValues = Kept<typeof now, {
  brand: (classes: { [key: string]: { prototype: now.FelixError } }) => void;
}>;
