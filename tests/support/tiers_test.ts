// The path of a test file decides its tier and its permissions.

import { assert, assertEquals, assertExists } from "@std/assert";
import config from "../../deno.json" with { type: "json" };
import { succeed } from "../deploy/program.ts";
import { isForTests, repositoryFiles } from "./repository.ts";
import {
  CONFORMANCE,
  CONFORMANCE_SUITE,
  needsPermissions,
  runsOf,
  startsClusters,
} from "./tiers.ts";

Deno.test("a test file's path sets its tier and permissions; conformance tests run in both", () => {
  const expected = {
    "wire/a_test.ts": ["quick none"],
    "wire/a_io_test.ts": ["quick all"],
    "wire/a_slow_test.ts": ["slow none"],
    "wire/a_slow_io_test.ts": ["slow all"],
    "wire/slow_reader_test.ts": ["quick none"],
    "transport/a_test.ts": ["quick all"],
    "tests/cluster/a_test.ts": ["slow all"],
    "tests/simulation/storage/a_test.ts": ["slow none"],
    "tests/conformance/a_test.ts": ["quick none", "slow all"],
    "tests/conformance/a_io_test.ts": ["slow all"],
  };
  for (const [path, runs] of Object.entries(expected)) {
    const actual = runsOf(path).map(({ tier, permissions }) => `${tier} ${permissions}`);
    assertEquals(actual, runs, path);
  }
});

Deno.test("a file starts clusters if it is in tests/cluster or imports such a fixture", () => {
  const starts = (path: string, module: string) =>
    startsClusters({ path, text: `import { A } from "${module}";\n` });
  assertEquals([
    starts("tests/cluster/a_test.ts", "./a.ts"),
    starts("tests/http/a_test.ts", "../support/clusters/machines.ts"),
    starts("tests/http/a_test.ts", "../support/servers.ts"),
    starts("console/a_test.ts", "./machines.ts"),
  ], [true, true, false, false]);
  const text = 'import {\n  A,\n} from "../support/clusters/dev_cluster.ts";\n';
  assertEquals(startsClusters({ path: "tests/deploy/a_test.ts", text }), true);
});

Deno.test("only the conformance suite skips single tests for lack of permissions", async () => {
  // Only the conformance tests run both with and without permissions, so any other test that is
  // skipped without permissions might never run.
  const skipping = (await repositoryFiles())
    .filter(({ path }) => isForTests(path) && !path.startsWith(CONFORMANCE))
    .filter(({ text }) => /\btestWithPermissions\(|\bignore: IN_MEMORY\b/.test(text));
  assertEquals(skipping.map(({ path }) => path), []);
});

Deno.test("the suite imports each conformance file that runs in memory, and no more", async () => {
  const files = await repositoryFiles();
  const expected = files.map(({ path }) => path)
    .filter((path) => path.startsWith(CONFORMANCE) && path.endsWith("_test.ts"))
    .filter((path) => !needsPermissions(path))
    .map((path) => `import "./${path.slice(CONFORMANCE.length)}";`);
  const suite = files.find(({ path }) => path === CONFORMANCE_SUITE);
  assertExists(suite);
  assertEquals<string[]>(suite.text.match(/^import .*"\..*/gm) ?? [], expected.sort());
});

Deno.test("plain `deno test` loads only the suite, and a named folder runs its tests", async () => {
  const modulesOf = async (...args: string[]): Promise<string[]> => {
    const output = await succeed(Deno.execPath(), ["test", "--no-check", ...args]);
    return output.match(/(?<=running \d+ tests? from \.\/)[\w/.]+/g) ?? [];
  };
  // Deno runs every test of a workspace member that `test.include` does not mention.
  const members = config.workspace.map((member) => `!${member.slice(2)}/`);
  assertEquals(config.test.include, [CONFORMANCE_SUITE, "tests/notice_test.ts", ...members]);
  assertEquals(await modulesOf("--filter", "vector"), [CONFORMANCE_SUITE]);
  assert((await modulesOf("wire/", "--filter", "shard")).includes("wire/routing_test.ts"));
});

Deno.test("a file that needs permissions is skipped only in a run that has none", async () => {
  const run = (...args: string[]) => succeed(Deno.execPath(), ["test", "--no-check", ...args]);
  const skipped = (output: string) => output.match(/(?<=lack of permissions.* test )\S+/g) ?? [];
  const file = "tests/support/poll_test.ts";
  assertEquals(skipped(await run(file, "wire/routing_test.ts")), [file]);
  assertEquals(skipped(await run("--allow-read", file)), []);
});
