// `deno task test releases`: runs the conformance and interop tests, examples and generated
// handlers of the last release, taken from git, against today's servers, with that release's client
// and with today's, and type-checks them. Rule: exactly the tests in `differences.ts` fail.

import { assert, assertEquals } from "@std/assert";
import { readdirSync } from "node:fs";
import { run } from "../../support/install.ts";
import { print } from "../../support/print.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { lastRelease } from "../checkout.ts";
import { DIFFERENCES, REMOVED_NAMES, RENAMES } from "./differences.ts";
import { installClient, unpack } from "./released_client.ts";
import { isRepeat } from "./repeats.ts";
import { runMostlyInMemory, runWithPermissions, turnOffSanitizers } from "./suite_run.ts";

const ROOT = REPOSITORY_ROOT.pathname;
const HANDLERS = "tests/simulation/cluster/scenarios/programs_test.ts";
/** What is taken from the release. Its conformance tests run the examples of its guides. */
const TAKEN = [
  ...["tests/conformance", "tests/support", "tests/vectors", "tests/simulation/cluster/programs"],
  ...[HANDLERS, "tests/interop", "examples", "docs", "README.md", "client/README.md"],
];
/** These start today's servers or fit today's runtime, so they are not taken from the release. */
const KEPT = [
  "tests/support/assert.ts",
  ...["server_process", "memory_broker", "embedded"].map((name) => `tests/support/${name}.ts`),
  "tests/conformance/skipped_offsets_io_test.ts",
];
/** The examples that need only a broker. */
const EXAMPLES = "examples/quickstart_*.ts examples/jobs.mjs";
/** The interop tests that use our client. The others need to run with only one of the clients. */
const ADAPTERS = ["tests/interop/bullmq", "tests/interop/socket_io"];

/** Fills `tree` with today's files, and a release's programs in place of today's. */
async function assemble(tree: string, release: string, hasOwnClient: boolean): Promise<void> {
  await run(
    ROOT,
    `git ls-files -z --cached --others --exclude-standard -- . ':!tests/conformance' \\
       ':!tests/interop' ':!examples' ':!.peers' |
       tar -c --null --ignore-failed-read -T - | tar -x -C '${tree}'
     mkdir -p .peers
     ln -s "$PWD/.peers" '${tree}/.peers'`,
  );
  await unpack(release, hasOwnClient ? [...TAKEN, "'testing*'"] : TAKEN, tree);
  for (const file of KEPT) await Deno.copyFile(ROOT + file, `${tree}/${file}`);
  await takeFastCheck(release, tree);
  // These tests fill a stalled shard, and would wait for ever without their upgrade step.
  const shedding = 'besideSlowReader({ FELIX_PUB_INGRESS_WAIT: "false" },';
  await run(tree, `sed -i 's/besideSlowReader({},/${shedding}/' tests/conformance/slow_sub*.ts`);
  await applyRenames(tree);
  if (!hasOwnClient) {
    // The release's fixtures import the command from where it was then.
    await run(tree, `sed -i 's#/client/cli/#/cli/#' tests/support/*.ts`);
    return await dropTestsOfRemovedNames(tree);
  }
  await turnOffSanitizers(tree);
  // This test edits a copy of the adapter, which must be of the same release as the client.
  const mutants = "tests/interop/bullmq/generated_test.ts";
  await run(tree, `sed -i 's#"client/adapters/#"release/client/adapters/#' ${mutants}`);
  const users = ["tests", "examples", "testing", "testing.ts"].map((path) => `${tree}/${path}`);
  await installClient(release, `${tree}/release`, users);
}

/**
 * The release's client may retry a step that has lost a race after its handler has returned.
 * Timing alone decides whether a generated handler meets that, which would hide a server's fault.
 */
async function mendLateRetry(tree: string): Promise<void> {
  const path = `${tree}/release/client/jobs/steps/run_step.ts`;
  const halt = '|| (caller() === "returned" && number > 1)';
  const text = await Deno.readTextFile(path);
  await Deno.writeTextFile(path, text.replace(/(?<=if \(caller\(\) === "gone")(?=\))/, halt));
}

async function applyRenames(tree: string): Promise<void> {
  const files = readdirSync(`${tree}/tests`, { recursive: true })
    .map((file) => `${tree}/tests/${file}`).filter((path) => path.endsWith(".ts"));
  for (const path of files) {
    const text = await Deno.readTextFile(path);
    await Deno.writeTextFile(path, RENAMES.reduce((each, step) => each.replace(...step), text));
  }
}

/** Empties the files instead of deleting them, because `suite.ts` imports them. */
async function dropTestsOfRemovedNames(tree: string): Promise<void> {
  const folder = `${tree}/tests/conformance`;
  for (const file of readdirSync(folder).filter((file) => file.endsWith("_test.ts"))) {
    const text = await Deno.readTextFile(`${folder}/${file}`);
    if (!REMOVED_NAMES.some((name) => text.includes(name))) continue;
    await Deno.writeTextFile(`${folder}/${file}`, "");
  }
}

/** Gives `tree` the version of fast-check that the release's tests were written for. */
async function takeFastCheck(release: string, tree: string): Promise<void> {
  const specifier = /npm:fast-check@[\d.]+/;
  const [released] = specifier.exec(await run(ROOT, `git show '${release}:deno.json'`))!;
  const manifest = await Deno.readTextFile(`${tree}/deno.json`);
  await Deno.writeTextFile(`${tree}/deno.json`, manifest.replace(specifier, released));
  await run(tree, `'${Deno.execPath()}' install --quiet --frozen=false`);
}

/** The test files at or below `paths`, without those that only repeat one of today's. */
function filesToRun(tree: string, paths: readonly string[]): string[] {
  const all = readdirSync(`${tree}/tests`, { recursive: true }).map((file) => `tests/${file}`)
    .filter((file) => file.endsWith("_test.ts") && paths.some((path) => file.startsWith(path)));
  assert(all.length > 0, `the release has no tests in ${paths}`);
  const files = all.filter((file) => !isRepeat(file, tree, ROOT)).sort();
  print(`${files.length} of ${all.length} files run; the others are the same as today's`);
  return files;
}

async function runExamples(tree: string): Promise<void> {
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const deno = `FELIX_DEV_FILE='${broker.state}/dev.json' '${Deno.execPath()}'`;
  await run(tree, `for example in ${EXAMPLES}; do ${deno} run -A "$example"; done`);
}

async function checkTypes(tree: string): Promise<void> {
  await run(tree, `'${Deno.execPath()}' check tests/conformance tests/interop examples`);
}

const release = lastRelease();

for (const hasOwnClient of [true, false]) {
  const test = (part: string, body: (tree: string) => Promise<void>): void => {
    const client = hasOwnClient ? "its own" : "today's";
    Deno.test(`${part} of ${release} with ${client} client`, async () => {
      await using folder = await temporaryFolder();
      await assemble(folder.path, release, hasOwnClient);
      await body(folder.path);
    });
  };
  const testSuite = (suite: string, paths: readonly string[]): void =>
    test(suite, async (tree) => {
      if (hasOwnClient && paths.includes(HANDLERS)) await mendLateRetry(tree);
      const runFiles = hasOwnClient ? runWithPermissions : runMostlyInMemory;
      const { failures, errors } = await runFiles(tree, filesToRun(tree, paths));
      const names = failures.map((line) => line.replace(/ => \S+$/, ""));
      const expected = DIFFERENCES
        .filter((each) => (each.suite ?? "conformance") === suite)
        .filter((each) => !(each.isInClient && hasOwnClient))
        .map((each) => each.test);
      const failed = names.map((name) => expected.find((end) => name.endsWith(end)) ?? name);
      // A whole run takes half an hour, and Deno shows errors only at its end.
      const surprises = new Set(failed).symmetricDifference(new Set(expected));
      for (const name of surprises) {
        print(`${expected.includes(name) ? "passes" : "fails"}: ${name}`);
      }
      assertEquals(failed.sort(), expected.sort(), errors);
    });

  if (!hasOwnClient) test("types", checkTypes);
  test("examples", runExamples);
  testSuite("generated handlers", [HANDLERS]);
  testSuite("conformance", ["tests/conformance"]);
  testSuite("interop", hasOwnClient ? ["tests/interop"] : ADAPTERS);
}
