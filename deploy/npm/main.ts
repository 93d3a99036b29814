// `deno task package`: builds the npm tarballs in `dist/`: the `felix` command with both servers
// and the client, and the libraries. `--bundles` builds only what npm needs to install from a
// repository. npm runs that twice for each installation, so current bundles are kept.
// deno-lint-ignore-file no-console -- a command that prints what it made

import { join } from "@std/path";
import { existsSync, statSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { writeBundles } from "./bundles.ts";
import { writeClient } from "./client_build.ts";
import { packClient, packCommand, packLibrary } from "./tarballs.ts";
import { writeTestingEntry } from "./testing_entry.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DIST = join(ROOT, "dist");
const BUNDLES = join(DIST, "felix");
const CLIENT = join(BUNDLES, "lib");
/** Written after the bundles. Its time is that of the start of their build. */
const STAMP = join(DIST, "built");

/** Whether the bundles are complete, and no source or folder of sources has changed since. */
async function isCurrent(): Promise<boolean> {
  if (!existsSync(STAMP) || !existsSync(BUNDLES)) return false;
  const { workspace } = JSON.parse(await Deno.readTextFile(join(ROOT, "deno.json")));
  const paths = ["deno.json", "deno.lock", "felix.ts", "testing.ts"].map((name) =>
    join(ROOT, name)
  );
  for (const folder of [...workspace, "deploy/npm"].map((name) => join(ROOT, name))) {
    const below = await readdir(folder, { recursive: true });
    paths.push(folder, ...below.map((name) => join(folder, name)));
  }
  const { mtimeMs } = statSync(STAMP);
  return paths.every((path) => statSync(path).mtimeMs < mtimeMs);
}

// pnpm puts temporary files into `node_modules`, where Deno does not compile TypeScript.
if (Deno.env.get("TMPDIR")?.includes("node_modules")) Deno.env.delete("TMPDIR");
if (!await isCurrent()) {
  console.error("Building Felix; this takes up to a minute.");
  const start = new Date();
  await rm(STAMP, { force: true });
  await rm(BUNDLES, { recursive: true, force: true });
  // The client is built beside the bundles, because `writeBundles` rewrites every script of those.
  const client = join(DIST, "client");
  await rm(client, { recursive: true, force: true });
  await Promise.all([writeBundles(ROOT, BUNDLES), writeClient(ROOT, client)]);
  await Deno.rename(client, CLIENT);
  await writeTestingEntry(ROOT, BUNDLES);
  await Deno.writeTextFile(STAMP, "");
  await Deno.utime(STAMP, start, start);
}
if (!Deno.args.includes("--bundles")) {
  const made = await Promise.all([
    packCommand(ROOT, DIST),
    packClient(ROOT, DIST, CLIENT),
    packLibrary(ROOT, DIST, "transport", ["@matrixai/quic", "@peculiar/x509", "reflect-metadata"]),
    packLibrary(ROOT, DIST, "wire"),
  ]);
  for (const path of made) console.log(path);
}
