// Prints a notice that plain `deno test` runs only some of the tests.

import { IN_MEMORY } from "./support/permissions.ts";
import { print } from "./support/print.ts";

if (IN_MEMORY) {
  Deno.test("notice: without Deno permissions, only in-process, in-memory tests run", () => {
    print("Plain `deno test` runs the conformance suite. For every test: deno task test --all");
  });
}
