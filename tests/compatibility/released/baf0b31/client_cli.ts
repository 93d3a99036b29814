// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/cli";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type ServeConsole = Named<now.ServeConsole, (options: { controlPlanes: readonly string[];
  caCerts: readonly string[]; namespace: string;
  token: (audience: "felix-broker" | "felix-controlplane") => Promise<string>; port: number;
  onLink: (link: string) => void }) => Promise<{ finished: Promise<void>; link: () => string }>>;
type ModuleValues = Kept<typeof now, {
  runFelix: (args: readonly string[], others?: Readonly<Record<string, string>>,
    serveConsole?: ServeConsole) => Promise<number>;
}>;
