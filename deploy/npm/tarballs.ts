// Builds the npm tarballs: the `felix` command, the client, and the libraries under the client. The
// client and `wire` have no dependencies; `transport` pins the versions it was tested with.

import { join } from "@std/path";
import { SERVER_PAGES, writeGuides } from "./guides.ts";
import { writeLibrary } from "./library.ts";
import { run } from "./run.ts";

/** The `package.json` fields that this module reads. */
interface Manifest {
  readonly version: string;
  readonly license?: string;
  readonly engines?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
}

/** The fields of a library's `deno.json` that this module reads. */
interface Library extends Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, string>>;
}

async function readJson<Content>(path: string): Promise<Content> {
  return JSON.parse(await Deno.readTextFile(path)) as Content;
}

/** In a GitHub workflow, adds the repository to a manifest. npm's provenance needs it. */
async function nameRepository(path: string): Promise<void> {
  const name = Deno.env.get("GITHUB_REPOSITORY");
  if (name === undefined) return;
  const repository = { type: "git", url: `git+${Deno.env.get("GITHUB_SERVER_URL")}/${name}.git` };
  const manifest = { ...await readJson<object>(path), repository };
  await Deno.writeTextFile(path, JSON.stringify(manifest, null, 2));
}

/** Packs the folder that `fill` populates; returns the tarball's path. */
async function pack(path: string, fill: (folder: string) => Promise<void>): Promise<string> {
  const folder = await Deno.makeTempDir({ prefix: "felix-package-" });
  try {
    await Deno.mkdir(join(folder, "package"));
    await fill(join(folder, "package"));
    await nameRepository(join(folder, "package", "package.json"));
    await run("tar", ["-czf", path, "-C", folder, "package"], ".");
    return path;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** Packs the `felix` command from its bundles. */
export async function packCommand(root: string, dist: string): Promise<string> {
  const manifest = await readJson<Manifest>(join(root, "package.json"));
  // The repository lists Deno as a peer dependency, so that Deno does not install itself. The
  // tarball makes it a regular dependency.
  const { peerDependencies: { deno, ...peers } = {}, scripts: _, ...others } = manifest;
  const built = { bin: { felix: "dist/felix/launcher.js" }, files: ["dist/felix"] };
  const installed = { ...others, ...built, dependencies: { deno }, peerDependencies: peers };
  return await pack(join(dist, `felix-${manifest.version}.tgz`), async (folder) => {
    await Deno.mkdir(join(folder, "dist"));
    await run("cp", ["-r", join(dist, "felix"), join(folder, "dist")], root);
    await Deno.copyFile(join(root, "LICENSE"), join(folder, "LICENSE"));
    await writeGuides(root, "README.md", folder);
    await Deno.writeTextFile(join(folder, "package.json"), JSON.stringify(installed, null, 2));
  });
}

/** Packs the client from the folder that `writeClient` built. */
export async function packClient(root: string, dist: string, built: string): Promise<string> {
  const { version, license, engines, peerDependencies } = await readJson<Manifest>(
    join(root, "package.json"),
  );
  // QUIC in Node and Bun needs `@matrixai/quic`.
  const optional = { "@matrixai/quic": peerDependencies!["@matrixai/quic"] };
  const manifest = {
    name: "@felix/client",
    version,
    description: "The client for Felix streams, queues and caches",
    license,
    engines,
    ...await readJson<object>(join(built, "package.json")),
    peerDependencies: optional,
    peerDependenciesMeta: Object.fromEntries(
      Object.keys(optional).map((name) => [name, { optional: true }]),
    ),
  };
  return await pack(join(dist, `felix-client-${version}.tgz`), async (folder) => {
    await run("cp", ["-r", `${built}/.`, folder], root);
    await Deno.copyFile(join(root, "LICENSE"), join(folder, "LICENSE"));
    await writeGuides(root, "client/README.md", folder, SERVER_PAGES);
    await Deno.writeTextFile(join(folder, "package.json"), JSON.stringify(manifest, null, 2));
  });
}

/** Packs a workspace package as a library, which needs the npm packages `dependencies`. */
export async function packLibrary(
  root: string,
  dist: string,
  library: string,
  dependencies: readonly string[] = [],
): Promise<string> {
  const source = join(root, library);
  const { name, version, license, exports } = await readJson<Library>(join(source, "deno.json"));
  const { imports } = await readJson<{ imports: Record<string, string> }>(join(root, "deno.json"));
  const conditionsOf = (path: string) => ({
    types: path.replace(/ts$/, "d.ts"),
    default: path.replace(/ts$/, "js"),
  });
  const manifest = {
    name,
    version,
    license,
    type: "module",
    main: "./mod.js",
    types: "./mod.d.ts",
    exports: Object.fromEntries(
      Object.entries(exports).map(([entry, path]) => [entry, conditionsOf(path)]),
    ),
    dependencies: Object.fromEntries(
      dependencies.map((each) => [each, imports[each]!.slice(`npm:${each}@`.length)]),
    ),
  };
  return await pack(join(dist, `felix-${library}-${version}.tgz`), async (folder) => {
    await writeLibrary(source, Object.values(exports), folder);
    await Deno.copyFile(join(root, "LICENSE"), join(folder, "LICENSE"));
    await Deno.copyFile(join(source, "README.md"), join(folder, "README.md"));
    await Deno.writeTextFile(join(folder, "package.json"), JSON.stringify(manifest, null, 2));
  });
}
