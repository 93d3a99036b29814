// Which test files would only repeat another run, so that CI runs each once per configuration.
// Rule: a file depends on a configuration if it, or anything that it imports by path however
// indirectly, looks at that configuration.

import { resolveRelative } from "./import_circles.ts";
import type { RepositoryFile } from "./repository.ts";
import { moduleReferences } from "./source_text.ts";

const PERMISSIONS = /\b(?:IN_MEMORY|testWithPermissions|Deno\.permissions|NotCapable)\b/;
const TRANSPORT = /\bTEST_TRANSPORT\b/;
/** It defines those names; a file that imports only `testVariable` from it does not use them. */
const DEFINITIONS = "tests/support/permissions.ts";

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
    return pattern.endsWith("/") ? path.startsWith(pattern) : path === pattern;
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
    .filter((path) => /_test\.tsx?$/.test(path) && !dependent.has(path));
}
