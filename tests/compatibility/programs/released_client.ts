// The client of a release, with its own `wire`, in a form that loads beside today's packages. It
// uses today's `transport`, whose in-memory network the simulation passes to it.

import { readdir } from "node:fs/promises";
import { run } from "../../support/install.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";

/** Writes `paths` as they were at `commit` into `folder`. */
export async function unpack(commit: string, paths: readonly string[], folder: string) {
  await Deno.mkdir(folder, { recursive: true });
  const script = `git archive '${commit}' ${paths.join(" ")} | tar -x -C '${folder}'`;
  await run(REPOSITORY_ROOT.pathname, script);
}

/**
 * Unpacks a release's client into `folder`. The scripts at or below the paths in `users` then
 * import it in place of `@felix/client` and of today's commands, which cannot use its objects.
 */
export async function installClient(commit: string, folder: string, users: readonly string[] = []) {
  await unpack(commit, ["client", "wire"], folder);
  await redirect("wire", folder, [folder]);
  await redirect("client", folder, [folder, ...users]);
}

async function redirect(name: string, folder: string, paths: readonly string[]): Promise<void> {
  const manifest = `${folder}/${name}/deno.json`;
  const { exports } = JSON.parse(await Deno.readTextFile(manifest));
  await Deno.remove(manifest);
  const imports = new RegExp(
    `(?<=^(?:import|export|\\}).* from )"@felix/${name}(/[\\w-]+)?"`,
    "gm",
  );
  const target = (all: string, entry = "") => {
    const file = typeof exports === "string" ? exports : exports[`.${entry}`];
    return file === undefined ? all : `"file://${folder}/${name}/${file}"`;
  };
  const inside = new RegExp(`(?<=^(?:import|export|\\}).* from )"(?:\\.\\./)+${name}/`, "gm");
  for (const path of paths) {
    const files = path.endsWith(".ts")
      ? [path]
      : (await readdir(path, { recursive: true })).map((file) => `${path}/${file}`);
    for (const file of files.filter((file) => /\.(?:ts|mjs)$/.test(file))) {
      const text = (await Deno.readTextFile(file)).replace(imports, target);
      await Deno.writeTextFile(file, text.replace(inside, `"file://${folder}/${name}/`));
    }
  }
}
