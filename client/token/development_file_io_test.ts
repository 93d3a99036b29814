// Where a program looks for the file of `felix dev` (spec/client.md §17).

import { assertEquals } from "@std/assert";
import { skippedWithoutRoot } from "../../tests/support/mounts.ts";
import { REPOSITORY_ROOT } from "../../tests/support/repository.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";

const PROGRAM = `import { readDevelopment } from "${import.meta.resolve("./development_file.ts")}";
  console.log(readDevelopment()?.tenant ?? "none");`;

Deno.test("the nearest development file of the project counts", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  for (const [place, tenant] of [[".", "top"], ["a/near", "near"]]) {
    const file = { broker: "localhost:1", tenant, namespace: "n", tokenFile: "t", caFile: "c" };
    await Deno.mkdir(`${path}/${place}/.felix`, { recursive: true });
    await Deno.writeTextFile(`${path}/${place}/.felix/dev.json`, JSON.stringify(file));
  }
  await Deno.writeTextFile(`${path}/find.js`, PROGRAM);
  const foundFrom = async (below: string, permission = "--allow-read") => {
    const cwd = `${path}/${below}`;
    await Deno.mkdir(cwd, { recursive: true });
    const config = `--config=${REPOSITORY_ROOT.pathname}deno.json`;
    const args = ["run", config, permission, `${path}/find.js`];
    const { stdout, stderr } = await new Deno.Command(Deno.execPath(), { args, cwd }).output();
    return new TextDecoder().decode(stdout.length > 0 ? stdout : stderr).trim();
  };
  assertEquals(await foundFrom("a/b"), "top");
  assertEquals(await foundFrom("a/near/src"), "near");
  assertEquals(await foundFrom("a/b", "--allow-read=."), "none");
  await Deno.mkdir(`${path}/other/.git`, { recursive: true });
  assertEquals(await foundFrom("other/src"), "none");
  if (skippedWithoutRoot(Deno.uid() !== 0, "a development file of another user")) return;
  await Deno.chown(`${path}/.felix/dev.json`, 65534, null);
  assertEquals(await foundFrom("a/b"), "none");
});
