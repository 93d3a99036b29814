// No test of a release is lost by running its suite in memory, or without sanitizers.

import { assertEquals } from "@std/assert";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import {
  runMostlyInMemory,
  runWithPermissions,
  type SuiteResult,
  turnOffSanitizers,
} from "./suite_run.ts";

const HEAD = `
  const isReal = Deno.permissions.querySync({ name: "run" }).state === "granted";
  const fail = () => Promise.reject(new Error("expected"));
  Deno.test("passes", () => {});`;

async function writeSuite(tree: string, files: Record<string, string>): Promise<string[]> {
  await Deno.mkdir(`${tree}/tests/conformance`, { recursive: true });
  await Deno.writeTextFile(`${tree}/deno.json`, '{ "test": { "sanitizeOps": true } }');
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(`${tree}/tests/conformance/${name}`, HEAD + text);
  }
  return Object.keys(files).map((name) => `tests/conformance/${name}`);
}

const namesOf = ({ failures }: SuiteResult) => failures.map((line) => line.split(" => ")[0]).sort();

Deno.test("only the files, tests and steps that need permissions get them", async () => {
  await using tree = await temporaryFolder();
  const files = await writeSuite(tree.path, {
    "a_test.ts": `
      Deno.test(isReal ? "needlessly real" : "in memory", fail);
      Deno.test({ name: "a <test>'s (odd) name, a/b & é", ignore: !isReal, fn: fail });
      Deno.test("shared", async (test) => {
        await test.step("both", fail);
        await test.step({ name: "real", ignore: !isReal, fn: fail });
      });`,
    "b_io_test.ts": `Deno.test(isReal ? "real file" : "file in memory", fail);`,
  });
  assertEquals(namesOf(await runMostlyInMemory(tree.path, files)), [
    "a <test>'s (odd) name, a/b & é",
    "in memory",
    "real file",
    "shared ... both",
    "shared ... real",
  ]);
});

Deno.test("without sanitizers a leak passes, and a failure still fails", async () => {
  await using tree = await temporaryFolder();
  const files = await writeSuite(tree.path, {
    "a_test.ts": `
      Deno.test("fails", fail);
      Deno.test("leaks", () => void setTimeout(() => {}, 60_000));`,
  });
  assertEquals(namesOf(await runWithPermissions(tree.path, files)), ["fails", "leaks"]);
  await turnOffSanitizers(tree.path);
  assertEquals(namesOf(await runWithPermissions(tree.path, files)), ["fails"]);
});
