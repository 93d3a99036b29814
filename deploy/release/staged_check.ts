// `deno task test staged`: publishes the staged npm packages to a registry on loopback, and
// installs them from there under their aliases, with the commands of docs/installation.md.

import { assert, assertEquals, assertExists, assertRejects } from "@std/assert";
import { basename, dirname } from "@std/path";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { promisedBy, Shell } from "../../tests/support/clusters/shell_page.ts";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { readme } from "../npm/readme.ts";
import { run } from "../npm/run.ts";
import { type LocalRegistry, startRegistry } from "./local_registry.ts";
import { publishToNpm } from "./registries.ts";
import { stageForJsr, stageForNpm } from "./staging.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const SCOPE = "felix-staging-test";
const GUIDE = await Deno.readTextFile(`${ROOT}docs/installation.md`);
const EXAMPLE = await readme('import { connect } from "@felix/client"');

/** The guide's command that installs the npm package `name`, for this test's scope. */
function installCommand(name: string): string {
  const start = new RegExp(`npm install @felix/\\w+@npm:(?=@[\\w-]+/${name}\\b)`).exec(GUIDE)?.[0];
  assertExists(start, `the guide does not install ${name} under an alias`);
  return `${start}@${SCOPE}/${name}`;
}

/** A user's shell in a new project, which has the README's example. */
async function newProject(folder: string, registry: LocalRegistry): Promise<Shell> {
  await Deno.mkdir(folder);
  await Deno.writeTextFile(`${folder}/package.json`, "{}");
  await Deno.writeTextFile(`${folder}/example.mjs`, EXAMPLE);
  return new Shell(folder, dirname(Deno.execPath()), registry.env);
}

/** Runs `npx felix dev` without earlier data in `folder`, until the result is disposed. */
async function startDev(shell: Shell, folder: string): Promise<AsyncDisposable> {
  await rm(`${folder}/.felix`, { recursive: true, force: true });
  const log = `${folder}/dev.log`;
  // `--no` keeps npx from fetching the unrelated package `felix` if the command is missing.
  const server = shell.leave("exec setsid npx --no felix dev --port 0 --metrics-port 0", log);
  let hasEnded = false;
  void server.status.then(() => hasEnded = true);
  const stop = async (): Promise<void> => {
    await shell.type(`kill -INT -- -${server.pid} || true`);
    await server.status;
    const alive = `ps -o stat= -g ${server.pid} | grep -v Z || true`;
    await poll(async () => await shell.type(alive) === "", { deadlineMs: 120_000 });
  };
  try {
    const isReady = () => hasEnded || existsSync(`${folder}/.felix/dev.json`);
    await poll(isReady, { deadlineMs: 300_000, what: "felix dev" });
    assert(!hasEnded, await Deno.readTextFile(log));
  } catch (error) {
    await stop();
    throw error;
  }
  return { [Symbol.asyncDispose]: stop };
}

Deno.test("a release under another scope works under the names @felix/*", async (context) => {
  await using base = await temporaryFolder();
  await using registry = await startRegistry(base.path, SCOPE);
  const step = async (name: string, test: () => Promise<void>): Promise<void> => {
    assert(await context.step(name, test), "the later steps need this one");
  };

  await step("the dry run builds and names the packages, and publishes none", async () => {
    const { success, stdout } = await new Deno.Command(Deno.execPath(), {
      args: ["task", "release", "--dry-run", "--scope", `@${SCOPE}`],
      cwd: ROOT,
      env: registry.env,
      stderr: "inherit",
    }).output();
    assert(success);
    const names = new TextDecoder().decode(stdout).match(/(?<=^\+ )@[^@]+/gm);
    const expected = ["wire", "transport", "client", "felix"].map((name) => `@${SCOPE}/${name}`);
    assertEquals(names, expected);
    const view = () => run("npm", ["view", `@${SCOPE}/wire`, ...registry.npmFlags], base.path);
    await assertRejects(view, Error, "E404");
  });

  const tarballs = await stageForNpm(ROOT, SCOPE, `${base.path}/staged`);
  await step("staging changes only the manifests", async () => {
    for (const { path } of tarballs) {
      await using folder = await temporaryFolder();
      const script = `mkdir built staged && tar -xzf "$0" -C built && tar -xzf "$1" -C staged
        diff -rq built staged | cut -d ' ' -f 2`;
      const args = ["-c", script, `${ROOT}dist/${basename(path)}`, path];
      assertEquals(await run("bash", args, folder.path), "built/package/package.json\n");
    }
  });

  await step("a release that was cut short can be repeated", async () => {
    const options = { isDryRun: false, print: () => {}, npmFlags: registry.npmFlags };
    await publishToNpm(tarballs.slice(0, 2), options);
    // The registry refuses a version that it already has.
    await publishToNpm(tarballs, options);
  });

  const app = await newProject(`${base.path}/app`, registry);
  await app.type(installCommand("felix"));
  await context.step("the README's example runs against `npx felix dev`", async () => {
    await using _dev = await startDev(app, `${base.path}/app`);
    assertEquals(await app.type("node example.mjs"), promisedBy(EXAMPLE));
  });

  await context.step("the README's example runs on the sources staged for JSR", async () => {
    await stageForJsr(ROOT, SCOPE, `${base.path}/jsr`);
    await Deno.writeTextFile(`${base.path}/jsr/example.mjs`, EXAMPLE);
    await using _dev = await startDev(app, `${base.path}/app`);
    const printed = await app.type("deno run -A --cached-only ../jsr/example.mjs");
    assertEquals(printed, promisedBy(EXAMPLE));
  });

  await context.step("the client installs alone", async () => {
    const alone = await newProject(`${base.path}/alone`, registry);
    await alone.type(installCommand("client"));
    assertEquals(await alone.type("ls node_modules/*"), "client\n");
    await alone.type("node --input-type=module -e 'import \"@felix/client\"'");
  });
});
