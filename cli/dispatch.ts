// Dispatches each subcommand of `felix` to the package that implements it. Rule: packages are
// loaded on demand, so `felix log` does not load the client, and `felix pub` loads no server.

import process from "node:process";
import manifest from "./deno.json" with { type: "json" };
import { isServer } from "./programs.ts";

/** Ends this command as SIGTERM does, once the npm launcher that started it has been killed. */
function endWithLauncher(): void {
  const variable = "NPM_FELIX_COMMAND";
  if (Deno.permissions.querySync({ name: "env", variable }).state !== "granted") return;
  if (!Deno.env.has(variable)) return;
  const launcher = Deno.ppid;
  const timer = setInterval(() => {
    if (Deno.ppid === launcher) return;
    clearInterval(timer);
    Deno.kill(Deno.pid, "SIGTERM");
  }, 500);
  Deno.unrefTimer(timer);
}

/** Keeps requests to this machine, such as those to `felix dev`, away from a proxy. */
async function bypassProxy(): Promise<void> {
  if (Deno.permissions.querySync({ name: "env" }).state !== "granted") return;
  if (!Object.keys(Deno.env.toObject()).some((name) => /^(?:https?|all)_proxy$/i.test(name))) {
    return;
  }
  (await import("@felix/service")).bypassProxyFor();
}

async function dispatch(args: readonly string[]): Promise<number> {
  const [name = "", ...rest] = args;
  if (name === "--version") {
    Deno.stdout.writeSync(new TextEncoder().encode(`felix ${manifest.version}\n`));
    return 0;
  }
  if (isServer(name)) return await (await import("./start_server.ts")).runServer(name, rest);
  await bypassProxy();
  if (name === "log") return await (await import("@felix/storage/inspect")).runLogCommand(args);
  if (name === "raft") return await (await import("@felix/raft/command")).runRaft(rest);
  const { runCommand } = await import("./run_command.ts");
  const { terminalHost } = await import("./terminal.ts");
  // `deno task` runs in the project root and passes the caller's directory in INIT_CWD.
  const { INIT_CWD } = process.env;
  if (INIT_CWD !== undefined) Deno.chdir(INIT_CWD);
  return await runCommand(terminalHost(), args);
}

/** Runs `felix ARGS` and resolves to the exit code. */
export async function runFelix(args: readonly string[]): Promise<number> {
  endWithLauncher();
  try {
    return await dispatch(args);
  } catch (error) {
    // The reader of the output has closed the pipe, as `head` does.
    if (error instanceof Deno.errors.BrokenPipe) return 0;
    throw error;
  }
}
