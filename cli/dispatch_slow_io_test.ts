// The command in a clone: it starts the servers, and loads only what a subcommand needs.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { done, felixTaskIn, MANIFEST, shellEnvironment } from "../tests/support/felix_command.ts";
import { poll, within } from "../tests/support/poll.ts";
import { REPOSITORY_ROOT } from "../tests/support/repository.ts";
import { temporaryFolder } from "../tests/support/temporary_folder.ts";

const FELIX = new URL("felix.ts", REPOSITORY_ROOT).pathname;

/** Runs `deno ARGS dev` in `folder`, and resolves once its broker is ready. */
async function startDev(folder: string, args: readonly string[]): Promise<Deno.ChildProcess> {
  const child = new Deno.Command(Deno.execPath(), {
    args: [...args, "dev", "--port", "0", "--metrics-port", "0"],
    cwd: folder,
    clearEnv: true,
    env: { ...shellEnvironment(), FELIX_LOG: "error" },
    stdin: "null",
    stdout: "piped",
  }).spawn();
  try {
    await poll(() => Deno.stat(`${folder}/.felix/dev.json`), { deadlineMs: 60_000 });
  } catch (error) {
    await child[Symbol.asyncDispose]();
    throw error;
  }
  return child;
}

Deno.test("`felix dev` serves the caller's directory, and stops on SIGTERM", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startDev(folder.path, ["task", "--quiet", "--config", MANIFEST, "felix"]);
  await done(felixTaskIn(folder.path), "pub events hello");
  dev.kill("SIGTERM");
  assertEquals((await within(dev.output(), "the broker's end")).code, 0);
});

Deno.test("the broker of `felix dev` stops when the command is killed", async () => {
  await using folder = await temporaryFolder();
  const dev = await startDev(folder.path, ["run", "-qA", `--config=${MANIFEST}`, FELIX]);
  dev.kill("SIGKILL");
  await within(dev.output(), "the broker's end");
  await assertRejects(() => Deno.stat(`${folder.path}/.felix/dev.json`), Deno.errors.NotFound);
});

Deno.test("a server's refusal and exit code reach the caller", async () => {
  await using folder = await temporaryFolder();
  const { code, err } = await felixTaskIn(folder.path)("server nowhere");
  assertEquals(code, 2);
  assertStringIncludes(err, "nowhere is not a machine's directory");
});

Deno.test("`felix --help` loads no server and no npm package", async () => {
  await using folder = await temporaryFolder();
  const hook = `import { registerHooks } from "node:module";
    registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) });`;
  await Deno.writeTextFile(`${folder.path}/hook.js`, hook);
  const { stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-qA", `--preload=${folder.path}/hook.js`, FELIX, "--help"],
  }).output();
  const loaded = new TextDecoder().decode(stderr).replaceAll(REPOSITORY_ROOT.href, "").split("\n");
  assertStringIncludes(loaded.join(), "cli/run_command.ts");
  const heavy = /^(?:broker|controlplane|console|raft|storage)\/|\/npm\//;
  assertEquals(loaded.filter((path) => heavy.test(path)), [
    "broker/launch.ts",
    "broker/process/v8_flags.ts",
  ]);
});
