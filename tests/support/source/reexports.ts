// Follows `export … from` from an entry point and returns each file's public names. Pure.

import { resolveRelative } from "./import_circles.ts";

export interface PublicNames {
  /** Path of the file that declares them. */
  readonly path: string;
  /** The public names, or `"all"` if every export of the file is public. */
  readonly names: ReadonlySet<string> | "all";
}

const REEXPORT = /export +(?:type +)?(\*|\{[^}]*\}) +from +"(\.[^"]+)"/g;

function namesIn(list: string): Set<string> {
  const names = list.replace(/[{}]/g, "").split(",").map((entry) =>
    entry.replace(/\/\/.*$/gm, "").trim().replace(/^type +/, "").split(/ +as +/)[0]!.trim()
  );
  return new Set(names.filter((name) => name !== ""));
}

/** Files and names that the entry point `entryPoint` exports; `files` maps paths to texts. */
export function resolveReexports(
  entryPoint: string,
  files: ReadonlyMap<string, string>,
): PublicNames[] {
  const found: PublicNames[] = [];
  const visit = (path: string, wanted: ReadonlySet<string> | "all", depth: number): void => {
    found.push({ path, names: wanted });
    if (depth > 8) return;
    for (const [, list, specifier] of (files.get(path) ?? "").matchAll(REEXPORT)) {
      const target = resolveRelative(path, specifier!);
      if (list === "*") visit(target, wanted, depth + 1);
      else {
        const names = namesIn(list!);
        visit(target, wanted === "all" ? names : names.intersection(wanted), depth + 1);
      }
    }
  };
  visit(entryPoint, "all", 0);
  return found;
}
