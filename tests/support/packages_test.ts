// The npm packages that each entry point pulls in: for the client only those that read files, and
// those of quiche and of certificates only through their own entry points.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "./repository.ts";

interface ModuleGraph {
  readonly modules: readonly { readonly specifier: string; readonly error?: string }[];
}

/** Packages in the graph of a module, dynamic imports and types included. */
async function packagesOf(module: string): Promise<string[]> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["info", "--json", module],
    cwd: REPOSITORY_ROOT,
    stderr: "inherit",
  }).output();
  const { modules } = JSON.parse(new TextDecoder().decode(stdout)) as ModuleGraph;
  assertEquals(modules.filter(({ error }) => error !== undefined), []);
  return modules.map(({ specifier }) => specifier)
    .filter((specifier) => specifier.startsWith("npm:"))
    .map((specifier) => specifier.replace("npm:/", "npm:"))
    .sort();
}

const { imports } = JSON.parse(
  await Deno.readTextFile(new URL("deno.json", REPOSITORY_ROOT)),
) as { imports: Record<string, string> };
const CERTIFICATES = [imports["@peculiar/x509"]!, imports["reflect-metadata"]!];
const QUICHE = [imports["@matrixai/quic/native/index.js"]!];
const FILE_READERS = [`${imports["@exodus/bytes"]}/encoding-lite.js`, imports["js-yaml"]!];

const expected: [string, string[]][] = [
  ["client/mod.ts", FILE_READERS],
  ["transport/mod.ts", []],
  ["transport/certificates.ts", CERTIFICATES],
  ["transport/quiche.ts", QUICHE],
];

for (const [module, packages] of expected) {
  const which = packages.length === 0 ? "no package" : packages.join(" and ");
  Deno.test(`the module ${module} depends on ${which}`, async () => {
    assertEquals(await packagesOf(module), packages);
  });
}

Deno.test("all packages share one version, and require the Deno version that CI uses", async () => {
  const read = async (path: string) =>
    JSON.parse(await Deno.readTextFile(new URL(path, REPOSITORY_ROOT)));
  const { workspace } = await read("deno.json");
  const { version, peerDependencies } = await read("package.json");
  for (const member of workspace) {
    assertEquals((await read(`${member}/deno.json`)).version, version);
  }
  const ci = await Deno.readTextFile(new URL(".ci/run", REPOSITORY_ROOT));
  assertEquals(peerDependencies.deno, /^deno_version=(.*)$/m.exec(ci)?.[1]);
});

const loaders: [string, string[]][] = [
  ["client/runtime/libraries.ts", FILE_READERS],
  ["transport/certificates/by_name.ts", CERTIFICATES],
  ["transport/quiche/binding.ts", QUICHE],
];

for (const [file, packages] of loaders) {
  Deno.test(`${file} lists the same packages as deno.json`, async () => {
    const text = await Deno.readTextFile(new URL(file, REPOSITORY_ROOT));
    assertEquals([...new Set(text.match(/(?<=")npm:[^"]+/g))].sort(), packages);
  });
}
