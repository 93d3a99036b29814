// Loads the entry points of a checkout into the TypeScript compiler, which knows the inferred and
// computed types that `deno doc` does not. Imports are resolved as Deno resolves them.

import { dirname, join } from "@std/path";
import { existsSync } from "node:fs";
import ts from "typescript";

/** Only `package.json` exports this entry point, so the records import it by path. */
const TESTING = { name: "@felix/felix/testing", file: "testing.ts" };
const DENO_TYPES = "/deno.d.ts";
const OPTIONS: ts.CompilerOptions = {
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  allowImportingTsExtensions: true,
  noEmit: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.ESNext,
  moduleResolution: ts.ModuleResolutionKind.Bundler,
  lib: ["lib.esnext.d.ts"],
  types: [],
};

export interface EntryPoint {
  readonly name: string;
  /** How a file in `released/RELEASE/` imports it. */
  readonly specifier: string;
  readonly module: ts.Symbol;
}

export interface Compiled {
  readonly checker: ts.TypeChecker;
  /** The public entry points. */
  readonly entries: readonly EntryPoint[];
  /** The module of each name imported from `node:`, whose declarations the compiler lacks. */
  readonly nodeModules: ReadonlyMap<string, string>;
}

export async function compile(root: string): Promise<Compiled> {
  const files = entryFiles(root);
  const packages = new Map<string, string>();
  for (const file of files.values()) {
    const { npmPackages = {} } = JSON.parse(await deno(root, "info", "--json", file));
    for (const { name, localPath } of Object.values<Record<string, string>>(npmPackages)) {
      packages.set(name!, localPath!);
    }
  }
  const denoTypes = await deno(root, "types");
  // The compiler looks for packages in `node_modules`; they are in Deno's cache.
  const cached = (path: string) =>
    path.replace(
      /^\/node_modules\/(?:@[^/]+\/)?[^/]+/,
      (start) => packages.get(start.slice("/node_modules/".length)) ?? start,
    );
  const host = ts.createCompilerHost(OPTIONS);
  host.readFile = (path) => path === DENO_TYPES ? denoTypes : ts.sys.readFile(cached(path));
  host.fileExists = (path) => ts.sys.fileExists(cached(path));
  host.directoryExists = () => true;
  host.realpath = (path) => path;
  host.resolveModuleNameLiterals = (literals, from) =>
    literals.map(({ text }) => ts.resolveModuleName(files.get(text) ?? text, from, OPTIONS, host));
  const program = ts.createProgram([DENO_TYPES, ...files.values()], OPTIONS, host);
  const checker = program.getTypeChecker();
  const entries = [...files].filter(([name]) => !name.endsWith("/internal")).map((
    [name, file],
  ) => ({
    name,
    specifier: name === TESTING.name ? `../../../../${TESTING.file}` : name,
    module: checker.getSymbolAtLocation(program.getSourceFile(file)!)!,
  }));
  const nodeModules = new Map(
    program.getSourceFiles().flatMap(({ text }) =>
      [...text.matchAll(/^import (?:type )?\{([^}]*)\} from "(node:.*)";/gm)].flatMap((
        [, names, module],
      ) => names!.match(/\w+/g)!.map((name) => [name, module!] as const))
    ),
  );
  return { checker, entries, nodeModules };
}

/** Who declares a symbol: the language or Deno, an npm package, or the checkout. */
export function originOf(symbol: ts.Symbol | undefined): "global" | "package" | "felix" {
  const file = symbol?.declarations?.[0]?.getSourceFile().fileName ?? "";
  if (file === DENO_TYPES || dirname(file) === dirname(ts.getDefaultLibFilePath(OPTIONS))) {
    return "global";
  }
  return file.startsWith("/node_modules/") ? "package" : "felix";
}

/** The file of each entry point, from each package's `deno.json`. */
function entryFiles(root: string): Map<string, string> {
  const manifest = (folder: string) =>
    JSON.parse(Deno.readTextFileSync(join(root, folder, "deno.json")));
  const files = new Map<string, string>();
  for (const member of manifest(".").workspace) {
    const { name, exports } = manifest(member);
    const all = typeof exports === "string" ? { ".": exports } : exports as Record<string, string>;
    for (const [entry, file] of Object.entries(all)) {
      files.set(name + entry.slice(1), join(root, member, file));
    }
  }
  const testing = join(root, TESTING.file);
  return existsSync(testing) ? files.set(TESTING.name, testing) : files;
}

async function deno(cwd: string, ...args: string[]): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), { args, cwd, stderr: "inherit" })
    .output();
  return new TextDecoder().decode(stdout);
}
