// A state directory holds keys and tokens, so git must not see it.

import { assertEquals } from "@std/assert";
import { existsSync } from "node:fs";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { prepareState } from "./state.ts";

Deno.test("a state directory is git-ignored unless it already existed", async () => {
  await using folder = await temporaryFolder();
  await Deno.mkdir(`${folder.path}/.felix`);
  for (const name of ["new", ".felix"]) {
    await prepareState(`${folder.path}/${name}`, null, true);
    assertEquals(await Deno.readTextFile(`${folder.path}/${name}/.gitignore`), "*\n");
  }
  await prepareState(folder.path, null, true);
  assertEquals(existsSync(`${folder.path}/.gitignore`), false);
});
