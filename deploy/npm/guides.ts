// The documentation in an npm package: a README, the changelog and the pages of `docs/`. Rule:
// every relative link leads to a file of the package; a link to any other file of the repository
// becomes plain text, and images are left out.

import { dirname, join } from "@std/path";
import { posix } from "node:path";

const IMAGE = /!\[[^\][]*\]\((?![a-z]+:)[^)\s]+\)\n*/g;
const RELATIVE_LINK = /\[([^\][]+)\]\((?![a-z]+:|#)([^)#\s]+)(#[^)\s]*)?\)/g;

/** The pages of the reference that no type declaration replaces. */
const SERVER_REFERENCE = ["commands", "configuration", "control-plane"]
  .map((name) => `reference/${name}`);

/** The pages on the servers, the CLI and other protocols, which the client package omits. */
export const SERVER_PAGES: readonly string[] = [
  "backup",
  "certificates",
  "cluster",
  "cluster-manual",
  "console",
  "deployment",
  "http",
  "kafka",
  "metrics",
  "mirrors",
  "operations",
  "performance",
  "production",
  "quotas",
  ...SERVER_REFERENCE,
  "sizing",
  "standalone",
].map((name) => `${name}.md`);

/** Writes `readme`, a path in the repository `root`, and the guides into the package `folder`. */
export async function writeGuides(
  root: string,
  readme: string,
  folder: string,
  leftOut: readonly string[] = [],
): Promise<void> {
  const shipped = new Map([[readme, "README.md"], ["CHANGELOG.md", "CHANGELOG.md"]]);
  const guides = await Array.fromAsync(Deno.readDir(join(root, "docs")), ({ name }) => name);
  for (const name of [...guides, ...SERVER_REFERENCE.map((name) => `${name}.md`)]) {
    if (name.endsWith(".md") && !leftOut.includes(name)) {
      shipped.set(`docs/${name}`, `docs/${name}`);
    }
  }
  for (const [source, target] of shipped) {
    const page = await Deno.readTextFile(join(root, source));
    await Deno.mkdir(dirname(join(folder, target)), { recursive: true });
    await Deno.writeTextFile(join(folder, target), unpadTables(relink(page, source, shipped)));
  }
}

/** Removes the padding that aligns the columns of tables. */
export function unpadTables(page: string): string {
  return page.replace(
    /^\|.*\|$/gm,
    (row) => row.replace(/ +\|/g, " |").replace(/-{4,}(?=:? \|)/g, "---"),
  );
}

/** Rewrites the links in page `source`; `shipped` maps repository paths to package paths. */
export function relink(page: string, source: string, shipped: ReadonlyMap<string, string>): string {
  const from = posix.dirname(shipped.get(source)!);
  const plain = page.replace(IMAGE, "");
  return plain.replace(RELATIVE_LINK, (_, text: string, path: string, anchor = "") => {
    const target = shipped.get(posix.join(posix.dirname(source), path));
    return target === undefined ? text : `[${text}](${posix.relative(from, target)}${anchor})`;
  });
}
