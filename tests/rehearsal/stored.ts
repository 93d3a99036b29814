// The stored counts of the releases, as a table with the cells of the printed one. Rule: they are
// used only while everything that has produced them is unchanged.

import { createHash } from "node:crypto";
import { run } from "../support/install.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { type Counts, MEASURE_NAMES } from "./verdict.ts";

/** The counts of each release, by the name of the row. */
export type CountsByRow = Map<string, readonly Counts[]>;

/** The files that decide what a row does, and how it is counted. */
const INPUTS = [
  "tests/rehearsal/application/*.ts",
  "tests/rehearsal/{build,conditions,server,stage}.ts",
  "tests/support/{container,delay_relay}.ts",
];

/** A hash of `names`, which are those of the releases, rows and runtimes, and of the `INPUTS`. */
export async function fingerprintOf(
  names: readonly string[],
  root: string = REPOSITORY_ROOT.pathname,
): Promise<string> {
  const sources = await run(root, `LC_ALL=C; cat ${INPUTS.join(" ")}`);
  const inputs = [names, MEASURE_NAMES, sources];
  return createHash("sha256").update(JSON.stringify(inputs)).digest("hex").slice(0, 16);
}

/** One cell for each measure, with the count of each build. */
export function cellsOf(builds: readonly Counts[]): string[] {
  return MEASURE_NAMES
    .map((measure) => builds.map((counts) => counts[measure]?.toFixed() ?? "-").join("/"));
}

export function formatCounts(
  counts: CountsByRow,
  versions: readonly string[],
  fingerprint: string,
): string {
  const head = [
    [`# Written by \`deno task test rehearsal --record\`. Fingerprint: ${fingerprint}`],
    [`# Each cell is ${versions.join("/")}`, ...MEASURE_NAMES],
  ];
  const rows = [...counts].map(([name, releases]) => [name, ...cellsOf(releases)]);
  return [...head, ...rows].map((cells) => `${cells.join("\t")}\n`).join("");
}

/** The counts in `text`; none if they have another fingerprint. */
export function parseCounts(text: string, fingerprint: string): CountsByRow {
  const [title = "", , ...lines] = text.trimEnd().split("\n");
  if (!title.endsWith(` ${fingerprint}`)) return new Map();
  return new Map(lines.map((line) => {
    const [name = "", ...cells] = line.split("\t");
    const releases: Record<string, number>[] = [];
    for (const [column, measure] of MEASURE_NAMES.entries()) {
      for (const [at, count] of cells[column]!.split("/").entries()) {
        const counts = releases[at] ??= {};
        if (count !== "-") counts[measure] = Number(count);
      }
    }
    return [name, releases];
  }));
}
