// Locates the programs that a broker and its launcher start, as source files or as bundles in one
// directory. No other file in this package knows about bundles.

import { fileURLToPath } from "node:url";
import { BROKER_V8_FLAGS } from "./v8_flags.ts";

const isBundle = import.meta.url.endsWith(".js");

/** The programs that a broker or its launcher can start. */
export type Program = "broker" | "controlplane" | "worker";

const SOURCES: Readonly<Record<Program, string>> = {
  broker: "../main.ts",
  controlplane: "../../controlplane/main.ts",
  worker: "./workers/worker.ts",
};

export function programUrl(program: Program): URL {
  return new URL(isBundle ? `./${program}.js` : SOURCES[program], import.meta.url);
}

export function codeDirectory(): string {
  return fileURLToPath(new URL(isBundle ? "." : "../..", import.meta.url));
}

/** The `deno run` arguments for a program, to follow the permission flags. */
export function programArguments(program: Program): string[] {
  const configuration = isBundle
    ? ["--no-config", "--unstable-no-legacy-abort"]
    : [`--config=${codeDirectory()}deno.json`];
  const tuning = program === "broker" ? [BROKER_V8_FLAGS] : [];
  return [...tuning, ...configuration, fileURLToPath(programUrl(program))];
}
