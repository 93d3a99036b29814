// Plain `deno test` passes for any folder, because it skips every file that needs permissions. A
// file that fails here must import `support/skip_without_permissions.ts` before anything else.

import { assertEquals } from "@std/assert";
import { succeed } from "./deploy/program.ts";
import { repositoryFiles } from "./support/repository.ts";
import { select } from "./support/selection.ts";
import { needsPermissions } from "./support/tiers.ts";

Deno.test("plain `deno test` skips and names every file that needs permissions", async () => {
  const files = select([], await repositoryFiles()).files
    .filter((path) => needsPermissions(path));
  const output = await succeed(Deno.execPath(), ["test", "--no-check", ...files]);
  assertEquals(files.filter((path) => !output.includes(`deno task test ${path}\n`)), []);
});
