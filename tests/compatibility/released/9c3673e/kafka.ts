// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/kafka";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { DecodeBudget, RecordBatch } from "../8a08cea/kafka.ts";

type ModuleValues = Kept<typeof now, {
  decodeBatches: (bytes: Uint8Array<ArrayBufferLike>, budget: DecodeBudget,
    maxDecompressedBytes?: number) => Array<RecordBatch>;
}>;
