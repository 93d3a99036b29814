// Tokens from a file that is rotated (spec/client.md §14). The tests use a fake clock and a
// temporary directory.

import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { until } from "../testing/fixture.ts";
import { tokenFile } from "./token_file.ts";
import { staticToken } from "./token_provider.ts";

Deno.test("a token file is reread periodically and after its token is rejected", async () => {
  await using folder = await temporaryFolder();
  const path = join(folder.path, "token");
  let now = 0;
  const provider = tokenFile(path, { rereadMs: 1000, now: () => now });
  await assertRejects(() => provider.token());
  await Deno.writeTextFile(path, "one\n");
  assertEquals(await provider.token(), "one");
  await Deno.writeTextFile(path, "two\n");
  assertEquals(await provider.token(), "one");
  now = 1000;
  assertEquals(await provider.token(), "two");
  await Deno.writeTextFile(path, "three");
  provider.invalidate!("one");
  assertEquals(await provider.token(), "two");
  provider.invalidate!("two");
  assertEquals(await provider.token(), "three");
  await Deno.remove(path);
  now = 5000;
  assertEquals(await provider.token(), "three", "a failed read keeps the last token");
});

Deno.test("setting the clock back does not prevent rereading the file", async () => {
  const path = await Deno.makeTempFile();
  const { now } = Date;
  try {
    await Deno.writeTextFile(path, "one");
    const provider = tokenFile(path, { rereadMs: 10 });
    assertEquals(await provider.token(), "one");
    await Deno.writeTextFile(path, "two");
    Date.now = () => now() - 3_600_000;
    let held = "one";
    await until(() => {
      void provider.token().then((token) => held = token);
      return held === "two";
    });
  } finally {
    Date.now = now;
    await Deno.remove(path);
  }
});

Deno.test("a static token never changes", async () => {
  assertEquals(await staticToken("t").token(), "t");
});
