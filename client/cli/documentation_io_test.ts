// The page about the command says what the command does.

import { assertEquals } from "@std/assert";
import { commandsPage } from "./documentation.ts";

Deno.test("docs/commands.md says what the table of commands says", () => {
  const path = new URL("../../docs/commands.md", import.meta.url);
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, commandsPage());
  assertEquals(
    Deno.readTextFileSync(path),
    commandsPage(),
    "stale: run this test with FELIX_REGENERATE_DOCS=1",
  );
});
