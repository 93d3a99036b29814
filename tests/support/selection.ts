// Which test files would only repeat another run, so that CI runs each once per configuration,
// and which files can share an isolate.
// Rule: a file depends on a configuration if it, or anything that it imports by path however
// indirectly, looks at that configuration.

import { resolveRelative } from "./import_circles.ts";
import type { RepositoryFile } from "./repository.ts";
import { moduleReferences } from "./source_text.ts";

const PERMISSIONS = /\b(?:IN_MEMORY|testWithPermissions|Deno\.permissions|NotCapable)\b/;
const TRANSPORT = /\bTEST_TRANSPORT\b/;
/** It defines those names; a file that imports only `testVariable` from it does not use them. */
const DEFINITIONS = "tests/support/permissions.ts";
/** A hook applies to every test of its isolate. */
const HOOKS = /\bDeno\.test\.(?:before|after)/;
const TEST_FILE = /_test\.tsx?$/;
/** Files that take long, slowest first: a run that ended with one would leave cores idle. */
const SLOW = [
  "tests/cluster/campaign/campaign_test.ts",
  "tests/cluster/",
  "tests/deploy/",
  "tests/browser/",
  "tests/simulation/",
  "tests/conformance/expired_token_test.ts",
  "tests/interop/",
  "tests/formats/",
];
const MAX_BATCH_FILES = 8;

/** Paths of the test files that `patterns` select; `./` is the whole repository. */
export function testFiles(files: readonly RepositoryFile[], patterns: readonly string[]): string[] {
  return files.map(({ path }) => path)
    .filter((path) => TEST_FILE.test(path) && isIncluded(patterns, path));
}

/**
 * Splits `paths` into batches, each for one isolate, in the order in which to start them. Deno
 * compiles every import again in each isolate, which takes longer than most files' tests.
 */
export function batchesOf(paths: readonly string[], files: readonly RepositoryFile[]): string[][] {
  const slow = SLOW.flatMap((pattern) => paths.filter((path) => isIncluded([pattern], path)));
  const withoutHooks = new Set(independentOf(HOOKS, files));
  const alone = new Set(slow)
    .union(new Set(paths.filter((path) => !withoutHooks.has(path))));
  const batches = [...alone].map((path) => [path]);
  // Reversed, so that the conformance suite starts before the short unit tests.
  const others = paths.filter((path) => !alone.has(path)).reverse();
  for (const ofPackage of Map.groupBy(others, (path) => path.split("/")[0]).values()) {
    while (ofPackage.length > 0) batches.push(ofPackage.splice(0, MAX_BATCH_FILES).reverse());
  }
  return batches;
}

/** Paths of the test files that plain `deno test` runs, and to which permissions add nothing. */
export function sameWithoutPermissions(files: readonly RepositoryFile[]): string[] {
  const { test } = JSON.parse(files.find(({ path }) => path === "deno.json")!.text);
  return independentOf(PERMISSIONS, files).filter((path) => isIncluded(test.include, path));
}

/** Paths of the test files that `TEST_TRANSPORT` does not affect. */
export function sameOverEveryTransport(files: readonly RepositoryFile[]): string[] {
  return independentOf(TRANSPORT, files);
}

/** Whether `include`, as in `deno.json`, selects `path`: the last entry that matches decides. */
function isIncluded(include: readonly string[], path: string): boolean {
  const entry = include.findLast((entry) => {
    const pattern = entry.replace(/^!/, "");
    return pattern.endsWith("/") ? pattern === "./" || path.startsWith(pattern) : path === pattern;
  });
  return entry !== undefined && !entry.startsWith("!");
}

/** Test files that reach no module whose text matches `use`. */
function independentOf(use: RegExp, files: readonly RepositoryFile[]): string[] {
  const modules = files.filter(({ path }) => /\.tsx?$/.test(path) && path !== DEFINITIONS);
  const importers = new Map<string, string[]>();
  for (const { path, text } of modules) {
    for (const { specifier } of moduleReferences(text)) {
      if (!specifier.startsWith(".")) continue;
      importers.getOrInsert(resolveRelative(path, specifier), []).push(path);
    }
  }
  const dependent = new Set(modules.filter(({ text }) => use.test(text)).map(({ path }) => path));
  // The loop also visits what it adds.
  for (const path of dependent) importers.get(path)?.forEach((other) => dependent.add(other));
  return modules.map(({ path }) => path)
    .filter((path) => TEST_FILE.test(path) && !dependent.has(path));
}
