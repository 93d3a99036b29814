// The release refuses a missing or invalid scope before it does anything else.

import { assertRejects } from "@std/assert";
import { fileURLToPath } from "node:url";
import { run } from "../npm/run.ts";

const MAIN = fileURLToPath(new URL("main.ts", import.meta.url));

/** Runs the command without permissions, so that it cannot publish if it fails to refuse. */
function release(...args: string[]): Promise<string> {
  return run(Deno.execPath(), ["run", "--no-prompt", MAIN, ...args], ".");
}

Deno.test("a release without a scope names the option and the workflow's variable", async () => {
  await assertRejects(() => release(), Error, "deno task release --scope NAME");
  await assertRejects(() => release("--scope", ""), Error, "RELEASE_SCOPE");
});

Deno.test("a scope that a registry would refuse is refused first", async () => {
  for (const scope of ["Acme", "@acme/client", "@"]) {
    await assertRejects(() => release("--scope", scope), Error, `"${scope}" is not a scope`);
  }
});
