// Reads files in the encodings that Windows tools write, through each of the client's file readers.

import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { readLocalFile } from "./fetch.ts";
import { readTextFile, readTextFileSync } from "./runtime.ts";

Deno.test("a byte order mark selects the encoding and is dropped", async () => {
  await using folder = await temporaryFolder();
  const [path, text] = [`${folder.path}/file`, '{"name":"café"}'];
  const utf16 = (): Buffer => Buffer.from(`\ufeff${text}`, "utf16le");
  for (
    const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`), utf16(), utf16().swap16()]
  ) {
    await Deno.writeFile(path, bytes);
    for (const read of [readLocalFile, readTextFile, readTextFileSync]) {
      assertEquals(await read(path), text);
    }
  }
  await Deno.writeTextFile(path, "# a comment\rkey: 1\r");
  assertEquals(readTextFileSync(path), "# a comment\nkey: 1\n");
});

Deno.test("the client loads a library only for the kind of file that it reads", async () => {
  await using folder = await temporaryFolder();
  await Deno.writeTextFile(`${folder.path}/client.yml`, "max_frame_bytes: 2048");
  const program = `
    import { createRequire } from "node:module";
    import { configFromEnv } from "${import.meta.resolve("../mod.ts")}";
    const { cache } = createRequire(import.meta.url);
    const file = Deno.args[0];
    for (const env of [{}, { FELIX_CLIENT_CERT_FILE: file, FELIX_CLIENT_KEY_FILE: file },
      { FELIX_CLIENT_CONFIG: file }]) {
      configFromEnv(env);
      const loaded = Object.keys(cache).join();
      console.log(["exodus", "js-yaml"].filter((name) => loaded.includes(name)).join());
    }`;
  await Deno.writeTextFile(`${folder.path}/main.js`, program);
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      `--config=${import.meta.dirname}/../../deno.json`,
      `--allow-read=${folder.path}`,
      `${folder.path}/main.js`,
      `${folder.path}/client.yml`,
    ],
    stderr: "inherit",
  }).output();
  assertEquals(new TextDecoder().decode(stdout), "\nexodus\nexodus,js-yaml\n");
});
