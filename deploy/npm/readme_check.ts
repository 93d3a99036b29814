// `deno task test readme`: types the README's commands in order, in a fresh clone of the last
// commit and then in an empty folder, and runs the first example of each guide in Node.
// `--all-runtimes` adds Deno, its older versions and npm 12. Rule: programs run unchanged, and
// commands only get the arguments in `APPENDED`.

import { assert, assertEquals, assertExists, assertMatch, assertStringIncludes } from "@std/assert";
import { dirname } from "@std/path";
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { promisedBy, Shell } from "../../tests/support/clusters/shell_page.ts";
import { installedPeer } from "../../tests/support/install.ts";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { run } from "./run.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const HAS_ALL_RUNTIMES = Deno.args.includes("--all-runtimes");
const FREE_PORTS = "--port 0 --metrics-port 0";
/** Free ports, and a selection of the tests, which CI runs in full as a step of its own. */
const APPENDED: Readonly<Record<string, string>> = {
  "deno task dev": FREE_PORTS,
  "npx felix dev": FREE_PORTS,
  "deno task test": "wire/routing_test.ts",
  "deno test": "--no-check --filter vector",
};
/** The commands that keep running, with the file that each writes when it is ready. */
const SERVERS: Readonly<Record<string, string>> = {
  "deno task dev": ".felix/dev.json",
  "npx felix dev": ".felix/dev.json",
  "deno task broker": ".felix/dev.json",
  "deno task controlplane --peers": ".felix/controlplane/controlplane.json",
};
/** The sections of the README that a Node user follows in a project, and not in the clone. */
const WITH_NPM = /^## (Install with npm|Workflows)\n/;
const BROKER_PORTS = "FELIX_QUIC_BIND=127.0.0.1:0 FELIX_BROKER_METRICS_BIND=127.0.0.1:0";
/** Guides whose first script is part of a web page, or needs a cluster's credentials. */
const ELSEWHERE = ["browser.md", "cluster.md", "http.md"];
const NODE = "node@26.15.1";
/** The npm that comes with Node, and the newest. */
const NPM_11 = "npm@11.21.3";
const NPM_12 = "npm@12.2.3";
const OLDER_DENOS = ["2.7.14", "2.8.3"];
const LIBRARIES = "keyv@6.3.0 cache-manager@8.0.1 bullmq@6.9.14 zod@4.7.3";

/** The terminals of a user in one folder. */
class Terminals implements AsyncDisposable {
  readonly shell: Shell;
  readonly #servers: { child: Deno.ChildProcess; log: string }[] = [];

  constructor(readonly folder: string, commands: string) {
    this.shell = new Shell(folder, commands, { URL: `file://${ROOT}` });
  }

  /** Types one command, and compares a program's output with its comments. */
  async type(line: string): Promise<void> {
    const command = `${line} ${APPENDED[line] ?? ""}`;
    if (line in SERVERS) return await this.#serve(command, `${this.folder}/${SERVERS[line]}`);
    const [printed, program] = [await this.shell.type(command), /\S+\.mjs$/.exec(line)?.[0]];
    if (/ test\b/.test(line)) assertMatch(printed, /ok \| [1-9]\d* passed/);
    if (program === undefined) return;
    assertEquals(printed, promisedBy(await Deno.readTextFile(`${this.folder}/${program}`)), line);
  }

  async #serve(command: string, readyFile: string): Promise<void> {
    await rm(readyFile, { force: true });
    const log = `${this.folder}/server-${this.#servers.length}.log`;
    const ports = command.includes("task broker") ? BROKER_PORTS : "";
    const child = this.shell.leave(`${ports} exec setsid ${command}`, log);
    this.#servers.unshift({ child, log });
    let hasEnded = false;
    void child.status.then(() => hasEnded = true);
    await poll(() => hasEnded || existsSync(readyFile), { deadlineMs: 300_000, what: command });
    const said = await Deno.readTextFile(log);
    assert(!hasEnded && !/\berror\b/i.test(said), said);
  }

  /** Signals each server's process group, as Ctrl-C does, and waits until the group has ended. */
  async stop(): Promise<void> {
    for (const { child } of this.#servers.splice(0)) {
      await this.shell.type(`kill -INT -- -${child.pid} || true`);
      await child.status;
      const alive = `ps -o stat= -g ${child.pid} | grep -v Z || true`;
      await poll(async () => await this.shell.type(alive) === "", { deadlineMs: 120_000 });
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** The folder with the executables of npm packages such as `node@26`. */
async function runtime(...specifiers: string[]): Promise<string> {
  const script = `npm install --silent --prefix . ${specifiers.join(" ")}`;
  const name = specifiers.join("-").replaceAll("@", "-");
  return `${await installedPeer(name, script)}/node_modules/.bin`;
}

/** Saves the programs of a part of the README in `user`'s folder, and types its commands. */
async function follow(part: string, user: Terminals, context: Deno.TestContext): Promise<void> {
  for (const [, text = "", language, code = ""] of part.matchAll(/([^]*?)```(\w*)\n([^]*?)```/g)) {
    if (/^Stop /m.test(text)) await user.stop();
    if (language === "js") {
      const name = /as\s`(\w+\.mjs)`/.exec(text)?.[1];
      assertExists(name, `no file name for ${code}`);
      await Deno.writeTextFile(`${user.folder}/${name}`, code);
    }
    for (const line of language === "sh" ? code.replace(/ +#.*/g, "").trim().split("\n") : []) {
      assert(await context.step(line, () => user.type(line)), `${line} failed`);
    }
  }
}

/** Each guide's first example, by the name of a file to save it in. */
async function firstExamples(): Promise<Map<string, string>> {
  const examples = new Map<string, string>();
  for await (const { name } of Deno.readDir(`${ROOT}docs`)) {
    if (!name.endsWith(".md") || ELSEWHERE.includes(name)) continue;
    const code = /```[jt]s\n([^]*?)```/.exec(await Deno.readTextFile(`${ROOT}docs/${name}`))?.[1];
    if (code !== undefined) examples.set(name.replace(/md$/, "mjs"), code);
  }
  return examples;
}

Deno.test("the README and the guides work as typed", async (context) => {
  await using base = await temporaryFolder();
  const commands = `${await runtime(NODE, NPM_11)}:${dirname(Deno.execPath())}`;
  await using clone = new Terminals(`${base.path}/felix`, commands);
  await using app = new Terminals(`${base.path}/app`, commands);
  await run("git", ["clone", "--quiet", ROOT, clone.folder], ".");

  const page = await Deno.readTextFile(`${ROOT}README.md`);
  const sections = page.split(/^(?=## )/m);
  const inClone = sections.filter((section) => !WITH_NPM.test(section)).join("");
  const withNpm = sections.filter((section) => WITH_NPM.test(section)).join("");
  await follow(inClone, clone, context);
  await clone.stop();

  const install = async (user: Terminals, major: number): Promise<void> => {
    const hasPassed = await context.step(`with npm ${major}`, async (context) => {
      await Deno.mkdir(user.folder);
      await Deno.copyFile(`${clone.folder}/tour.mjs`, `${user.folder}/tour.mjs`);
      assertEquals(parseInt(await user.shell.type("npm --version")), major);
      await follow(withNpm, user, context);
    });
    assert(hasPassed, `the installation with npm ${major} failed`);
  };
  await install(app, 11);
  if (HAS_ALL_RUNTIMES) {
    await using current = new Terminals(`${base.path}/current`, await runtime(NODE, NPM_12));
    await install(current, 12);
    await current.stop();
    await context.step("the project itself allows the dependency, as `npm ci` needs", async () => {
      assertEquals(await current.shell.type("npm config get allow-git"), "root\n");
    });
  }

  // The libraries go above the project, where npm does not build Felix again.
  await run("npm", ["install", "--prefix", ".", ...LIBRARIES.split(" ")], base.path);
  const examples = await firstExamples();
  assert(examples.has("streams.mjs") && examples.has("queues.mjs"));
  for (const command of HAS_ALL_RUNTIMES ? ["node", "deno run -A"] : ["node"]) {
    await app.stop();
    await rm(`${app.folder}/.felix`, { recursive: true });
    await app.type("npx felix dev");
    for (const [name, code] of examples) {
      await Deno.writeTextFile(`${app.folder}/${name}`, code);
      await context.step(`${command} ${name}`, () => app.type(`${command} ${name}`));
    }
  }

  await context.step("a program and the CLI find the broker from a subfolder", async () => {
    await app.shell.type("mkdir src && cd src && node ../tour.mjs && npx felix stream create s");
  });

  await context.step("a missing CA is named in a readable error, also in CommonJS", async () => {
    const { broker } = JSON.parse(await Deno.readTextFile(`${app.folder}/.felix/dev.json`));
    const options = { addresses: broker, tenant: "t1", token: "t", reconnect: { attempts: 1 } };
    const node = "node --no-experimental-require-module -e";
    for (const [command, load] of [[node, "import"], [node, "require"], ["deno eval", "import"]]) {
      const program = `Promise.resolve(${load}("@felix/client"))
        .then(({ connect }) => connect(${JSON.stringify(options)}))`;
      const said = await app.shell.type(`! ${command} '${program}' 2>&1`);
      assertStringIncludes(said, "tls.caFile");
      assert(!/matrixai|.{500}/.test(said), said);
    }
  });

  const installation = await Deno.readTextFile(`${ROOT}docs/installation.md`);
  for (const version of [...HAS_ALL_RUNTIMES ? OLDER_DENOS : [], Deno.version.deno]) {
    await context.step(`a project beside the clone runs on Deno ${version}`, async () => {
      const deno = version === Deno.version.deno ? commands : await runtime(`deno@${version}`);
      const project = new Terminals(`${base.path}/deno-${version}`, deno);
      await Deno.mkdir(project.folder);
      const config = /```json\n([^]*?)```/.exec(installation)![1]!;
      await Deno.writeTextFile(`${project.folder}/deno.json`, config);
      await Deno.copyFile(`${app.folder}/tour.mjs`, `${project.folder}/tour.mjs`);
      await project.type("FELIX_DEV_FILE=../app/.felix/dev.json deno run -A tour.mjs");
    });
  }
});
