// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/client/cli";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ServeConsole = Named<now.ServeConsole, (options: { caCerts: ReadonlyArray<string>;
  controlPlanes: ReadonlyArray<string>; namespace: string; onLink: (link: string) => void;
  port: number; token: (audience: "felix-broker" | "felix-controlplane") => Promise<string> }) =>
  Promise<{ finished: Promise<void>; link: () => string }>>;
export type AcceptsServeConsole = Kept<ServeConsole, now.ServeConsole>;
type ModuleValues = Kept<typeof now, {
  runFelix: (args: ReadonlyArray<string>, others?: {
    [key: string]: string }, serveConsole?: ServeConsole) => Promise<number>;
}>;
