// A test file is left out of a run only if another run covers it in the same way.

import { assertEquals } from "@std/assert";
import {
  batchesOf,
  sameOverEveryTransport,
  sameWithoutPermissions,
  testFiles,
} from "./selection.ts";

function filesOf(texts: Readonly<Record<string, string>>, include: readonly string[] = []) {
  const all = { ...texts, "deno.json": JSON.stringify({ test: { include } }) };
  return Object.entries(all).map(([path, text]) => ({ path, text }));
}

Deno.test("a file that plain `deno test` does not run needs the run with permissions", () => {
  const paths = ["a/1_test.ts", "a/2_test.ts", "a/3.ts", "a/b/4_test.ts", "5_test.ts", "6_test.ts"];
  const texts = Object.fromEntries(paths.map((path) => [path, ""]));
  const files = filesOf(texts, ["a/", "!a/2_test.ts", "!a/b/", "5_test.ts"]);
  assertEquals(sameWithoutPermissions(files), ["a/1_test.ts", "5_test.ts"]);
});

Deno.test("a file that looks at permissions, itself or through imports, needs both runs", () => {
  const files = filesOf({
    "tests/support/permissions.ts": "export const IN_MEMORY = true;",
    "a/broker.ts": 'import { IN_MEMORY } from "../tests/support/permissions.ts";',
    "a/fixture.ts": 'await import("./broker.ts");',
    "a/indirect_test.ts": 'import { start } from "./fixture.ts";',
    "a/direct_test.ts": 'testWithPermissions("name", () => {});',
    "a/variable_test.ts": 'import { testVariable } from "../tests/support/permissions.ts";',
  }, ["a/"]);
  assertEquals(sameWithoutPermissions(files), ["a/variable_test.ts"]);
});

Deno.test("a file that reaches the choice of transport runs over each", () => {
  const files = filesOf({
    "client.ts": "connect({ transport: TEST_TRANSPORT });",
    "client_test.ts": 'import { connectTo } from "./client.ts";',
    "codec_test.ts": "",
  });
  assertEquals(sameOverEveryTransport(files), ["codec_test.ts"]);
});

Deno.test("every selected file is in one batch; slow files and those with hooks are alone", () => {
  const many = Array.from({ length: 9 }, (_, at) => `a/${at}_test.ts`);
  const alone = ["tests/cluster/1_test.ts", "tests/cluster/2_test.ts", "a/hook_test.ts"];
  const all = [...many, ...alone, "b/1_test.ts", "c/1_test.ts"];
  const files = filesOf({
    ...Object.fromEntries(all.map((path) => [path, ""])),
    "a/fixture.ts": "Deno.test.afterAll(() => {});",
    "a/hook_test.ts": 'import "./fixture.ts";',
  });
  assertEquals(batchesOf(testFiles(files, ["./", "!c/"]), files), [
    ...[...alone, "b/1_test.ts"].map((path) => [path]),
    many.slice(1),
    many.slice(0, 1),
  ]);
});
