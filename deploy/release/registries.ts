// Publishes staged packages to JSR and npm. Rule: a version that a registry already has is skipped,
// so that a release that has failed can be repeated.

import { dirname, join } from "@std/path";
import { PackagingFailed, run } from "../npm/run.ts";
import { LIBRARIES, type StagedTarball } from "./staging.ts";

export interface PublishOptions {
  readonly isDryRun: boolean;
  /** Receives a line for each command that runs, and for each version that is skipped. */
  readonly print: (line: string) => void;
  /** Options for every call of npm. */
  readonly npmFlags?: readonly string[];
}

/** Publishes the workspace of `stageForJsr`. Deno itself skips what JSR already has. */
export async function publishToJsr(folder: string, options: PublishOptions): Promise<void> {
  const flags = options.isDryRun ? ["--dry-run", "--allow-dirty", "--quiet"] : [];
  for (const library of LIBRARIES) {
    await publish(Deno.execPath(), flags, join(folder, library), options);
  }
}

/**
 * Publishes the tarballs of `stageForNpm`. In a workflow, npm logs in as a trusted publisher, and
 * adds the provenance of a public repository by itself.
 */
export async function publishToNpm(
  tarballs: readonly StagedTarball[],
  options: PublishOptions,
): Promise<void> {
  const { isDryRun, print, npmFlags = [] } = options;
  const flags = ["--access", "public", "--loglevel", "warn", ...npmFlags];
  if (isDryRun) flags.push("--dry-run");
  for (const tarball of tarballs) {
    if (!isDryRun && await isOnNpm(tarball, npmFlags)) {
      print(`${tarball.name}@${tarball.version} is already on npm.`);
      continue;
    }
    await publish("npm", [tarball.path, ...flags], dirname(tarball.path), options);
  }
}

async function isOnNpm(tarball: StagedTarball, npmFlags: readonly string[]): Promise<boolean> {
  const args = ["view", `${tarball.name}@${tarball.version}`, "version", ...npmFlags];
  // npm fails for a package that it does not have. Any other failure recurs in the publish.
  const printed = await run("npm", args, dirname(tarball.path)).catch(() => "");
  return printed !== "";
}

/** Runs `PROGRAM publish` on this terminal, where a registry may ask for a login. */
async function publish(
  program: string,
  flags: readonly string[],
  cwd: string,
  { print }: PublishOptions,
): Promise<void> {
  const args = ["publish", ...flags];
  print(`${program} ${args.join(" ")}  # in ${cwd}`);
  const { success } = await new Deno.Command(program, { args, cwd }).spawn().status;
  if (!success) throw new PackagingFailed(`${program} ${args.join(" ")} failed`);
}
