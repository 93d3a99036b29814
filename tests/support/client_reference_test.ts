// docs/reference/ is current and complete.

import { assert, assertEquals } from "@std/assert";
import { referencePages } from "./client_reference.ts";
import { REPOSITORY_ROOT } from "./repository.ts";

const FOLDER = new URL("docs/reference/", REPOSITORY_ROOT);
const OTHER_PAGES = ["commands.md", "configuration.md", "control-plane.md"];

Deno.test("docs/reference matches the client's doc comments", () => {
  const pages = referencePages();
  for (const [name, text] of pages) {
    const path = new URL(name, FOLDER);
    if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") Deno.writeTextFileSync(path, text);
    const advice = `${name} is stale: run this test with FELIX_REGENERATE_DOCS=1`;
    assert(Deno.readTextFileSync(path) === text, advice);
  }
  const files = Array.from(Deno.readDirSync(FOLDER), ({ name }) => name);
  assertEquals(files.sort(), [...pages.keys(), ...OTHER_PAGES].sort());
});

Deno.test("docs/reference has every method that `deno doc` finds", async () => {
  const args = ["doc", "--json", "client/mod.ts", "client/admin/mod.ts", "client/tokens.ts"];
  const command = new Deno.Command(Deno.execPath(), { args, cwd: REPOSITORY_ROOT });
  const { nodes } = JSON.parse(new TextDecoder().decode((await command.output()).stdout));
  const methods: string[] = [];
  for (const file in nodes) {
    for (const { name, declarations } of nodes[file].symbols) {
      for (const { def, location, declarationKind } of declarations) {
        if (declarationKind !== "export" || location.filename.includes("/transport/")) continue;
        for (const method of def?.methods ?? []) {
          if (method.kind === "method") methods.push(`### ${name}.${method.name}\n`);
        }
      }
    }
  }
  assert(methods.includes("### QueueHandle.add\n"));
  const text = Array.from(Deno.readDirSync(FOLDER), ({ name }) => new URL(name, FOLDER))
    .map((path) => Deno.readTextFileSync(path)).join();
  assertEquals(methods.filter((heading) => !text.includes(heading)), []);
});
