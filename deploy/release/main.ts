// `deno task release [--dry-run]`: publishes the client and its libraries to JSR, and the tarballs
// of `deno task package` to npm. Rule: only a clean checkout of the version's tag is published. A
// run that has failed can be repeated, since what a registry already has is skipped.
// deno-lint-ignore-file no-console -- a command that prints what it does

import { join } from "@std/path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { PackagingFailed, run } from "../npm/run.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
/** Each needs those before it. */
const LIBRARIES = ["wire", "transport", "client"];

async function versionOf(manifest: string): Promise<string> {
  return JSON.parse(await Deno.readTextFile(join(ROOT, manifest))).version;
}

/** What must be done before this checkout can be published as `version`. */
async function missingSteps(version: string): Promise<string[]> {
  const missing: string[] = [];
  const tags = await run("git", ["tag", "--points-at", "HEAD"], ROOT);
  if (!tags.split("\n").includes(`v${version}`)) missing.push(`tag this commit as v${version}`);
  if (await run("git", ["status", "--porcelain"], ROOT)) missing.push("commit all changes");
  const changelog = await Deno.readTextFile(join(ROOT, "CHANGELOG.md"));
  if (changelog.includes("\nUnreleased.")) missing.push('remove "Unreleased." from CHANGELOG.md');
  return missing;
}

/** Runs a command on this terminal, where a registry may ask for a login. */
async function publish(command: string, args: readonly string[], cwd: string): Promise<void> {
  console.log(`${command} ${args.join(" ")}  # in ${cwd}`);
  const { success } = await new Deno.Command(command, { args: [...args], cwd }).spawn().status;
  if (!success) throw new PackagingFailed(`${command} ${args.join(" ")} failed`);
}

const { values } = parseArgs({ args: Deno.args, options: { "dry-run": { type: "boolean" } } });
const dryRun = values["dry-run"] ? ["--dry-run"] : [];
const version = await versionOf("package.json");
for (const library of LIBRARIES) {
  if (await versionOf(`${library}/deno.json`) === version) continue;
  throw new PackagingFailed(`set the version in ${library}/deno.json to ${version}`);
}
const missing = await missingSteps(version);
if (missing.length > 0) {
  console.error(`Before ${version} can be published: ${missing.join("; ")}.`);
  if (dryRun.length === 0) Deno.exit(1);
}

await run(Deno.execPath(), ["task", "package"], ROOT);
for (const library of LIBRARIES) {
  const flags = dryRun.length > 0 ? [...dryRun, "--allow-dirty", "--quiet"] : [];
  await publish(Deno.execPath(), ["publish", ...flags], join(ROOT, library));
}
const provenance = Deno.env.has("GITHUB_ACTIONS") && dryRun.length === 0 ? ["--provenance"] : [];
for (const name of [...LIBRARIES, "felix"]) {
  const isThere = dryRun.length === 0 &&
    await run("npm", ["view", `@felix/${name}@${version}`, "version"], ROOT).catch(() => "");
  if (isThere) continue;
  const tarball = `./${name === "felix" ? "" : "felix-"}${name}-${version}.tgz`;
  const flags = ["--access", "public", "--loglevel", "warn", ...provenance, ...dryRun];
  await publish("npm", ["publish", tarball, ...flags], join(ROOT, "dist"));
}
