// Builds a workspace package as JavaScript with type declarations.

import { join } from "@std/path";
import { run } from "./run.ts";

/** Writes the workspace package `library` in npm's format to the existing `folder`. */
export async function writeLibrary(root: string, library: string, folder: string): Promise<void> {
  const packed = join(folder, "packed.tgz");
  const args = ["pack", "--quiet", "--allow-dirty", "--no-source-maps", "--output", packed];
  await run(Deno.execPath(), args, join(root, library));
  await run("tar", ["-xzf", packed, "-C", folder, "--strip-components=1"], ".");
  await Deno.remove(packed);
}
