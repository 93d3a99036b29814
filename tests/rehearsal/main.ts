// `deno task rehearse`: runs ordinary programs on the working tree and on the last two releases,
// each with its own client and server, and prints one table. README.md explains it.

import { parseArgs } from "node:util";
import { cannotMount } from "../support/container.ts";
import { skippedWithoutRoot } from "../support/mounts.ts";
import { print } from "../support/print.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { type Build, prepareBuild } from "./build.ts";
import { type Condition, CONDITIONS } from "./conditions.ts";
import { KNOWN, QUICK, type Row, ROWS } from "./rows.ts";
import { count, setUp } from "./stage.ts";
import { type Measure, MEASURES, regressions, type Try } from "./verdict.ts";

const MAX_TRIES = 3;

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    full: { type: "boolean" },
    rest: { type: "boolean" },
    filter: { type: "string" },
    tested: { type: "string" },
    against: { type: "string", multiple: true },
  },
});

function isChosen({ name }: Row): boolean {
  if (flags.filter !== undefined) return new RegExp(flags.filter).test(name);
  const isQuick = QUICK.some((pattern) => pattern.test(name));
  return flags.full || (flags.rest ? !isQuick : isQuick);
}

function canRun({ version }: Build, { since = "" }: Row): boolean {
  return version.localeCompare(since, "en", { numeric: true }) >= 0;
}

function printLine(name: string, cells: readonly string[], verdict = ""): void {
  print(`${name.padEnd(52)}${cells.map((cell) => ` ${cell.padStart(14)}`).join("")}  ${verdict}`);
}

/** Like `Promise.all`, but nothing is still being started or used when it rejects. */
async function all<Result>(work: readonly (Result | Promise<Result>)[]): Promise<Result[]> {
  await Promise.allSettled(work);
  return await Promise.all(work);
}

/** Prints a row, and resolves to whether it passes. */
async function judge({ name }: Row, attempt: () => Promise<Try>): Promise<boolean> {
  const isKnown = KNOWN.some((pattern) => pattern.test(name));
  const tries: Try[] = [];
  do tries.push(await attempt()); while (
    !isKnown && tries.length < MAX_TRIES && regressions(tries).length > 0
  );
  const last = tries.at(-1)!;
  const worse = regressions(tries).map((measure) => MEASURES[measure].title).join(", ");
  const cells = (Object.keys(MEASURES) as Measure[])
    .map((measure) => last.map((counts) => counts[measure]?.toFixed() ?? "-").join("/"));
  const passed = tries.length === 1 ? "ok" : `ok at try ${tries.length}`;
  printLine(name, cells, worse === "" ? passed : `${isKnown ? "known" : "WORSE"}: ${worse}`);
  if (last[0]?.error) print(`    ${last[0].error.replaceAll("\n", " ").slice(0, 160)}`);
  return worse === "" || isKnown;
}

async function rehearse(builds: readonly Build[], condition: Condition, rows: readonly Row[]) {
  await using stack = new AsyncDisposableStack();
  const oldest = builds.at(-1)!;
  const programs = rows.map(({ program }) => program);
  const history = { build: oldest, programs };
  const stages = await all(builds.map((build) => setUp(stack, build, condition, history)));
  const results: boolean[] = [];
  for (const row of rows) {
    const attempt = () =>
      all(
        stages.map((parts) => canRun(parts.build, row) ? count(parts, condition, row.program) : {}),
      );
    results.push(await judge(row, attempt));
  }
  return results;
}

const list = new URL("../compatibility/released/releases.txt", import.meta.url);
const releases = (await Deno.readTextFile(list)).trim().split("\n").slice(-2).reverse();
await using folder = await temporaryFolder("felix-rehearsal-");
const commits = [flags.tested, ...flags.against ?? releases];
const builds = await all(commits.map((commit) => prepareBuild(commit, folder.path)));

const versions = builds.map(({ version }) => version).join("/");
printLine(`Each cell is ${versions}`, Object.values(MEASURES).map(({ title }) => title));
const results: boolean[] = [];
for (const [name, condition] of Object.entries(CONDITIONS)) {
  const rows = ROWS.filter((row) => row.condition === name && isChosen(row))
    // An upgraded server is not finalized, so it has only the features of the oldest build.
    .filter((row) => !condition.isUpgrade || canRun(builds.at(-1)!, row));
  if (rows.length === 0) continue;
  if (condition.isUpgrade && skippedWithoutRoot(cannotMount, name)) continue;
  results.push(...await rehearse(builds, condition, rows));
}
const failed = results.filter((hasPassed) => !hasPassed).length;
const isOk = failed === 0 && results.length > 0;
print(`\n${isOk ? "ok" : "FAILED"} | ${results.length - failed} passed | ${failed} failed`);
Deno.exitCode = isOk ? 0 : 1;
