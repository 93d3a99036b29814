// Importing this module skips a test file that needs permissions if the run has none, and reports
// that. `deno test FOLDER` runs every file in the folder, and `deno.json` cannot preload a module,
// so `assert.ts` imports this one for every test. A run with any permission skips nothing.

import { print } from "./print.ts";
import { REPOSITORY_ROOT } from "./repository.ts";
import { needsPermissions } from "./tiers.ts";

const hasPermissions = (["read", "write", "net", "env", "run"] as const)
  .some((name) => Deno.permissions.querySync({ name }).state === "granted");

// A worker has no main module.
if (!hasPermissions && Deno.mainModule?.startsWith(REPOSITORY_ROOT.href)) {
  const path = Deno.mainModule.slice(REPOSITORY_ROOT.href.length);
  if (path.endsWith("_test.ts") && needsPermissions(path)) {
    print(`Skipped for lack of permissions. To run it: deno task test ${path}`);
    // This ends only the file's isolate, before its top-level code can ask for a permission.
    Deno.exit(0);
  }
}
