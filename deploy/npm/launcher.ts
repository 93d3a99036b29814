#!/usr/bin/env node
// The `felix` command that npm installs. It runs the requested bundle with the package's Deno,
// forwards signals and exits with its status. Node runs this file on its own, so it imports only a
// bundle beside it.

import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, dirname, join, sep } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";

/** The contents of `programs.json`. */
interface Programs {
  /** The Deno version that the package was tested with. */
  readonly deno: string;
  /** Arguments of `deno` for each program; the last is its bundle. */
  readonly programs: Readonly<Record<string, readonly string[]>>;
}

const HERE = dirname(fileURLToPath(import.meta.url));
const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const { memoryVariable } = await import(new URL("memory_limit.js", import.meta.url).href);

/** Finds the Deno that npm installed beside this package, else the one on the PATH. */
function findDeno(): string {
  try {
    const folder = dirname(createRequire(import.meta.url).resolve("deno/package.json"));
    const executable = join(folder, process.platform === "win32" ? "deno.exe" : "deno");
    if (existsSync(executable)) return executable;
    // If npm skipped install scripts, the `deno` package's wrapper can locate the executable. The
    // wrapper forwards no signals, so use it only to get the path.
    const ask = [join(folder, "bin.cjs"), "eval", "--no-config", "console.log(Deno.execPath())"];
    return execFileSync(process.execPath, ask, { encoding: "utf8" }).trim();
  } catch {
    return "deno";
  }
}

/** The shell command that runs this installation from another terminal in the same folder. */
function commandLine(): string {
  const byPath = `node "${join(HERE, "launcher.js")}"`;
  // After `npx URL` nothing is installed, and `npx felix` would fetch an unrelated package.
  if (HERE.split(sep).includes("_npx")) return byPath;
  if (process.env["npm_command"] !== undefined) return "npx felix";
  const isOnPath = process.env["PATH"]?.split(delimiter).includes(dirname(process.argv[1]!));
  return isOnPath ? "felix" : byPath;
}

/** The variables that tell the command `name` its memory, and size a broker's heap by it. */
function memoryVariables(name: string, deno: string): NodeJS.ProcessEnv {
  const memory = { FELIX_MEMORY_BYTES: memoryVariable() };
  if (memory.FELIX_MEMORY_BYTES === "") return {};
  // The other servers size the heaps of the brokers that they start.
  if (name !== "broker") return memory;
  const ask = ["run", "--no-config", "-E", join(HERE, "heap_size.js")];
  const { stdout } = spawnSync(deno, ask, { env: { ...process.env, ...memory }, encoding: "utf8" });
  return { ...memory, ...stdout && { DENO_V8_FLAGS: stdout } };
}

function start(args: readonly string[]): ChildProcess {
  const [name = "", ...rest] = args;
  const { deno, programs } = JSON.parse(
    readFileSync(join(HERE, "programs.json"), "utf8"),
  ) as Programs;
  const isServer = name !== "felix" && Object.hasOwn(programs, name);
  const before = programs[isServer ? name : "felix"]!;
  const executable = findDeno();
  const env: NodeJS.ProcessEnv = {
    ...process.env,
    ...memoryVariables(name, executable),
    NPM_FELIX_COMMAND: commandLine(),
  };
  // npm sets INIT_CWD to the directory that a project script was run from; it does not apply here.
  delete env["INIT_CWD"];
  // Give a server a stdin pipe, and make it stop when the pipe closes. It then releases its ports
  // even if this launcher is killed. Other commands may need stdin, so they watch their parent.
  const hasPipe = isServer && env["FELIX_STOP_WITH_STDIN"] === undefined;
  if (hasPipe) env["FELIX_STOP_WITH_STDIN"] = "true";
  const child = spawn(executable, [
    ...before.slice(0, -1),
    join(HERE, before.at(-1)!),
    ...isServer ? rest : args,
  ], { stdio: [hasPipe ? "pipe" : "inherit", "inherit", "inherit"], env });
  child.on("error", (error) => {
    const missing = "code" in error && error.code === "ENOENT";
    const what = missing ? `Deno is missing: npm install deno@${deno}` : error.message;
    process.stderr.write(`felix: ${what}\n`);
    process.exitCode = 1;
  });
  return child;
}

const child = start(process.argv.slice(2));
// Do not forward Ctrl-C from a terminal, because the terminal sends it to the child too.
const isFromTerminal = (signal: NodeJS.Signals): boolean =>
  signal === "SIGINT" && process.stdin.isTTY;
/** Windows would kill a server without a drain, so there it is stopped by closing its input. */
function forward(signal: NodeJS.Signals): void {
  if (process.platform !== "win32") child.kill(signal);
  else if (child.stdin !== null) child.stdin.end();
  else child.kill();
}
let isStopping = false;
for (const signal of SIGNALS) {
  process.on(signal, () => {
    isStopping ||= signal !== "SIGHUP";
    if (!isFromTerminal(signal)) forward(signal);
  });
}
// Under `npx`, stop the child when the parent process exits: `npx` runs this launcher through a
// shell that exits on a signal without forwarding it.
const parent = process.ppid;
if (process.env["npm_command"] === "exec") {
  setInterval(() => {
    // Send SIGTERM only once: a second signal would cut a server's drain short.
    if (isStopping || process.ppid === parent) return;
    isStopping = true;
    forward("SIGTERM");
  }, 500).unref();
}
child.on("exit", (code, signal) => {
  if (signal === null) process.exit(code ?? 1);
  for (const one of SIGNALS) process.removeAllListeners(one);
  process.kill(process.pid, signal);
});
