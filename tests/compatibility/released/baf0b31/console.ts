// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/console";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ConsoleUnavailable = Kept<now.ConsoleUnavailable, { code: "console_unavailable";
  name: "ConsoleUnavailable" }>;
export type PrivateAudience = "felix-broker" | "felix-controlplane";
export type SignInLinks = Kept<now.SignInLinks, { end: (secret: string) => void;
  link: (address: string) => string; redeem: (code: string) => Unexported<"LinkSession"> | null;
  token: (secret: string, audience: PrivateAudience) => Promise<null | string> }>;
export type PrivateLinkOptions = { namespace: string; onUsed: () => void;
  token: (audience: PrivateAudience) => Promise<string> };
export type PrivateLocalConsoleOptions = { caCerts?: ReadonlyArray<string>;
  controlPlanes: ReadonlyArray<string>; namespace: string; onLink: (link: string) => void;
  port?: number; token: (audience: PrivateAudience) => Promise<string> };
export type PrivateFileSource = (name: "app.css" | "app.js" | "icon.svg" | "index.html") =>
  Promise<string>;
export type PrivateSiteOptions = { brokers: () => ReadonlyArray<string>;
  failed: (error: unknown) => void; files?: PrivateFileSource; links?: now.SignInLinks;
  relay?: boolean };
type ModuleValues = Kept<typeof now, {
  BUILD_PERMISSIONS: ReadonlyArray<string>;
  buildConsole: () => Promise<Map<string, string>>;
  ConsoleUnavailable: (new (message?: string) => now.ConsoleUnavailable) & (new (message?: string,
    options?: ErrorOptions) => now.ConsoleUnavailable);
  SignInLinks: new (options: PrivateLinkOptions) => now.SignInLinks;
  serveLocalConsole: (options: PrivateLocalConsoleOptions) => Unexported<"LocalConsole">;
  consoleSite: (options: PrivateSiteOptions) => Unexported<"ConsoleSite">;
}>;
