// docs/upgrades.md has the current table of fleet features.

import { assert, assertEquals } from "@std/assert";
import { FEATURE_NAMES, FLEET_FEATURES } from "./fleet_features.ts";

Deno.test("docs/upgrades.md lists the fleet features", () => {
  const path = new URL("../docs/upgrades.md", import.meta.url);
  const rows = FLEET_FEATURES.map(({ name, purpose, enabled = "standard" }) =>
    `| \`${name}\` | ${purpose} | ${enabled} |\n`
  );
  const table = `| Feature | Lets brokers | Enabled |\n| --- | --- | --- |\n` +
    rows.join("");
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") {
    const page = Deno.readTextFileSync(path);
    Deno.writeTextFileSync(path, page.replace(/^\| Feature \|.*\n(\|.*\n)*/m, table));
  }
  assert(Deno.readTextFileSync(path).includes(`${table}\n`), "run with FELIX_REGENERATE_DOCS=1");
});

Deno.test("a release adds at most one feature, named after it", () => {
  const names = FLEET_FEATURES.map(({ name }) => name);
  const added = names.slice(names.indexOf("jump_hash_routing") + 1);
  assertEquals(added.filter((name) => !/^deno_\d+_\d+$/.test(name)), []);
  assertEquals(FEATURE_NAMES, [...new Set(FEATURE_NAMES)]);
});
