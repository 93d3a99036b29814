// Checks that every symbol that a package's `mod.ts` re-exports has a JSDoc block directly above
// its declaration.

import { resolveReexports } from "./reexports.ts";
import type { RepositoryFile } from "../repository.ts";
import { lineOf, visit } from "./source_text.ts";

interface Declaration {
  readonly name: string;
  readonly line: number;
  readonly documented: boolean;
}

/** Exported declarations of a file, with whether a JSDoc block ends right above them. */
export function exportedDeclarations(text: string): Declaration[] {
  const found: Declaration[] = [];
  visit({ path: "file.ts", text }, ({ sourceCode }) => ({
    "Program > ExportNamedDeclaration"(
      { declaration, range: [start] }: Deno.lint.ExportNamedDeclaration,
    ) {
      if (!declaration) return;
      const { id } = declaration.type === "VariableDeclaration"
        ? declaration.declarations[0]!
        : declaration;
      if (id?.type !== "Identifier") return;
      const above = sourceCode.getAllComments().findLast(({ range }) => range[0] < start);
      const documented = above !== undefined && text.startsWith("/**", above.range[0]) &&
        text.slice(above.range[1], start).trim() === "";
      found.push({ name: id.name, line: lineOf(text, start), documented });
    },
  }));
  // One documented overload documents them all.
  const names = new Set(found.filter((entry) => entry.documented).map((entry) => entry.name));
  return found.map((entry) => ({ ...entry, documented: names.has(entry.name) }));
}

/** Returns one message for each public symbol that lacks docs. */
export function checkPublicDocs(files: readonly RepositoryFile[]): string[] {
  const byPath = new Map(files.map((file) => [file.path, file.text]));
  const entryPoints = files.filter(({ path }) => /^[a-z]+\/mod\.ts$/.test(path));
  const faults = new Set<string>();
  for (const entryPoint of entryPoints) {
    for (const { path, names } of resolveReexports(entryPoint.path, byPath)) {
      for (const { name, line, documented } of exportedDeclarations(byPath.get(path) ?? "")) {
        const isPublic = names === "all" || names.has(name);
        if (isPublic && !documented) faults.add(`${path}:${line}: ${name} has no docs`);
      }
    }
  }
  return [...faults];
}
