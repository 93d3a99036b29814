// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What @felix/client/cli gives to programs, as it was released. The type checker holds
// today's code to it (kept.ts). Written by write_surface.ts, which says when to do so.

import type * as now from "@felix/client/cli";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

type ServeConsole = Named<now.ServeConsole, (options: { controlPlanes: readonly string[];
  caCerts: readonly string[]; namespace: string;
  token: (audience: "felix-broker" | "felix-controlplane") => Promise<string>; port: number;
  onLink: (link: string) => void }) => Promise<{ finished: Promise<void>; link: () => string }>>;
type ModuleValues = Kept<typeof now, {
  runFelix: (args: readonly string[], others?: Readonly<Record<string, string>>,
    serveConsole?: ServeConsole) => Promise<number>;
}>;
