// The allowed dependencies between packages (docs/architecture.md, "Packages"), and a pure check of
// every file against them. The code calls a package a "room" and its entry point a "door".

import { importCircles, resolveRelative } from "./source/import_circles.ts";
import { isForTests, type RepositoryFile } from "./repository.ts";
import { moduleReferences } from "./source/source_text.ts";

/** What one package may import besides its own files. */
export interface RoomRule {
  /** Workspace packages whose entry points it may import. */
  readonly rooms: readonly string[];
  /** Allowed external packages, by import map name; Node built-ins as `node:`. */
  readonly packages: readonly string[];
  /** Sibling subpackages whose entry points it may import. */
  readonly beside?: readonly string[];
}

const EVERY_ROOM = [
  "wire",
  "transport",
  "storage",
  "raft",
  "service",
  "broker",
  "controlplane",
  "client",
  "console",
  "gateway",
  "kafka",
];

/** The allowed dependencies of each package. */
export const ROOM_RULES: Readonly<Record<string, RoomRule>> = {
  wire: { rooms: [], packages: [] },
  transport: {
    rooms: [],
    packages: ["node:", "@matrixai/quic", "@peculiar/x509", "reflect-metadata"],
  },
  storage: { rooms: [], packages: ["node:"] },
  raft: { rooms: ["storage"], packages: ["node:", "@std/"] },
  service: { rooms: [], packages: ["node:", "@logtape/logtape", "prom-client", "yaml"] },
  broker: {
    rooms: ["wire", "transport", "storage", "service", "console", "gateway", "kafka"],
    packages: ["node:", "@std/", "croner", "jose", "yaml", "zod"],
  },
  "broker/core": { rooms: ["storage"], packages: [] },
  "broker/replication": { rooms: ["storage"], packages: [], beside: ["broker/core"] },
  "broker/peers": {
    rooms: ["wire", "transport", "storage"],
    packages: ["node:"],
    beside: ["broker/replication"],
  },
  controlplane: {
    rooms: ["raft", "storage", "service", "console"],
    packages: [
      "node:",
      "@std/",
      "@hono/hono",
      "@hono/zod-openapi",
      "jose",
      "zod",
    ],
  },
  client: { rooms: ["wire", "transport"], packages: ["node:", "@std/"] },
  gateway: { rooms: ["client", "transport"], packages: ["node:", "@hono/hono", "zod"] },
  kafka: { rooms: [], packages: ["node:zlib"] },
  console: { rooms: ["client"], packages: ["node:", "@std/", "preact", "uplot"] },
};

/** Subpackages: their parent may import them, but they may not import it. */
const PARTS = Object.keys(ROOM_RULES).filter((room) => room.includes("/"));

/** Extra packages that a test may import. */
const TEST_PACKAGES = ["@std/assert", "@std/path", "node:", "fast-check", "@moq/qmux"];

/** Internals that test support may import, to run commands in its own process. */
const ENTRY_PARTS = ["broker/dev/", "client/cli/", "raft/command/"];

/** Files that may import package internals, because they assemble servers in one process. */
const SIMULATED_SERVERS =
  /^tests\/(simulation\/cluster\/(broker|control_plane)|support\/memory_broker)\.ts$/;

/** Entry points by name, as `@felix/wire` or `@felix/broker/config`, from each `deno.json`. */
export function declaredDoors(files: readonly RepositoryFile[]): Set<string> {
  const doors = new Set<string>();
  for (const { path, text } of files) {
    if (!/^[a-z]+\/deno\.json$/.test(path)) continue;
    const { name, exports } = JSON.parse(text) as { name: string; exports: unknown };
    if (typeof exports === "string") doors.add(name);
    else for (const key of Object.keys(exports as object)) doors.add(name + key.slice(1));
  }
  return doors;
}

/** The package of a path; `null` for tests, examples and docs. */
function roomOf(path: string): string | null {
  const part = PARTS.find((part) => path.startsWith(`${part}/`));
  if (part !== undefined) return part;
  const first = path.split("/")[0]!;
  return EVERY_ROOM.includes(first) ? first : null;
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
function judgeFile(from: string, to: string): string | null {
  const room = roomOf(from);
  const target = roomOf(to);
  if (target === room || SIMULATED_SERVERS.test(from)) return null;
  if (target !== null && PARTS.includes(target) && target.startsWith(`${room}/`)) return null;
  if (from.startsWith("tests/support/") && ENTRY_PARTS.some((part) => to.startsWith(part))) {
    return null;
  }
  if (target === null) {
    const forTests = room === null || (isForTests(from) && to.startsWith("tests/"));
    return forTests ? null : `a room imports ${to}, which is outside the rooms`;
  }
  if (room !== null && PARTS.includes(room)) {
    const doors = ROOM_RULES[room]!.beside?.map((part) => `${part}/mod.ts`);
    return doors?.includes(to) ? null : `${room} imports ${to}`;
  }
  return `deep import of ${to}; use the room's door`;
}

function judgeDoor(from: string, specifier: string, doors: ReadonlySet<string>): string | null {
  const name = specifier.slice("@felix/".length).split("/")[0]!;
  if (!doors.has(specifier)) return `${specifier} is no declared door of ${name}`;
  const room = roomOf(from);
  if (room === null || room === name) return null;
  if (ROOM_RULES[room]!.rooms.includes(name)) return null;
  return `${room} must not know ${name}`;
}

function judgePackage(from: string, specifier: string): string | null {
  const room = roomOf(from);
  if (/^https?:/.test(specifier)) return `${specifier}: a dependency is named in deno.json`;
  if (room === null) return null;
  const extra = isForTests(from) ? TEST_PACKAGES : [];
  const rule = ROOM_RULES[room]!;
  return allows([...rule.packages, ...extra], specifier)
    ? null
    : `${room} must not use the package ${specifier}`;
}

/** Why one module reference is refused; `null` when it is allowed. */
export function judgeReference(
  from: string,
  specifier: string,
  doors: ReadonlySet<string>,
): string | null {
  if (specifier.startsWith(".")) return judgeFile(from, resolveRelative(from, specifier));
  if (specifier.startsWith("@felix/")) return judgeDoor(from, specifier, doors);
  return judgePackage(from, specifier);
}

/** Checks every import; returns one message per violation. */
export function checkArchitecture(files: readonly RepositoryFile[]): string[] {
  const doors = declaredDoors(files);
  const faults: string[] = [];
  const imports = new Map<string, string[]>();
  for (const file of files) {
    if (!/\.tsx?$/.test(file.path)) continue;
    const local: string[] = [];
    if (!isForTests(file.path)) imports.set(file.path, local);
    for (const { specifier, line } of moduleReferences(file)) {
      if (specifier.startsWith(".")) local.push(resolveRelative(file.path, specifier));
      const fault = judgeReference(file.path, specifier, doors);
      if (fault !== null) faults.push(`${file.path}:${line}: ${fault}`);
    }
  }
  faults.push(...importCircles(imports));
  return faults;
}
