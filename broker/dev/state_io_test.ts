// A state directory holds keys and tokens, so git must not see it.

import { assertEquals, assertGreater } from "@std/assert";
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { fsyncSettings } from "./child.ts";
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

Deno.test("only a state directory without data gets the shared fsync, and keeps it", async () => {
  await using folder = await temporaryFolder();
  const settingsOf = async (name: string, env = {}) => {
    const { directory } = await prepareState(`${folder.path}/${name}`, null, false);
    await Deno.mkdir(`${directory}/data`, { recursive: true });
    return fsyncSettings(directory, env);
  };
  await Deno.mkdir(`${folder.path}/old/data`, { recursive: true });
  assertEquals(await settingsOf("old"), {});
  for (const _ of [1, 2]) {
    assertEquals(await settingsOf("new"), { FELIX_DURABLE_FSYNC_MODE: "shared" });
  }
  assertEquals(await settingsOf("new", { FELIX_DURABLE_FSYNC_MODE: "none" }), {});
});

Deno.test("the token of a state directory outlasts two months without a restart", async () => {
  await using folder = await temporaryFolder();
  const { tokenFile } = await prepareState(folder.path, null, true);
  const [, claims] = (await Deno.readTextFile(tokenFile)).split(".");
  const { exp } = JSON.parse(Buffer.from(claims!, "base64url").toString());
  assertGreater(exp, Date.now() / 1000 + 62 * 86_400);
});
