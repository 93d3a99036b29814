// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/gateway/credentials";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type Identity = Named<now.Identity, { tenant: string;
  token: import("@felix/client/tokens").TokenProvider;
  controlPlane?: import("@felix/client").ControlPlaneAccess }>;
type ModuleValues = Kept<typeof now, {
  identify: (authorization: string, argument1: Pick<any,
    "controlPlane" | "adminApi">) => Promise<Identity>;
}>;
