// Stages the packages under a publisher's scope, in a folder outside the checkout. Rule: a staged
// package differs from its source or its build only in its manifest.

import { basename, dirname, join } from "@std/path";
import { existsSync } from "node:fs";
import { run } from "../npm/run.ts";
import { type Manifest, scopedImports, scopedManifest } from "./manifests.ts";

/** The workspace members that are published. Each needs those before it. */
export const LIBRARIES: readonly string[] = ["wire", "transport", "client"];

/** A package that is ready for `npm publish`. */
export interface StagedTarball {
  readonly name: string;
  readonly version: string;
  readonly path: string;
}

/** The fields of the root's `deno.json` that the libraries need. */
interface Workspace {
  readonly imports: Readonly<Record<string, string>>;
  readonly compilerOptions: unknown;
  readonly unstable: unknown;
}

export async function readJson<Content>(path: string): Promise<Content> {
  return JSON.parse(await Deno.readTextFile(path)) as Content;
}

async function writeJson(path: string, content: object): Promise<void> {
  await Deno.writeTextFile(path, `${JSON.stringify(content, null, 2)}\n`);
}

/** Makes `folder` a workspace of the libraries of the checkout `root`, for `deno publish`. */
export async function stageForJsr(root: string, scope: string, folder: string): Promise<void> {
  // Outside the checkout, `deno publish` would not leave out what git ignores, such as keys.
  const notIgnored = ["ls-files", "-z", "--cached", "--others", "--exclude-standard"];
  const listed = await run("git", [...notIgnored, ...LIBRARIES, "LICENSE", "deno.lock"], root);
  for (const file of listed.split("\0")) {
    // Git also lists a file whose deletion is not committed.
    if (file === "" || !existsSync(join(root, file))) continue;
    await Deno.mkdir(dirname(join(folder, file)), { recursive: true });
    await Deno.copyFile(join(root, file), join(folder, file));
  }
  const manifests: Manifest[] = [];
  for (const library of LIBRARIES) {
    const path = join(folder, library, "deno.json");
    const manifest = await readJson<Manifest>(path);
    await writeJson(path, scopedManifest(manifest, scope));
    manifests.push(manifest);
  }
  const { imports, compilerOptions, unstable } = await readJson<Workspace>(join(root, "deno.json"));
  await writeJson(join(folder, "deno.json"), {
    workspace: LIBRARIES.map((library) => `./${library}`),
    imports: scopedImports(imports, manifests, scope),
    compilerOptions,
    unstable,
  });
}

/**
 * Repacks the tarballs that `deno task package` wrote in the checkout `root` into `folder`. Returns
 * them in the order in which to publish them.
 */
export async function stageForNpm(
  root: string,
  scope: string,
  folder: string,
): Promise<StagedTarball[]> {
  const { version } = await readJson<Manifest>(join(root, "package.json"));
  const staged: StagedTarball[] = [];
  for (const name of [...LIBRARIES.map((library) => `felix-${library}`), "felix"]) {
    staged.push(await repack(join(root, "dist", `${name}-${version}.tgz`), scope, folder));
  }
  return staged;
}

async function repack(tarball: string, scope: string, folder: string): Promise<StagedTarball> {
  const unpacked = join(folder, basename(tarball, ".tgz"));
  await Deno.mkdir(unpacked, { recursive: true });
  await run("tar", ["-xzf", tarball], unpacked);
  const manifestPath = join(unpacked, "package", "package.json");
  const manifest = scopedManifest(await readJson<Manifest>(manifestPath), scope);
  await writeJson(manifestPath, manifest);
  const path = join(folder, basename(tarball));
  await run("tar", ["-czf", path, "package"], unpacked);
  return { name: manifest.name, version: manifest.version, path };
}
