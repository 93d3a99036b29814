// Decides which files and tiers the arguments of `deno task test` select. The task runs this
// selection, and `ci_steps_test.ts` uses it to find the files that no step of CI runs.

import { relative, resolve } from "@std/path";
import { fileURLToPath } from "node:url";
import { REPOSITORY_ROOT, type RepositoryFile } from "./repository.ts";
import { CONFORMANCE, SLOW_FOLDERS, startsClusters, type TestRun } from "./tiers.ts";

export interface Selection {
  /** The test files, in the order in which to start them. */
  readonly files: readonly string[];
  readonly tiers: readonly TestRun["tier"][];
  /** The test files that start clusters, whether they are selected or not. */
  readonly clusterFiles: ReadonlySet<string>;
  readonly hasPaths: boolean;
  /** The arguments that are meant for `deno test`. */
  readonly denoFlags: readonly string[];
}

const IGNORE = "--ignore=";

const fromRoot = (path: string) => relative(fileURLToPath(REPOSITORY_ROOT), resolve(path));
const isUnder = (file: string, path: string) => path === "" || `${file}/`.startsWith(`${path}/`);

/** What `deno task test` runs of `repository`, given these arguments. */
export function select(args: readonly string[], repository: readonly RepositoryFile[]): Selection {
  const isFlag = (arg: string, at: number) => arg.startsWith("-") || args[at - 1] === "--filter";
  const flags = args.filter(isFlag);
  const paths = args.filter((arg, at) => !isFlag(arg, at)).map(fromRoot);
  const hasPaths = paths.length > 0;
  const ignored = flags.filter((flag) => flag.startsWith(IGNORE))
    .flatMap((flag) => flag.slice(IGNORE.length).split(",")).map(fromRoot);

  const testFiles = repository.filter(({ path }) => /_test\.tsx?$/.test(path));
  const clusterFiles = new Set(testFiles.filter(startsClusters).map(({ path }) => path));
  const all = testFiles.map(({ path }) => path);
  const selected = (hasPaths ? paths : [""]).flatMap((path) => {
    const files = all.filter((file) => isUnder(file, path));
    // Pass an unmatched path to Deno, which runs it or reports that it has no tests.
    return files.length > 0 ? files : [path];
  }).filter((file) => !ignored.some((path) => isUnder(file, path)))
    .filter((file) => !flags.includes(`--clusters=${clusterFiles.has(file) ? "none" : "only"}`));
  const first = [...SLOW_FOLDERS, CONFORMANCE]
    .flatMap((folder) => selected.filter((file) => file.startsWith(folder)));

  const hasBothTiers = flags.includes("--all") || hasPaths;
  return {
    files: [...new Set([...first, ...selected])],
    tiers: flags.includes("--slow") ? ["slow"] : hasBothTiers ? ["quick", "slow"] : ["quick"],
    clusterFiles,
    hasPaths,
    denoFlags: flags.filter((flag) => !/^--(?:all$|slow$|ignore=|clusters=)/.test(flag)),
  };
}
