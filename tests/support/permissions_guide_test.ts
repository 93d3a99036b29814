// The guide's table of actions is the one that the broker is tested against.

import { assertEquals } from "@std/assert";
import { actionsTable } from "../conformance/permission_table.ts";

Deno.test("docs/permissions.md has the current table of actions", () => {
  const path = new URL("../../docs/permissions.md", import.meta.url);
  const current = Deno.readTextFileSync(path).replace(/^\| Action .*(\n\|.*)+/m, actionsTable());
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, current);
  assertEquals(Deno.readTextFileSync(path), current, "stale: run it with FELIX_REGENERATE_DOCS=1");
});
