// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Family, KeyPair, Logger } from "../55b7a79/service.ts";

export type CertifiedListener<Shown extends KeyPair = KeyPair &
  KeyPair> = Named<now.CertifiedListener<Shown>, { name: string;
  read: () => Promise<Shown> | Shown; show: (next: Shown) => void; shown: Shown }>;
export type AcceptsCertifiedListener<Shown extends KeyPair = KeyPair &
  KeyPair> = Kept<CertifiedListener<Shown>, now.CertifiedListener<Shown>>;
export type CertificateWatch = Kept<now.CertificateWatch, {
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void; caEndMs: number;
  close: () => void; family: Family; firstToExpire: undefined | { endMs: number;
  listener: string }; look: () => Promise<void> }>;
type ModuleValues = Kept<typeof now, {
  CertificateWatch: new (log: Logger, wallMs?: () => number) => now.CertificateWatch;
}>;
