// The manual explains every finding.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../../tests/support/repository.ts";
import { SEVERITIES } from "./finding.ts";

Deno.test("docs/troubleshooting.md has a row for every finding", async () => {
  const page = await Deno.readTextFile(new URL("docs/troubleshooting.md", REPOSITORY_ROOT));
  const isListed = ([code, severity]: [string, string]): boolean =>
    new RegExp(`^\\| \`${code}\` +\\| ${severity} `, "m").test(page);
  assertEquals(Object.entries(SEVERITIES).filter((entry) => !isListed(entry)), []);
});
