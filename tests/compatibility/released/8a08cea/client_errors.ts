// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/errors";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { AuthError, JobError } from "../baf0b31/client_errors.ts";
import type { FelixErrorInit } from "../a769997/client_errors.ts";

type ModuleValues = Kept<typeof now, {
  AuthError: (new (message: string) =>
    now.AuthError) & (new (code: "forbidden" | "revoked" | "unauthenticated",
    init: FelixErrorInit) => now.AuthError);
  JobError: new (state: "cancelled" | "dead" | "expired" | "result_unusable" | "unknown",
    init: FelixErrorInit) => now.JobError;
}>;
