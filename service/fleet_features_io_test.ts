// docs/upgrades.md has the current table of fleet features.

import { assert, assertEquals } from "@std/assert";
import { FLEET_FEATURES } from "./fleet_features.ts";

Deno.test("docs/upgrades.md lists the fleet features", () => {
  const path = new URL("../docs/upgrades.md", import.meta.url);
  const rows = FLEET_FEATURES.map(({ name, release, purpose, enabled = "standard" }) =>
    `| \`${name}\` | ${release} | ${purpose} | ${enabled} |\n`
  );
  const table =
    `| Feature | First release | Lets brokers | Enabled |\n| --- | --- | --- | --- |\n` +
    rows.join("");
  if (Deno.env.get("FELIX_REGENERATE_DOCS") === "1") {
    const page = Deno.readTextFileSync(path);
    Deno.writeTextFileSync(path, page.replace(/^\| Feature \|.*\n(\|.*\n)*/m, table));
  }
  assert(Deno.readTextFileSync(path).includes(`${table}\n`), "run with FELIX_REGENERATE_DOCS=1");
});

Deno.test("a release after 0.7.0 adds at most one feature, named after it", () => {
  const later = FLEET_FEATURES.slice(
    FLEET_FEATURES.findLastIndex((row) => row.release === "0.7.0") + 1,
  );
  const names = later.map(({ release }) => `deno_${release.split(".", 2).join("_")}`);
  assertEquals(later.map(({ name }) => name), [...new Set(names)]);
});
