// A state directory holds keys and tokens, so git must not see it.

import { assertEquals, assertGreater } from "@std/assert";
import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { fsyncSettings } from "./child.ts";
import { DevCatalog } from "./dev_catalog.ts";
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

Deno.test("hundreds of streams may share their retention through an alias", async () => {
  await using folder = await temporaryFolder();
  const retentionOf = (at: number) => at === 0 ? "&week { max_age_seconds: 604800 }" : "*week";
  const streams = Array.from(
    { length: 300 },
    (_, at) => `{ name: s${at}, durable: true, retention: ${retentionOf(at)} }`,
  );
  const file = `${folder.path}/extra.yml`;
  const text = `tenants: [{ id: t1, namespaces: [{ name: default, streams: [${streams}] }] }]`;
  await Deno.writeTextFile(file, text);
  const { directory } = await prepareState(`${folder.path}/state`, file, false);
  const served = JSON.stringify(new DevCatalog(directory, file, false).served());
  assertEquals(served.match(/604800/g)?.length, 300);
});
