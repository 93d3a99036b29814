// The allowed dependencies between packages (architecture.md, "Packages"), and a pure check of
// every file against them.

import { importCircles, resolveRelative } from "./source/import_circles.ts";
import { isForTests, type RepositoryFile } from "./repository.ts";
import { moduleReferences } from "./source/source_text.ts";

/** What one package may import besides its own files. */
export interface PackageRule {
  /** Workspace packages whose entry points it may import. */
  readonly workspace: readonly string[];
  /** Allowed external packages, by import map name; Node built-ins as `node:`. */
  readonly external: readonly string[];
  /** Sibling subpackages whose entry points it may import. */
  readonly siblings?: readonly string[];
}

const PACKAGES = [
  "wire",
  "transport",
  "storage",
  "raft",
  "service",
  "broker",
  "controlplane",
  "client",
  "console",
  "cli",
];

/** Packages inside another's folder, which imports them by name like any other package. */
const NESTED: Readonly<Record<string, string>> = {
  gateway: "broker/gateway/",
  kafka: "broker/kafka/protocol/",
};

export const PACKAGE_RULES: Readonly<Record<string, PackageRule>> = {
  wire: { workspace: [], external: [] },
  transport: {
    workspace: [],
    external: ["node:", "@matrixai/quic", "@peculiar/x509", "reflect-metadata"],
  },
  storage: { workspace: [], external: ["node:"] },
  raft: { workspace: ["storage"], external: ["node:", "@std/"] },
  service: {
    workspace: [],
    external: ["node:", "@exodus/bytes", "@logtape/logtape", "@prometheus-io/client", "yaml"],
  },
  broker: {
    workspace: ["wire", "transport", "storage", "service", "console", "gateway", "kafka"],
    external: ["node:", "@std/", "croner", "jose", "moment-timezone", "yaml", "zod"],
  },
  "broker/core": { workspace: ["storage"], external: [] },
  "broker/replication": { workspace: ["storage"], external: [], siblings: ["broker/core"] },
  "broker/peers": {
    workspace: ["wire", "transport", "storage"],
    external: ["node:"],
    siblings: ["broker/replication"],
  },
  controlplane: {
    workspace: ["wire", "raft", "storage", "service", "console"],
    external: [
      "node:",
      "@std/",
      "@hono/hono",
      "@hono/zod-openapi",
      "jose",
      "zod",
    ],
  },
  client: {
    workspace: ["wire", "transport"],
    external: ["node:", "@std/", "@exodus/bytes", "js-yaml"],
  },
  gateway: {
    workspace: ["client", "service", "transport"],
    external: ["node:", "@hono/hono", "zod"],
  },
  kafka: { workspace: [], external: ["node:zlib"] },
  console: { workspace: ["client"], external: ["node:", "@std/", "preact", "uplot"] },
  cli: {
    workspace: [...PACKAGES, ...Object.keys(NESTED)],
    external: ["node:", "@std/", "@exodus/bytes", "smol-toml"],
  },
};

/** Subpackages: their parent may import them, but they may not import it. */
const SUBPACKAGES = Object.keys(PACKAGE_RULES).filter((pkg) => pkg.includes("/"));

/** Folders of a package, each with the folders of that package that it must not import. */
const LAYERS: Readonly<Record<string, readonly string[]>> = {
  "client/values/": ["client/jobs/", "client/stream/", "client/cache/", "client/typed/"],
  "client/jobs/": ["client/typed/"],
  "client/typed/": ["client/jobs/"],
};

/** Extra packages that a test may import. */
const TEST_PACKAGES = ["@std/assert", "@std/path", "node:", "fast-check", "@moq/qmux"];

/** Internals that test support may import, to run commands in its own process. */
const ENTRY_PARTS = ["broker/dev/", "cli/", "raft/command/"];

/** The modules of `@felix/client/testing`, which `testing.ts` joins into one entry point. */
const TESTING_PARTS = ["cli/test_broker.ts", "client/jobs/test_job/"];

/** Files that may import package internals, to assemble or inspect servers in one process. */
const SIMULATED_SERVERS = [
  "tests/simulation/cluster/broker.ts",
  "tests/simulation/cluster/control_plane.ts",
  "tests/simulation/maintenance/calls/http.ts",
  "tests/support/memory_broker.ts",
  "tests/support/request_tables.ts",
];

/** Entry points by name, as `@felix/wire` or `@felix/broker/config`, from each `deno.json`. */
export function entryPoints(files: readonly RepositoryFile[]): Set<string> {
  const entries = new Set<string>();
  for (const { path, text } of files) {
    if (!/^(?:[a-z]+\/)+deno\.json$/.test(path) || packageOf(path) === null) continue;
    const { name, exports } = JSON.parse(text) as { name: string; exports: unknown };
    if (typeof exports === "string") entries.add(name);
    else for (const key of Object.keys(exports as object)) entries.add(name + key.slice(1));
  }
  return entries;
}

/** The package of a path; `null` for tests, examples and docs. */
function packageOf(path: string): string | null {
  const nested = Object.keys(NESTED).find((name) => path.startsWith(NESTED[name]!));
  if (nested !== undefined) return nested;
  const part = SUBPACKAGES.find((part) => path.startsWith(`${part}/`));
  if (part !== undefined) return part;
  const first = path.split("/")[0]!;
  return PACKAGES.includes(first) ? first : null;
}

function allows(packages: readonly string[], specifier: string): boolean {
  const name = specifier.startsWith("npm:") ? specifier.slice(4) : specifier;
  return packages.some((allowed) =>
    /[:/]$/.test(allowed)
      ? name.startsWith(allowed)
      : name === allowed || name.startsWith(`${allowed}/`) || name.startsWith(`${allowed}@`)
  );
}

/** Why a reference between two files of this repository is refused; `null` when it is allowed. */
function checkFileImport(from: string, to: string): string | null {
  for (const [folder, others] of Object.entries(LAYERS)) {
    const other = others.find((other) => to.startsWith(other));
    if (from.startsWith(folder) && other !== undefined) return `${folder} must not import ${other}`;
  }
  const pkg = packageOf(from);
  const target = packageOf(to);
  if (target === pkg || SIMULATED_SERVERS.includes(from)) return null;
  if (target !== null && SUBPACKAGES.includes(target) && target.startsWith(`${pkg}/`)) return null;
  if (from.startsWith("tests/support/") && ENTRY_PARTS.some((part) => to.startsWith(part))) {
    return null;
  }
  if (from === "testing.ts" && TESTING_PARTS.some((part) => to.startsWith(part))) return null;
  if (pkg === "cli" && isForTests(from) && to.startsWith("client/testing/")) return null;
  if (target === null) {
    const forTests = pkg === null || (isForTests(from) && to.startsWith("tests/"));
    return forTests ? null : `a package imports ${to}, which is outside all packages`;
  }
  if (pkg !== null && SUBPACKAGES.includes(pkg)) {
    const allowed = PACKAGE_RULES[pkg]!.siblings?.map((part) => `${part}/mod.ts`);
    return allowed?.includes(to) ? null : `${pkg} imports ${to}`;
  }
  return `deep import of ${to}; use the package's entry point`;
}

function checkEntryPoint(
  from: string,
  specifier: string,
  entries: ReadonlySet<string>,
): string | null {
  const name = specifier.slice("@felix/".length).split("/")[0]!;
  const pkg = packageOf(from);
  // It starts a broker, so the root's import map provides it, for programs only.
  if (specifier === "@felix/client/testing" && pkg === null) return null;
  if (!entries.has(specifier)) return `${specifier} is not an entry point of ${name}`;
  if (pkg === null || pkg === name) return null;
  if (PACKAGE_RULES[pkg]!.workspace.includes(name)) return null;
  return `${pkg} must not depend on ${name}`;
}

function checkExternal(from: string, specifier: string): string | null {
  const pkg = packageOf(from);
  if (/^https?:/.test(specifier)) return `${specifier}: declare dependencies in deno.json`;
  if (pkg === null) return null;
  const extra = isForTests(from) ? TEST_PACKAGES : [];
  const rule = PACKAGE_RULES[pkg]!;
  return allows([...rule.external, ...extra], specifier)
    ? null
    : `${pkg} must not use the package ${specifier}`;
}

/** Why one module reference is refused; `null` when it is allowed. */
export function checkReference(
  from: string,
  specifier: string,
  entries: ReadonlySet<string>,
): string | null {
  if (specifier.startsWith(".")) return checkFileImport(from, resolveRelative(from, specifier));
  if (specifier.startsWith("@felix/")) return checkEntryPoint(from, specifier, entries);
  return checkExternal(from, specifier);
}

/** Checks every import; returns one message per violation. */
export function checkArchitecture(files: readonly RepositoryFile[]): string[] {
  const entries = entryPoints(files);
  const faults: string[] = [];
  const imports = new Map<string, string[]>();
  for (const file of files) {
    if (!/\.tsx?$/.test(file.path)) continue;
    const local: string[] = [];
    if (!isForTests(file.path)) imports.set(file.path, local);
    for (const { specifier, line } of moduleReferences(file)) {
      if (specifier.startsWith(".")) local.push(resolveRelative(file.path, specifier));
      const fault = checkReference(file.path, specifier, entries);
      if (fault !== null) faults.push(`${file.path}:${line}: ${fault}`);
    }
  }
  faults.push(...importCircles(imports));
  return faults;
}
