// `deno task package`: builds the npm tarballs in `dist/`: the `felix` command with both servers
// and the client, and the libraries. `--bundles` builds only what npm needs to install from a
// repository. For tests, `FELIX_BUNDLES_CACHE` names a folder in which builds of one commit share
// their bundles: npm builds twice for each installation.
// deno-lint-ignore-file no-console -- a command that prints what it made

import { join } from "@std/path";
import { existsSync } from "node:fs";
import { cp, rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { writeBundles } from "./bundles.ts";
import { writeClient } from "./client_build.ts";
import { packClient, packCommand, packLibrary } from "./tarballs.ts";
import { writeTestingEntry } from "./testing_entry.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DIST = join(ROOT, "dist");
const BUNDLES = join(DIST, "felix");
const CLIENT = join(BUNDLES, "lib");

await rm(BUNDLES, { recursive: true, force: true });
const cache = Deno.env.get("FELIX_BUNDLES_CACHE");
if (cache !== undefined && existsSync(cache)) await cp(cache, BUNDLES, { recursive: true });
else {
  await Promise.all([writeBundles(ROOT, BUNDLES), writeClient(ROOT, CLIENT)]);
  await writeTestingEntry(ROOT, BUNDLES);
  if (cache !== undefined) await cp(BUNDLES, cache, { recursive: true });
}
if (!Deno.args.includes("--bundles")) {
  const made = await Promise.all([
    packCommand(ROOT, DIST),
    packClient(ROOT, DIST, CLIENT),
    packLibrary(ROOT, DIST, "transport"),
    packLibrary(ROOT, DIST, "wire"),
  ]);
  for (const path of made) console.log(path);
}
