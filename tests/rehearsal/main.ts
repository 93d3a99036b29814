// `deno task test rehearsal`: runs ordinary programs on the working tree and on the last release,
// each with its own client and server, and prints one table. README.md explains it.

import { relative } from "@std/path";
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { lastRelease } from "../compatibility/checkout.ts";
import { cannotMount } from "../support/container.ts";
import { run } from "../support/install.ts";
import { skippedWithoutRoot } from "../support/mounts.ts";
import { print } from "../support/print.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { type Build, prepareBuild } from "./build.ts";
import { type Condition, CONDITIONS, type Parts } from "./conditions.ts";
import { KNOWN, QUICK, type Row, ROWS } from "./rows.ts";
import { count, setUp } from "./stage.ts";
import { cellsOf, type CountsByRow, fingerprintOf, formatCounts, parseCounts } from "./stored.ts";
import { type Counts, MEASURES, regressions, type Try, withStoredPeaks } from "./verdict.ts";

const MAX_TRIES = 3;

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    full: { type: "boolean" },
    rest: { type: "boolean" },
    record: { type: "boolean" },
    filter: { type: "string" },
    tested: { type: "string" },
    against: { type: "string", multiple: true },
  },
});

/** A count depends on the rows before it, so only the two runs of CI have stored counts. */
function countsFile(): URL | null {
  if (flags.full || flags.filter !== undefined || flags.against !== undefined) return null;
  return new URL(`counts/${flags.rest ? "rest" : "gate"}.tsv`, import.meta.url);
}

function readCounts(file: URL, fingerprint: string): CountsByRow {
  const counts = parseCounts(existsSync(file) ? Deno.readTextFileSync(file) : "", fingerprint);
  print(
    counts.size > 0
      ? `The releases' counts are those in ${relative(".", file.pathname)}.`
      : "No counts are stored for these releases, programs and runtimes, so the releases are " +
        `measured. To store them: deno task test rehearsal ${flags.rest ? "--rest " : ""}--record`,
  );
  return counts;
}

function isChosen({ name }: Row): boolean {
  if (flags.filter !== undefined) return new RegExp(flags.filter).test(name);
  const isQuick = QUICK.some((pattern) => pattern.test(name));
  return flags.full || (flags.rest ? !isQuick : isQuick);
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
async function judge({ name }: Row, attempt: (isFirst: boolean) => Promise<Try>): Promise<boolean> {
  const isKnown = KNOWN.some((pattern) => pattern.test(name));
  const tries: Try[] = [];
  do tries.push(await attempt(tries.length === 0)); while (
    !isKnown && tries.length < MAX_TRIES && regressions(tries).length > 0
  );
  const last = tries.at(-1)!;
  const worse = regressions(tries).map((measure) => MEASURES[measure].title).join(", ");
  const passed = tries.length === 1 ? "ok" : `ok at try ${tries.length}`;
  printLine(
    name,
    cellsOf(last),
    worse === "" ? passed : `${isKnown ? "known" : "WORSE"}: ${worse}`,
  );
  if (last[0]?.error) print(`    ${last[0].error.replaceAll("\n", " ").slice(0, 160)}`);
  return worse === "" || isKnown;
}

async function rehearse(builds: readonly Build[], condition: Condition, rows: readonly Row[]) {
  await using stack = new AsyncDisposableStack();
  const oldest = builds.at(-1)!;
  const programs = rows.map(({ program }) => program);
  const history = { build: oldest, programs };
  // A build is started when it is first needed.
  const stages: Promise<Parts>[] = [];
  const measure = async (chosen: readonly Build[], row: Row): Promise<Counts[]> => {
    const started = await all(
      chosen.map((build, at) => stages[at] ??= setUp(stack, build, condition, history)),
    );
    return await all(started.map((parts) => count(parts, condition, row.program)));
  };
  const attempt = async (row: Row, isFirst: boolean): Promise<Try> => {
    const earlier = stored.get(row.name);
    if (earlier !== undefined) {
      if (isFirst) return [...await measure(builds.slice(0, 1), row), ...earlier];
      print(`${row.name} looks worse, so the releases are measured again.`);
    }
    const [tested = {}, ...releases] = await measure(builds, row);
    measured.set(row.name, releases);
    return [tested, ...releases.map((counts, at) => withStoredPeaks(counts, earlier?.[at]))];
  };
  const results: boolean[] = [];
  for (const row of rows) results.push(await judge(row, (isFirst) => attempt(row, isFirst)));
  return results;
}

const file = countsFile();
if (flags.record && file === null) {
  print("--record cannot be combined with --full, --filter or --against.");
  Deno.exit(2);
}
const releases = [lastRelease()];
await using folder = await temporaryFolder("felix-rehearsal-");
const commits = [flags.tested, ...flags.against ?? releases];
const builds = await all(commits.map((commit) => prepareBuild(commit, folder.path)));

const chosenRows = ROWS.filter(isChosen);
const nodeMajor = await run(folder.path, "node --version | cut -d . -f 1");
const names = [...releases, ...chosenRows.map(({ name }) => name), Deno.version.deno, nodeMajor];
const fingerprint = await fingerprintOf(names);
const stored: CountsByRow = file && !flags.record ? readCounts(file, fingerprint) : new Map();
const measured: CountsByRow = new Map();

const versions = builds.map(({ version }) => version).join("/");
printLine(`Each cell is ${versions}`, Object.values(MEASURES).map(({ title }) => title));
const results: boolean[] = [];
for (const [name, condition] of Object.entries(CONDITIONS)) {
  const rows = chosenRows.filter((row) => row.condition === name);
  if (rows.length === 0) continue;
  if (condition.isUpgrade && skippedWithoutRoot(cannotMount, name)) continue;
  results.push(...await rehearse(builds, condition, rows));
}
if (flags.record && file !== null) {
  const released = builds.slice(1).map(({ version }) => version);
  await Deno.writeTextFile(file, formatCounts(measured, released, fingerprint));
}
const failed = results.filter((hasPassed) => !hasPassed).length;
const isOk = failed === 0 && results.length > 0;
print(`\n${isOk ? "ok" : "FAILED"} | ${results.length - failed} passed | ${failed} failed`);
Deno.exitCode = isOk ? 0 : 1;
