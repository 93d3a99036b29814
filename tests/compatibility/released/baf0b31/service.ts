// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { CertifiedListener, Family, KeyPair, Logger } from "../55b7a79/service.ts";

export type ProbeRoutes<Ready = Response> = Named<now.ProbeRoutes<Ready>, {
  "/healthz": () => Response; "/live": () => Response; "/metrics": () => Promise<string>;
  "/ready": () => Ready }>;
export type AcceptsProbeRoutes<Ready = Response> = Kept<ProbeRoutes<Ready>, now.ProbeRoutes<Ready>>;
export type CertificateWatch = Kept<now.CertificateWatch, {
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void; close: () => void;
  family: Family; firstToExpire: undefined | { endMs: number; listener: string };
  look: () => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  listenToProbes: (address: { hostname: string;
    port: number }, routes: ProbeRoutes<Promise<Response> | Response>) => Promise<now.Listener>;
  CertificateWatch: new (log: Logger, wallMs?: () => number) => now.CertificateWatch;
}>;
