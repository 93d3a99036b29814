// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/controlplane/recovery";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type PrivatePeerTls = { ca: string; cert: string; key: string };
export type PrivateNewAdministrator = { addresses: ReadonlyArray<string>; clusterId: string;
  name: string; secret: string; tenant: string; tls: PrivatePeerTls | null; token: null | string };
export type PrivateRecoveryRequest = { clusterId: string;
  commit?: (clusterId: string) => Promise<void>; credential: { secret: string; tenant: string };
  dataDirectory: string; keep: ReadonlyArray<string>; machines: ReadonlyArray<number>;
  member: { address: string; id: number } };
type ModuleValues = Kept<typeof now, {
  createAdministrator: (request: PrivateNewAdministrator) => Promise<void>;
  recoverDirectory: (request: PrivateRecoveryRequest) => Promise<Unexported<"Recovery">>;
}>;
