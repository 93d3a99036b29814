// Scoped manifests leave no name that a registry would look up in `@felix`.

import { assertEquals } from "@std/assert";
import { scopedImports, scopedManifest } from "./manifests.ts";

Deno.test("a manifest gets the scope's name, and aliases for our own dependencies", () => {
  const manifest = {
    name: "@felix/client",
    version: "1.2.3",
    dependencies: { "@felix/wire": "1.2.3", "@felixstowe/port": "4.0.0" },
    peerDependencies: { "@felix/transport": "1.2.3", deno: "2.9.6" },
    peerDependenciesMeta: { "@felix/transport": { optional: true } },
  };
  assertEquals(scopedManifest(manifest, "acme"), {
    ...manifest,
    name: "@acme/client",
    dependencies: { "@felix/wire": "npm:@acme/wire@1.2.3", "@felixstowe/port": "4.0.0" },
    peerDependencies: { "@felix/transport": "npm:@acme/transport@1.2.3", deno: "2.9.6" },
  });
});

Deno.test("the import map leads our names to the scope, and drops the unpublished ones", () => {
  const imports = { "@felix/client/testing": "./testing.ts", jose: "npm:jose@6.3.1" };
  assertEquals(scopedImports(imports, [{ name: "@felix/wire", version: "1.2.3" }], "acme"), {
    "@felix/wire": "jsr:@acme/wire@1.2.3",
    jose: "npm:jose@6.3.1",
  });
});
