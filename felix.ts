// The `felix` command: dispatches each subcommand to the package that implements it. Packages are
// loaded on demand, so `felix log` does not load the client, and vice versa.

import manifest from "./package.json" with { type: "json" };

/**
 * Server commands, which an installation's launcher starts directly, each with its own permissions.
 */
const SERVERS = {
  dev: "start a broker for development on this machine",
  server: "start one machine of a cluster that `cluster init` prepared",
  broker: "start a broker with your own settings",
  controlplane: "start a control plane member",
};

const OTHERS = {
  ...SERVERS,
  log: "dump, verify or repair a local log, without a broker",
  raft: "inspect and manage a Raft group",
};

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

async function run(args: readonly string[]): Promise<number> {
  const [name = ""] = args;
  if (name === "--version") {
    Deno.stdout.writeSync(new TextEncoder().encode(`felix ${manifest.version}\n`));
    return 0;
  }
  await bypassProxy();
  if (name === "log") return await (await import("@felix/storage/inspect")).runLogCommand(args);
  if (name === "raft") return await (await import("@felix/raft/command")).runRaft(args.slice(1));
  if (Object.hasOwn(SERVERS, name)) {
    const text = `felix: in this repository it is \`deno task ${name}\`\n`;
    Deno.stderr.writeSync(new TextEncoder().encode(text));
    return 2;
  }
  return await (await import("@felix/cli")).runFelix(
    args,
    OTHERS,
    async (options) => (await import("@felix/console")).serveLocalConsole(options),
    () => import("@felix/controlplane/recovery"),
    async (directory) => (await import("@felix/storage/inspect")).ownerWarning(directory),
  );
}

endWithLauncher();
try {
  Deno.exit(await run(Deno.args));
} catch (error) {
  // The reader of the output has closed the pipe, as `head` does.
  if (!(error instanceof Deno.errors.BrokenPipe)) throw error;
  Deno.exit(0);
}
