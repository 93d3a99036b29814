// `deno task test [PATH...] [--filter TEXT] [FLAG...]`: as many test files at once as there are
// cores. Rule: what loads the native quiche binding has a process of its own, one file after the
// other, since the binding does not stand several threads.

import process from "node:process";

const ALONE = "transport";
/** All of them: Playwright looks into `/proc` when it loads, which Deno allows with no less. */
const PERMISSIONS = ["net", "read", "write", "env", "run", "ffi", "sys", "import"];

/** Runs `deno test`. With "piped", its output is returned instead of shown. */
function test(args: readonly string[], output: "inherit" | "piped"): Promise<Deno.CommandOutput> {
  const flags = PERMISSIONS.map((what) => `--allow-${what}`);
  return new Deno.Command(Deno.execPath(), {
    args: ["test", "--no-check", "--permit-no-files", ...flags, ...args],
    stdout: output,
    stderr: "inherit",
  }).spawn().output();
}

/** Flags, with the text behind `--filter`, and paths. */
function parted(args: readonly string[]): { flags: string[]; paths: string[] } {
  const isFlag = args.map((arg, at) => arg.startsWith("-") || args[at - 1] === "--filter");
  return {
    flags: args.filter((_, at) => isFlag[at]),
    paths: args.filter((_, at) => !isFlag[at]),
  };
}

const { flags, paths } = parted(Deno.args);
const isAlone = (path: string): boolean => path.replace(/^\.\//, "").split("/")[0] === ALONE;
const [alone, others] = [paths.filter(isAlone), paths.filter((path) => !isAlone(path))];
const isAll = paths.length === 0;
// Without a path Deno would run only what `deno.json` lists as needing no permission.
const parallel = ["--parallel", `--ignore=${ALONE}`, ...flags];
const hasOthers = isAll || others.length > 0;
const [first, second] = await Promise.all([
  hasOthers ? test([...parallel, ...isAll ? ["."] : others], "inherit") : null,
  isAll || alone.length > 0
    ? test(
      [...flags, ...isAll ? [ALONE] : alone],
      hasOthers ? "piped" : "inherit",
    )
    : null,
]);
if (hasOthers && second !== null) process.stdout.write(second.stdout);
process.exitCode = [first, second].some((run) => run?.success === false) ? 1 : 0;
