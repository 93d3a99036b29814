// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/transport/memory";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

type ModuleValues = Kept<typeof now, {
  localPair: (clientAddress: string) => [import("@felix/transport").Connection,
    import("@felix/transport").Connection];
}>;
