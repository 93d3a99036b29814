// A release's test file is left out only if nothing that it checks differs from today's.

import { assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { isRepeat } from "./repeats.ts";

const TODAY = {
  "tests/suite/a_test.ts": 'use("./rows.ts", "../support/servers.ts");',
  "tests/suite/guide_test.ts": 'read("README.md");',
  "tests/suite/rows.ts": 'new URL("./driver.py", import.meta.url);',
  "tests/suite/driver.py": "",
  "tests/support/servers.ts": "",
};

async function repeats(name: string, changes: Record<string, string>): Promise<boolean> {
  await using folder = await temporaryFolder();
  for (const [tree, files] of Object.entries({ today: TODAY, old: { ...TODAY, ...changes } })) {
    for (const [file, text] of Object.entries(files)) {
      const path = `${folder.path}/${tree}/${file}`;
      await Deno.mkdir(dirname(path), { recursive: true });
      await Deno.writeTextFile(path, text);
    }
  }
  return isRepeat(`tests/suite/${name}_test.ts`, `${folder.path}/old`, `${folder.path}/today`);
}

Deno.test("a release's test runs if it, its helpers, its client or a page may differ", async () => {
  assertEquals(await repeats("a", {}), true);
  assertEquals(await repeats("a", { "tests/support/servers.ts": "older" }), true);
  assertEquals(await repeats("a", { "tests/suite/a_test.ts": "older" }), false);
  assertEquals(await repeats("a", { "tests/suite/driver.py": "older" }), false);
  assertEquals(await repeats("removed", { "tests/suite/removed_test.ts": "" }), false);
  assertEquals(await repeats("guide", {}), false);
  const redirected = '} from "file:///old/release/client/mod.ts";';
  assertEquals(await repeats("a", { "tests/support/servers.ts": redirected }), false);
});
