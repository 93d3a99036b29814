// Runs the test files of a release in the tree that holds them, and lists the tests that fail.
// Rule: a test that is skipped in memory runs with permissions.

import { assert, assertEquals } from "@std/assert";
import { environmentFolder } from "../../interop/venv.ts";
import { print } from "../../support/print.ts";
import { needsPermissions } from "../../support/tiers.ts";

export interface SuiteResult {
  /** `NAME => LOCATION` of each test that has failed. */
  readonly failures: readonly string[];
  /** Their errors, as Deno prints them. */
  readonly errors: string;
}

interface Run extends SuiteResult {
  /** The names of all tests, skipped ones included. A step's name is `TEST > STEP`. */
  readonly names: readonly string[];
  readonly skipped: readonly string[];
}

const ALL_PERMISSIONS = ["-A", "--unstable-net"];
const ENTITIES: Readonly<Record<string, string>> = {
  lt: "<",
  gt: ">",
  amp: "&",
  quot: '"',
  apos: "'",
};

/** For a released client, whose leaks cannot be fixed and say nothing about today's servers. */
export async function turnOffSanitizers(tree: string): Promise<void> {
  const manifest = JSON.parse(await Deno.readTextFile(`${tree}/deno.json`));
  manifest.test = { ...manifest.test, sanitizeOps: false, sanitizeResources: false };
  await Deno.writeTextFile(`${tree}/deno.json`, JSON.stringify(manifest));
}

/** Runs `files` with all permissions, so that they start real processes. */
export async function runWithPermissions(
  tree: string,
  files: readonly string[],
): Promise<SuiteResult> {
  if (files.length === 0) return { failures: [], errors: "" };
  return await denoTest(tree, [...ALL_PERMISSIONS, "--parallel", ...files]);
}

/** Runs `files` without permissions, except the files and tests that need them. */
export async function runMostlyInMemory(
  tree: string,
  files: readonly string[],
): Promise<SuiteResult> {
  const results = [
    ...await runInMemory(tree, files.filter((file) => !needsPermissions(file))),
    await runWithPermissions(tree, files.filter(needsPermissions)),
  ];
  return {
    // A test with a skipped step has run twice.
    failures: [...new Set(results.flatMap(({ failures }) => failures))],
    errors: results.map(({ errors }) => errors).join(""),
  };
}

async function runInMemory(tree: string, files: readonly string[]): Promise<SuiteResult[]> {
  if (files.length === 0) return [];
  // In one module, the files load the broker only once.
  const joined = "joined.ts";
  const imports = files.map((file) => `import "./${file}";\n`);
  await Deno.writeTextFile(`${tree}/${joined}`, imports.join(""));
  const inMemory = await denoTest(tree, [joined]);
  const { names, skipped } = inMemory;
  print(`${names.length} tests and steps in memory; ${skipped.length} of them need permissions`);
  if (skipped.length === 0) return [inMemory];
  const starts = skipped.map((name) => RegExp.escape(name.split(" > ")[0]!));
  const filter = `--filter=/^(?:${starts.join("|")})/`;
  const real = await denoTest(tree, [...ALL_PERMISSIONS, filter, joined]);
  const missing = skipped.filter((name) => !real.names.includes(name));
  assertEquals(missing, [], `these tests have not run with permissions either${real.errors}`);
  return [inMemory, real];
}

async function denoTest(tree: string, args: readonly string[]): Promise<Run> {
  const report = `${tree}/report.xml`;
  const { stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--no-check", `--junit-path=${report}`, ...args],
    cwd: tree,
    env: { NO_COLOR: "1", FELIX_INTEROP_VENV: environmentFolder() },
  }).output();
  const output = new TextDecoder().decode(stdout);
  assert(/^(?:ok \| [1-9]|FAILED \| )/m.test(output), output + new TextDecoder().decode(stderr));
  const list = /^ FAILURES $([^]*?)^FAILED \|/m.exec(output)?.[1] ?? "";
  const xml = await Deno.readTextFile(report);
  return {
    failures: list.split("\n").filter(Boolean),
    errors: /^ ERRORS $([^]*?)^ FAILURES $/m.exec(output)?.[1] ?? "",
    names: namesIn(xml, /<testcase name="([^"]*)"/g),
    skipped: namesIn(xml, /<testcase name="([^"]*)"[^>]*>\s*<skipped/g),
  };
}

function namesIn(xml: string, pattern: RegExp): string[] {
  return [...xml.matchAll(pattern)]
    .map(([, name = ""]) => name.replace(/&(\w+);/g, (all, entity) => ENTITIES[entity] ?? all));
}
