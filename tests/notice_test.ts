// Prints a notice that plain `deno test` runs only some of the tests.

import { IN_MEMORY } from "./support/permissions.ts";
import { print } from "./support/print.ts";

if (IN_MEMORY) {
  Deno.test("without permissions, brokers run in this process, in memory", () => {
    print("Left out: tests that need sockets, files or processes. See `deno task test --all`.");
  });
}
