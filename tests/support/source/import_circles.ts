// Finds import cycles, including type-only imports. Checks relative imports only, since the package
// rules already exclude cycles between packages.

/** Resolves `specifier` relative to the file `from`. */
export function resolveRelative(from: string, specifier: string): string {
  const parts = from.split("/").slice(0, -1);
  for (const part of specifier.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return parts.join("/");
}

/** One message per import cycle; `imports` maps each path to the paths it imports. */
export function importCircles(imports: ReadonlyMap<string, readonly string[]>): string[] {
  return groupsOf(imports).map((group) => `import cycle: ${group.join(", ")}`);
}

/** Strongly connected components of two or more nodes (Tarjan's algorithm). */
function groupsOf(edges: ReadonlyMap<string, readonly string[]>): string[][] {
  const order = new Map<string, number>();
  const lowest = new Map<string, number>();
  const open: string[] = [];
  const groups: string[][] = [];
  const visit = (node: string): void => {
    const number = order.size;
    order.set(node, number);
    lowest.set(node, number);
    open.push(node);
    for (const next of edges.get(node) ?? []) {
      if (!edges.has(next)) continue;
      if (!order.has(next)) visit(next);
      if (open.includes(next)) lowest.set(node, Math.min(lowest.get(node)!, lowest.get(next)!));
    }
    if (lowest.get(node) !== number) return;
    const group = open.splice(open.indexOf(node)).sort();
    if (group.length > 1) groups.push(group);
  };
  for (const node of edges.keys()) if (!order.has(node)) visit(node);
  return groups;
}
