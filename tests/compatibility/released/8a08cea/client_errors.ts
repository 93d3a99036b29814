// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { AuthError, FelixErrorInit } from "../a769997/client_errors.ts";
import type { JobError } from "../baf0b31/client_errors.ts";

type ModuleValues = Kept<typeof now, {
  AuthError: (new (message: string) =>
    any) & (new (code: "unauthenticated" | "forbidden" | "revoked",
    init: FelixErrorInit) => any) & (new (codeOrMessage: string,
    init?: FelixErrorInit) => any) & object;
  JobError: (new (state: "dead" | "cancelled" | "expired" | "unknown" | "result_unusable",
    init: FelixErrorInit) => any) & object;
}>;
