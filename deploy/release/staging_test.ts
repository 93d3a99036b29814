// The workspace that is staged for JSR, made from a small repository.

import { assertEquals } from "@std/assert";
import { readdir } from "node:fs/promises";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { run } from "../npm/run.ts";
import { LIBRARIES, stageForJsr } from "./staging.ts";

/** Writes a repository whose client prints a value of `@felix/wire`. */
async function writeCheckout(root: string): Promise<void> {
  const write = (path: string, text: string) => Deno.writeTextFile(`${root}/${path}`, text);
  await write("deno.json", JSON.stringify({ workspace: LIBRARIES, imports: {} }));
  await write(".gitignore", "*.pem\n");
  for (const library of LIBRARIES) {
    await Deno.mkdir(`${root}/${library}`);
    const exports = { ".": "./mod.ts", "./internal": "./mod.ts" };
    const manifest = { name: `@felix/${library}`, version: "1.2.3", exports };
    await write(`${library}/deno.json`, JSON.stringify(manifest));
    await write(`${library}/mod.ts`, `export const name = "${library}";`);
  }
  await write("client/mod.ts", 'import { name } from "@felix/wire/internal"; console.log(name);');
  await run("git", ["init", "--quiet"], root);
}

Deno.test("the staged sources load each other under the scope, unchanged", async () => {
  await using root = await temporaryFolder();
  await using staged = await temporaryFolder();
  await writeCheckout(root.path);
  await stageForJsr(root.path, "acme", staged.path);
  const program = ["run", "--cached-only", "jsr:@acme/client@1.2.3"];
  assertEquals(await run(Deno.execPath(), program, staged.path), "wire\n");
  assertEquals(
    await Deno.readTextFile(`${staged.path}/client/mod.ts`),
    await Deno.readTextFile(`${root.path}/client/mod.ts`),
  );
});

Deno.test("a file that git ignores, or that was deleted, is not staged", async () => {
  await using root = await temporaryFolder();
  await using staged = await temporaryFolder();
  await writeCheckout(root.path);
  await Deno.writeTextFile(`${root.path}/client/key.pem`, "");
  await Deno.writeTextFile(`${root.path}/client/deleted.ts`, "");
  await run("git", ["add", "."], root.path);
  await Deno.remove(`${root.path}/client/deleted.ts`);
  await stageForJsr(root.path, "acme", staged.path);
  assertEquals((await readdir(`${staged.path}/client`)).sort(), ["deno.json", "mod.ts"]);
});
