// The manual explains every error code that the client declares.

import { assert, assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "./repository.ts";

function read(path: string): Promise<string> {
  return Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
}

Deno.test("docs/client.md has a row for every code of FelixErrorCode", async () => {
  const source = await read("client/errors/felix_error.ts");
  const codes = /type FelixErrorCode =([^;]+);/.exec(source)?.[1]?.match(/(?<=")\w+(?=")/g);
  assert(codes, "the codes of FelixErrorCode were not found");
  const section = (await read("docs/client.md")).split("\n## Error codes\n")[1] ?? "";
  const firstColumn = section.match(/^\|[^|]+/gm)?.join("") ?? "";
  assertEquals(codes.filter((code) => !firstColumn.includes(`\`${code}\``)), []);
});
