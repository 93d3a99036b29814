// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/console";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type ConsoleUnavailable = Kept<now.ConsoleUnavailable, Error & { name: string;
  code: string }>;
export type SignInLinks = Kept<now.SignInLinks, { link: (address: string) => string;
  redeem: (code: string) => any | null;
  token: (secret: string, audience: any) => Promise<string | null>;
  end: (secret: string) => void }>;
type ModuleValues = Kept<typeof now, {
  BUILD_PERMISSIONS: readonly string[];
  buildConsole: () => Promise<Map<string, string>>;
  ConsoleUnavailable: object;
  SignInLinks: (new (options: any) => any) & object;
  serveLocalConsole: (options: any) => any;
  consoleSite: (options: any) => any;
}>;
