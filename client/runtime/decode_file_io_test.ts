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
