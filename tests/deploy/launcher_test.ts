// The npm launcher under Node, with a stand-in for the `deno` package whose install script has not
// run, and a server that counts its stop requests.

import { assertEquals, assertRejects } from "@std/assert";
import { poll, within } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { succeed, testWith } from "./program.ts";

/**
 * A fake server that prints how many SIGTERMs it got. It takes 1.6 s to stop, enough for the
 * launcher to check its parent process three times. It exits by itself if never stopped.
 */
const SERVER = `let requests = 0;
Deno.addSignalListener("SIGTERM", () => {
  requests++;
  setTimeout(() => { console.log(requests); Deno.exit(0); }, 1600);
});
setTimeout(() => { console.log(requests); Deno.exit(1); }, 20000);
Deno.writeTextFileSync("started", "");`;

const SERVER_WITH_STDIN = `setTimeout(() => Deno.exit(1), 20000);
Deno.writeTextFileSync("started", "");
if (Deno.env.get("FELIX_STOP_WITH_STDIN") === "true") {
  await Deno.stdin.readable.pipeTo(new WritableStream());
  console.log("stopped");
  Deno.exit(0);
}`;

/** A fake `bin.cjs` of the `deno` npm package. Like the real one, it forwards no signals. */
const WRAPPER = `require("node:child_process")
  .spawnSync(${JSON.stringify(Deno.execPath())}, process.argv.slice(2), { stdio: "inherit" });`;

/** Writes the launcher into `folder`, with `server` as every program. */
async function install(
  folder: { path: string },
  server: string,
  flags = ["--no-config", "--allow-write=.", "--allow-env"],
): Promise<void> {
  const felix = ["run", ...flags, "server.js"];
  const programs = { felix, server: felix };
  const files = {
    "programs.json": JSON.stringify({ deno: Deno.version.deno, programs }),
    "package.json": `{ "type": "module" }`,
    "server.js": server,
    "node_modules/deno/package.json": "{}",
    "node_modules/deno/bin.cjs": WRAPPER,
  };
  await Deno.mkdir(`${folder.path}/node_modules/deno`, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(`${folder.path}/${name}`, text);
  }
  const source = new URL("deploy/npm/launcher.ts", REPOSITORY_ROOT).pathname;
  const transpile = ["transpile", "--quiet", "--source-map", "none", "--output"];
  await succeed(Deno.execPath(), [...transpile, `${folder.path}/launcher.js`, source]);
  const memory = new URL("broker/memory/memory_limit.ts", REPOSITORY_ROOT).pathname;
  const bundle = ["bundle", "--quiet", "--output", `${folder.path}/memory_limit.js`, memory];
  await succeed(Deno.execPath(), bundle);
}

testWith("node", "a package that was not built names the command that builds it", async () => {
  await using folder = await temporaryFolder();
  const command = `${folder.path}/deploy/npm/felix.mjs`;
  await Deno.mkdir(`${folder.path}/deploy/npm`, { recursive: true });
  await Deno.copyFile(new URL("deploy/npm/felix.js", REPOSITORY_ROOT), command);
  await assertRejects(() => succeed("node", [command]), Error, "--ignore-scripts=false");
});

testWith("node", "a server stops when its launcher is killed", async () => {
  await using folder = await temporaryFolder();
  await install(folder, SERVER_WITH_STDIN);
  const launcher = new Deno.Command("node", {
    args: ["launcher.js", "server"],
    cwd: folder.path,
    stdin: "null",
    stdout: "piped",
  }).spawn();
  await poll(() => Deno.stat(`${folder.path}/started`), { what: "the server's start" });
  launcher.kill("SIGKILL");
  const { stdout } = await within(launcher.output(), "the server's end");
  assertEquals(new TextDecoder().decode(stdout), "stopped\n");
});

testWith("node", "a command ends when its launcher is killed", async () => {
  await using folder = await temporaryFolder();
  const [config, felix] = ["deno.json", "felix.ts"].map((name) => new URL(name, REPOSITORY_ROOT));
  const program = `setTimeout(() => Deno.writeTextFileSync("started", ""), 1000);
    await import("${felix}");`;
  await install(folder, program, ["-A", `--config=${config!.pathname}`]);
  // The command waits for its token from a pipe that nothing writes to.
  await succeed("mkfifo", [`${folder.path}/token`]);
  const flags = ["--tenant", "acme", "--controlplane", "https://127.0.0.1"];
  const launcher = new Deno.Command("node", {
    args: ["launcher.js", "token", "exchange", "token", ...flags],
    cwd: folder.path,
    stdin: "null",
    stdout: "piped",
  }).spawn();
  await poll(() => Deno.stat(`${folder.path}/started`), { what: "the command's start" });
  launcher.kill("SIGKILL");
  await within(launcher.output(), "the command's end");
});

testWith("node", "a server gets one SIGTERM when the shell of npx ends", async () => {
  await using folder = await temporaryFolder();
  await install(folder, SERVER);
  const shell = new Deno.Command("sh", {
    args: ["-c", "node launcher.js; true"],
    cwd: folder.path,
    env: { npm_command: "exec", NO_COLOR: "1" },
    stdin: "null",
    stdout: "piped",
  }).spawn();
  await poll(() => Deno.stat(`${folder.path}/started`), { what: "the server's start" });
  shell.kill("SIGTERM");
  const { stdout } = await within(shell.output(), "the server's end");
  assertEquals(new TextDecoder().decode(stdout), "1\n");
});
