// Finds the test files of a release that would only repeat one of today's, which other steps run.
// Rule: a file is a repeat only if it and the test code that it uses are today's, byte for byte.

import { statSync } from "node:fs";
import { resolveRelative } from "../../support/source/import_circles.ts";

/** Pages and examples are taken from the release too, and are not imported. */
const NAMES_PAGE_OR_EXAMPLE = /\.md["`]|["`}](?:docs|examples)\/|\.\.\/examples\//;
/** Matches an import of today's client, and one that `installClient` has redirected. */
const IMPORTS_CLIENT = / from "[^"]*\/client["/]/;

function textOf(path: string): string | null {
  return statSync(path, { throwIfNoEntry: false })?.isFile() ? Deno.readTextFileSync(path) : null;
}

/**
 * Whether the test `file` does the same in the folder `tree` as in `today`. A shared fixture may
 * differ unless it uses the client: the files that run with the release's client exercise it.
 */
export function isRepeat(file: string, tree: string, today: string): boolean {
  const reached = new Set([file]);
  for (const path of reached) {
    const text = textOf(`${tree}/${path}`);
    if (text === null) continue;
    const isFixture = path.startsWith("tests/support/") && !IMPORTS_CLIENT.test(text);
    if (!isFixture && text !== textOf(`${today}/${path}`)) return false;
    if (!isFixture && NAMES_PAGE_OR_EXAMPLE.test(text)) return false;
    for (const [specifier] of text.matchAll(/(?<=")\.\.?\/[^"]+/g)) {
      const used = resolveRelative(path, specifier);
      if (/^(?:tests|testing)\b/.test(used)) reached.add(used);
    }
  }
  return true;
}
