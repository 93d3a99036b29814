// The command reference matches the command table.

import { assertEquals } from "@std/assert";
import { commandsPage } from "./documentation.ts";

Deno.test("docs/reference/commands.md matches the command table", () => {
  const path = new URL("../docs/reference/commands.md", import.meta.url);
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, commandsPage());
  assertEquals(
    Deno.readTextFileSync(path),
    commandsPage(),
    "stale: run this test with FELIX_REGENERATE_DOCS=1",
  );
});
