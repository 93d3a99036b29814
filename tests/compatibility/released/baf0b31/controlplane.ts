// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type Credential = Kept<now.Credential, { tenant_id: string; name: string;
  permissions: readonly string[]; secret_hash: string; created_by: string;
  created_at_millis: number; rotated_at_millis?: number; previous?: { secret_hash: string;
  expires_at_millis: number } }>;
