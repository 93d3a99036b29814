// Builds a workspace package as JavaScript with type declarations. It does not use `deno pack`,
// which downloads a further program, because npm runs this when it installs from a repository.

import { readdir } from "node:fs/promises";
import { join } from "@std/path";
import { run } from "./run.ts";

/** The extension of a relative import. */
const SOURCE_EXTENSION = /(?<=(?:from |import ?\(?)"\.\.?\/[^"]+)\.ts(?=")/g;
/** The compiler writes the absolute path of its source into each declaration file. */
const MODULE_NAME = /^\/\/\/ <amd-module .*\n/m;

/** Writes the modules that `entries` import, which are paths below `source`, to `folder`. */
export async function writeLibrary(
  source: string,
  entries: readonly string[],
  folder: string,
): Promise<void> {
  const transpile = ["transpile", "--quiet", "--source-map", "none", "--outdir", folder];
  // This writes the declarations of all imported modules, but only the scripts of `entries`.
  await run(Deno.execPath(), [...transpile, "--declaration", ...entries], source);
  const modules = (await readdir(folder, { recursive: true }))
    .filter((file) => file.endsWith(".d.ts")).map((file) => file.slice(0, -".d.ts".length));
  await run(Deno.execPath(), [...transpile, ...modules.map((name) => `${name}.ts`)], source);
  for (const file of modules.flatMap((name) => [`${name}.js`, `${name}.d.ts`])) {
    const path = join(folder, file);
    const text = await Deno.readTextFile(path);
    await Deno.writeTextFile(path, text.replace(MODULE_NAME, "").replace(SOURCE_EXTENSION, ".js"));
  }
}
