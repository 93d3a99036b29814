// `@felix/felix/testing` as JavaScript with declarations, beside the launcher that it runs and
// linked to the client of the same package.

import { join } from "@std/path";
import { run } from "./run.ts";

/** Writes `testing.js` and `testing.d.ts` to `folder`, which holds the client in `lib/`. */
export async function writeTestingEntry(root: string, folder: string): Promise<void> {
  const flags = ["--quiet", "--declaration", "--source-map", "none", "--outdir", folder];
  await run(Deno.execPath(), ["transpile", ...flags, "testing.ts"], root);
  for (const [file, client] of [["testing.js", "lib"], ["testing.d.ts", "lib/cjs"]] as const) {
    const text = await Deno.readTextFile(join(folder, file));
    const linked = text.replace(/"@felix\/(client(?:\/admin)?)"/g, `"./${client}/$1/mod.js"`);
    await Deno.writeTextFile(join(folder, file), linked);
  }
}
