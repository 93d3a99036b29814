// Files in the encodings that editors save.

import { assertEquals, assertThrows } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { ConfigError } from "./config_error.ts";
import { readFileOrNull } from "./text_file.ts";

const TEXT = "region: Zürich\n";
const utf8 = [...new TextEncoder().encode(TEXT)];
const codes = [...TEXT].map((character) => character.charCodeAt(0));

Deno.test("a file is decoded by its byte order mark, else as UTF-8, or is rejected", async () => {
  await using folder = await temporaryFolder();
  const path = `${folder.path}/config.yml`;
  const read = (bytes: number[]) => {
    Deno.writeFileSync(path, Uint8Array.from(bytes));
    return readFileOrNull(path);
  };
  assertEquals(read(utf8), TEXT);
  assertEquals(read([0xEF, 0xBB, 0xBF, ...utf8]), TEXT);
  assertEquals(read([0xFF, 0xFE, ...codes.flatMap((code) => [code & 255, code >> 8])]), TEXT);
  assertEquals(read([0xFE, 0xFF, ...codes.flatMap((code) => [code >> 8, code & 255])]), TEXT);
  assertEquals(read([35, 13, 97, 13, 10]), "#\na\r\n");
  assertEquals(read([0xEF, 0xBF, 0xBD]), "\ufffd");
  // Latin-1 text has no byte order mark and is not valid UTF-8, so it is rejected.
  const error = assertThrows(() => read(codes), ConfigError, "save it in that encoding");
  assertEquals(error.code, "bad_file");
  assertEquals(readFileOrNull(`${path}.missing`), null);
});

Deno.test("a file that may not be read is refused with its name", () => {
  const { readFileSync } = Deno;
  // Root, which may run this test, can read any real file.
  Deno.readFileSync = () => {
    throw new Deno.errors.PermissionDenied();
  };
  try {
    assertThrows(() => readFileOrNull("cluster.json"), ConfigError, "cluster.json cannot be read");
  } finally {
    Deno.readFileSync = readFileSync;
  }
});
