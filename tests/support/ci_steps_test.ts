// Every test file and suite belongs to a step of `.ci/run`, and the script reports a step that
// fails or that skips its tests.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { succeed } from "../deploy/program.ts";
import { CRASH_TESTS, MODELS } from "../simulation/subjects.ts";
import { REPOSITORY_ROOT, type RepositoryFile, repositoryFiles } from "./repository.ts";
import { select } from "./selection.ts";
import { resolveRelative } from "./source/import_circles.ts";
import { suiteOf, SUITES } from "./suites.ts";
import { runsOf } from "./tiers.ts";

const ROOT = fileURLToPath(REPOSITORY_ROOT);
const TASKS: Readonly<Record<string, string | { command: string }>> = config.tasks;
const FILES = await repositoryFiles();
const STEPS = (await succeed(`${ROOT}.ci/run`, ["--list"])).trim().split("\n").map((row) => {
  const [name = "", run = "", track = "", tools = "", ...command] = row.split("\t");
  const [task = "", ...args] = command.slice(command.indexOf("task") + 1);
  return { name, run, track, tools: tools === "-" ? [] : tools.split(","), task, args };
});
type Step = typeof STEPS[number];

const textOf = (path: string) => FILES.find((file) => file.path === path)!.text;

const isPath = (word: string) => /^\w+\//.test(word);

/** The files that a step starts, and runs whole. */
function entriesOf({ task, args }: Step, files: readonly RepositoryFile[]): readonly string[] {
  if (args.includes("--filter")) return [];
  if (args.includes("--crashes")) return select(CRASH_TESTS, files).files;
  const suite = task === "test" ? suiteOf(args) : undefined;
  if (suite !== undefined) return select(suite.args.filter(isPath), files).files;
  if (task === "sim" && MODELS.has(args[0] ?? "")) return [MODELS.get(args[0]!)!];
  if (task === "test") {
    const selection = select(args, files);
    return selection.files.filter((path) =>
      runsOf(path).some(({ tier }) => selection.tiers.includes(tier))
    );
  }
  const definition = TASKS[task];
  const command = typeof definition === "object" ? definition.command : definition;
  const words = command?.match(/deno (?:test|run) [^&]*/g)?.join(" ").split(" ") ?? [];
  const paths = words.filter(isPath);
  return paths.length === 0 ? [] : select(paths, files).files;
}

const isCode = ({ path }: RepositoryFile) => /\.(?:tsx?|m?js)$/.test(path);

/** The files that the steps start, import, or copy from `ROOT`. */
function reachedBy(steps: readonly Step[], files: readonly RepositoryFile[]): Set<string> {
  const texts = new Map(files.filter(isCode).map(({ path, text }) => [path, text]));
  const reached = new Set(steps.flatMap((step) => entriesOf(step, files)));
  for (const path of reached) {
    const uses = texts.get(path)?.matchAll(/from "(\.[^"]+)"|\{ROOT\}([\w/.]+)/g) ?? [];
    for (const [, imported, copied] of uses) {
      reached.add(copied ?? resolveRelative(path, imported!));
    }
  }
  return reached;
}

/** The files with tests that no step reaches. */
function withoutStep(steps: readonly Step[], files: readonly RepositoryFile[]): string[] {
  const code = files.filter(isCode);
  const reached = reachedBy(steps, files);
  const hasTests = ({ path, text }: RepositoryFile) =>
    /[_.](?:test|check)\.\w+$/.test(path) || text.includes("Deno.test(");
  return code.filter(hasTests).map(({ path }) => path).filter((path) => !reached.has(path));
}

Deno.test("every test file belongs to a step, and none only to a nightly one", () => {
  assertEquals(withoutStep(STEPS.filter(({ run }) => run !== "nightly"), FILES), []);
});

Deno.test("a new suite without a step is found, and so are the files of a removed step", () => {
  const added = [
    { path: "deploy/npm/new_check.ts", text: "" },
    { path: "wire/new.test.ts", text: "" },
    { path: "tests/new/main.ts", text: 'Deno.test("a", () => {});' },
  ];
  assertEquals(withoutStep(STEPS, [...FILES, ...added]), added.map(({ path }) => path));
  for (const removed of ["check", "quick", "slow", "clusters", "interop", "installed"]) {
    assert(withoutStep(STEPS.filter(({ name }) => name !== removed), FILES).length > 0, removed);
  }
});

Deno.test("every suite and every model belongs to a step", () => {
  const commands = [
    ...Object.keys(SUITES).map((name) => `test ${name}`),
    ...MODELS.keys().map((name) => `sim ${name}`),
  ];
  const run = STEPS.map(({ task, args }) => `${task} ${args[0]}`);
  // The tests of `tests/cluster/` run the campaigns that `history` repeats with other seeds.
  assertEquals(commands.filter((command) => !run.includes(command)), ["test history"]);
});

Deno.test("every step names a task, and no suite has the name of a path", () => {
  const names = new Set(FILES.map(({ path }) => path.split("/")[0]));
  assertEquals(Object.keys(SUITES).filter((name) => names.has(name)), []);
  const tasks = [...textOf(".ci/steps.sh").matchAll(/deno task (\S+)/g)].map(([, name]) => name!);
  assertEquals(tasks.filter((name) => !(name in TASKS)), []);
});

Deno.test("a suite and a model get the arguments after their names", async () => {
  const task = (...args: string[]) => succeed(Deno.execPath(), ["task", "-q", ...args]);
  assertMatch(await task("test", "plain", "--filter", "vector"), /^ok \| .* filtered out/m);
  assertMatch(await task("sim", "mirror", "--seeds", "2"), /^2 seeds passed/m);
});

Deno.test("every step has its own name, and a known run, track and tools", () => {
  assertEquals(new Set(STEPS.map(({ name }) => name)).size, STEPS.length);
  for (const { run, track, tools } of STEPS) {
    assertMatch(
      `${run} ${track}`,
      /^(?:gate|full|nightly|named) (?:first|check|main|clusters|quiet|idle)$/,
    );
    assertEquals(tools.filter((tool) => !textOf(".ci/tools.sh").includes(`fetch_${tool}()`)), []);
  }
});

Deno.test("tests/README.md lists existing steps for every package", () => {
  const section = textOf("tests/README.md").split("## Which steps")[1]!.split("\n## ")[0]!;
  const lastColumn = section.match(/[^|\n]+\|$/gm)!.join();
  const named = [...lastColumn.matchAll(/`([^`]+)`/g)].map(([, name]) => name);
  assertEquals(named.filter((name) => !STEPS.some((step) => step.name === name)), []);
  assertEquals(config.workspace.filter((path) => !section.includes(`\`${path.slice(2)}/\``)), []);
});

/** Enters a temporary project that has the script, and no steps yet. */
const PROJECT = `
    cd "$(mktemp -d)" && trap 'rm -r "$PWD"' EXIT
    mkdir .ci && cp "$0/.ci/run" .ci
    echo 'provide_deno() { :; }; provide() { false; }' >.ci/tools.sh
    echo '{}' >deno.json
    unset TEST_SEED`;

Deno.test("the script runs the chosen steps, and counts each kind of failure", async () => {
  const script = `${PROJECT}
    echo 'step tests gate main - echo "ok | 3 passed (2 steps) | 0 failed"
      step seeds gate idle - true
      step broken full clusters - false
      step next full clusters - true
      step search nightly idle - false
      step skips named main - echo Skipped for lack of permissions.
      step empty named main - echo "ok | 0 passed | 0 failed"
      step mounts named main - echo Skipped without root: mounts
      step tool named main missing true' >.ci/steps.sh
    .ci/run "$@"; echo "exit $?"`;
  const cases: [string[], RegExp][] = [
    [[], /-- seeds: .*\n-- total: \d+ s; CPU .*\n\n4 passed, 0 failed\nexit 0/],
    [["--full"], /failed: broken\n\n5 passed, 1 failed\nexit 1/],
    [["search"], /failed: search\n\n0 passed, 1 failed\nexit 1/],
    [["skips", "empty"], /failed: skips empty\n\n0 passed, 2 failed\nexit 1/],
    [["mounts"], /partly skipped, for lack of root: mounts\n\n1 passed, 0 failed\nexit 0/],
    [["tool"], /failed: install-missing\n\n1 passed, 1 failed\nexit 1/],
    [["tests", "test"], /^exit 2\nNo step is named test\./],
  ];
  for (const [args, expected] of cases) {
    assertMatch(await succeed("bash", ["-c", script, ROOT, ...args]), expected);
  }
});

Deno.test("a failure in the first track ends the run before any tool is installed", async () => {
  const script = `${PROJECT}
    echo 'step format gate first - false
      step lint gate first - true
      step tests gate main missing true' >.ci/steps.sh
    .ci/run; echo "exit $?"`;
  const output = await succeed("bash", ["-c", script, ROOT]);
  assertMatch(output, /failed: format\n\n1 passed, 1 failed\nexit 1/);
  assert(!output.includes("== tests"), output);
});

Deno.test("the gate has a fixed seed, and other runs one from the commit's code", async () => {
  const script = `${PROJECT}
    echo 'step a gate main - printenv TEST_SEED
      step b full main - printenv TEST_SEED' >.ci/steps.sh
    commit() { git add . && git -c user.name=a -c user.email=a@example.com commit -qm a; }
    run() { .ci/run "$@" | grep -xE '[0-9]+' | xargs; }
    git init -q && commit
    run && run a b && run --resume --full
    touch guide.md && commit && run --full
    touch code.ts && commit && run b
    TEST_SEED=7 run --full`;
  const lines = (await succeed("bash", ["-c", script, ROOT])).trim().split("\n");
  const [, seed] = lines[1]!.split(" ");
  const nextSeed = lines[4];
  // A step that has passed only with the gate's seed is not skipped.
  assertEquals(lines, ["1", `1 ${seed}`, seed, `${seed} ${seed}`, nextSeed, "7 7"]);
  assertEquals(new Set(["1", seed, nextSeed]).size, 3);
});

Deno.test("only a step that asks for bundles gets them, and only those of its run", async () => {
  const script = `${PROJECT}
    echo 'provide() { :; }' >>.ci/tools.sh
    echo 'step bundled gate main python,bundles printenv TEST_BUNDLES
      step source gate main python printenv TEST_BUNDLES' >.ci/steps.sh
    TEST_BUNDLES=stale .ci/run`;
  const output = await succeed("bash", ["-c", script, ROOT]);
  assertMatch(output, /== bundled\n\/.*\/bundles\n[^]*== source\n\n/);
});

Deno.test("only --resume skips steps, and only those that passed on the same files", async () => {
  const script = `${PROJECT}
    echo 'step good gate main - echo "ok | 3 passed | 0 failed"
      step flaky gate main - test -e .git/mended
      step tool named main missing true' >.ci/steps.sh
    commit() { git add . && git -c user.name=a -c user.email=a@example.com commit -qm a; }
    run() { .ci/run "$@" | grep -oP '^== \\K(good|flaky|tool)$|^\\d+ passed' | xargs; }
    git init -q && commit
    run
    touch .git/mended && run --resume
    TEST_SEED=1 run --resume --full
    rm .git/mended && run
    run --resume
    touch changed && run --resume
    commit && run --resume
    run tool && run --resume tool`;
  assertEquals((await succeed("bash", ["-c", script, ROOT])).trim().split("\n"), [
    "good flaky 3 passed",
    "flaky 4 passed",
    "4 passed",
    "good flaky 3 passed",
    "flaky 3 passed",
    "good flaky 3 passed",
    "good flaky 3 passed",
    "tool 1 passed",
    "tool 1 passed",
  ]);
});

Deno.test("after a change to Markdown, --resume repeats the steps that may read it", async () => {
  const script = `${PROJECT}
    echo 'step guides gate main - true
      step seeds gate idle - true' >.ci/steps.sh
    commit() { git add . && git -c user.name=a -c user.email=a@example.com commit -qm a; }
    run() { .ci/run --resume | grep -oP '^== \\K(guides|seeds)$' | xargs; }
    git init -q && commit && run
    touch guide.md && commit && run
    touch code.ts && commit && run`;
  assertEquals((await succeed("bash", ["-c", script, ROOT])).trim().split("\n"), [
    "guides seeds",
    "guides",
    "guides seeds",
  ]);
});

Deno.test("the steps of the idle track name no Markdown file", () => {
  const steps = STEPS.filter(({ track }) => track === "idle");
  const readers = FILES.filter(isCode).filter(({ text }) =>
    /^[^/*\n]*(?:\/[^/*\n]+)*\.md["`]/m.test(text)
  );
  const reached = reachedBy(steps, FILES);
  assertEquals(readers.map(({ path }) => path).filter((path) => reached.has(path)), []);
});

Deno.test("a tool that is too old counts as missing", async () => {
  const script = `scratch=$(mktemp -d) && trap 'rm -r "$scratch"' EXIT
    source "$0/.ci/tools.sh" && mkdir -p "$scratch/usr/bin"
    for version in 2.9.10 2.11.0 2.15.3; do
      echo "echo nats-server: v$version" >"$scratch/usr/bin/nats-server"
      chmod +x "$scratch/usr/bin/nats-server"
      locate_tool nats-server >/dev/null && echo found || echo missing
    done`;
  assertEquals(await succeed("bash", ["-c", script, ROOT]), "missing\nfound\nfound\n");
});

Deno.test("the quiet track waits for the busy tracks, but not for the idle one", async () => {
  const script = `${PROJECT}
    echo 'step a gate main - sh -c "sleep 0.2; touch a"
      step b gate clusters - sh -c "sleep 0.4; touch b"
      step c gate quiet - sh -c "rm a b && touch c"
      step d gate idle - timeout 60 sh -c "until test -e c; do sleep 0.1; done"' >.ci/steps.sh
    .ci/run`;
  assertMatch(await succeed("bash", ["-c", script, ROOT]), /^4 passed, 0 failed$/m);
});
