// Locates the programs that a broker and its launcher start, as source files or as bundles in one
// directory. No other file in this package knows about bundles.

import { fileURLToPath } from "node:url";

const isBundle = import.meta.url.endsWith(".js");

/** The programs that a broker or its launcher can start. */
export type Program = "broker" | "controlplane" | "worker";

const SOURCES: Readonly<Record<Program, string>> = {
  broker: "../main.ts",
  controlplane: "../../controlplane/main.ts",
  worker: "./workers/worker.ts",
};

/**
 * V8 flags for the broker. V8 counts buffers towards the threshold for a full garbage collection,
 * and derives that threshold from the broker's small heap; without a minimum size, collections take
 * half of the CPU time under load. Pretenuring is disabled because it mistakes requests that await
 * an fsync for long-lived objects, which from then on survive until a full collection. A young
 * generation of half the default size saves 30 MiB at no measurable cost. The memory reducer is
 * disabled because its collections, after some idle seconds, halve the speed of the next burst of
 * work. The flags must be set when the process starts. The `broker` task repeats them.
 */
const BROKER_V8_FLAGS = "--v8-flags=--initial-old-space-size=64,--max-semi-space-size=16," +
  "--no-allocation-site-pretenuring,--no-memory-reducer";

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
