// Tracks which scenarios (spec/semantics.md §12, spec/cluster-tests.md §5) are tested. A scenario
// counts as tested if a test name contains its id, alone or in a range such as `CA1-CA3` or `ID1 to
// ID6`. Every other scenario must be listed as not built, with a reason.

import type { RepositoryFile } from "./repository.ts";
import { stringLiterals } from "./source/source_text.ts";

/**
 * Number of scenarios by id prefix: `ST` streams, `ID` producers and commits, `CA` caches and
 * counters, `QU` queues. The other prefixes are cluster scenarios.
 */
const SCENARIO_COUNTS: Readonly<Record<string, number>> = {
  ST: 36,
  ID: 14,
  CA: 32,
  QU: 69,
  FO: 16,
  FE: 10,
  SH: 8,
  ME: 6,
  MO: 13,
  SD: 5,
  RO: 12,
  IP: 3,
  CD: 6,
  CP: 1,
  PT: 6,
  EQ: 5,
};

/** The id of every scenario, such as `ST1`. */
export function allScenarios(): string[] {
  return Object.entries(SCENARIO_COUNTS).flatMap(([kind, count]) =>
    Array.from({ length: count }, (_, at) => `${kind}${at + 1}`)
  );
}

export function scenariosIn(name: string): string[] {
  const pattern = /\b([A-Z]{2})(\d+)(?:(?:-| to )\1(\d+))?\b/g;
  const found = [...name.matchAll(pattern)].filter(([, kind]) => kind! in SCENARIO_COUNTS);
  return found.flatMap(([, kind, first, last = first]) =>
    Array.from(
      { length: Number(last) - Number(first) + 1 },
      (_, at) => `${kind}${Number(first) + at}`,
    )
  );
}

/** Scenarios in the names of the tests of `files`. */
export function testedScenarios(files: readonly RepositoryFile[]): Set<string> {
  const tests = files.filter(({ path }) => path.endsWith("_test.ts"));
  return new Set(tests.flatMap(stringLiterals).flatMap(scenariosIn));
}

/**
 * One message per problem in the scenario register. `notBuilt` gives the reason for each unbuilt
 * scenario, or part of one, as `ST18 page read`.
 */
export function checkScenarios(
  tested: ReadonlySet<string>,
  notBuilt: Readonly<Record<string, string>>,
): string[] {
  const all = new Set(allScenarios());
  const listed = Object.keys(notBuilt);
  return [
    ...[...all].filter((id) => !tested.has(id) && !(id in notBuilt)).map((id) =>
      `${id}: neither tested by number nor listed as not built`
    ),
    ...listed.filter((id) => tested.has(id)).map((id) => `${id}: tested and listed as not built`),
    ...listed.filter((key) => !all.has(key.split(" ", 1)[0]!)).map((id) =>
      `${id}: no such scenario`
    ),
    ...listed.filter((id) => notBuilt[id]!.trim() === "").map((id) => `${id}: without a reason`),
  ];
}
