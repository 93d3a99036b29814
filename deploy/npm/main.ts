// `deno task package`: what npm installs, in `dist/`. The command `felix` with both servers and the
// client, and the libraries. `--bundles` makes only what npm itself packs when it installs from a
// repository.
// deno-lint-ignore-file no-console -- a command that prints what it made

import { join } from "@std/path";
import { rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { writeBundles } from "./bundles.ts";
import { writeClient } from "./client_build.ts";
import { packClient, packCommand, packLibrary } from "./tarballs.ts";
import { writeTestingEntry } from "./testing_entry.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DIST = join(ROOT, "dist");
const CLIENT = join(DIST, "felix", "lib");

await rm(join(DIST, "felix"), { recursive: true, force: true });
await Promise.all([writeBundles(ROOT, join(DIST, "felix")), writeClient(ROOT, CLIENT)]);
await writeTestingEntry(ROOT, join(DIST, "felix"));
if (!Deno.args.includes("--bundles")) {
  const made = await Promise.all([
    packCommand(ROOT, DIST),
    packClient(ROOT, DIST, CLIENT),
    packLibrary(ROOT, DIST, "transport"),
    packLibrary(ROOT, DIST, "wire"),
  ]);
  for (const path of made) console.log(path);
}
