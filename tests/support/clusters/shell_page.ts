// Runs a documentation page's shell blocks in order, verbatim, with bash. The line before a block
// tells where it runs. The calling test replaces only names and ports, in one place.

import { fromBundle } from "../bundles.ts";
import { REPOSITORY_ROOT } from "../repository.ts";
import { cleanEnvironment, ServerFailed } from "../server_process.ts";

/** Timeout of one command. The longest, an installation from git, takes minutes under load. */
const TIMEOUT_MS = 600_000;

export interface Block {
  readonly code: string;
  /** The line of text before the block, such as `On each machine:`. */
  readonly lead: string;
}

export function shellBlocks(text: string): Block[] {
  return [...text.matchAll(/([^\n]*)\n\n```sh\n([\s\S]*?)```/g)].map(([, lead, code]) => ({
    lead: lead!,
    code: code!,
  }));
}

/** What a program of a page prints, going by the comments after its `console.log` calls. */
export function promisedBy(program: string): string {
  return [...program.matchAll(/console\.log\(.*; \/\/ (.*\n)/g)].map(([, line]) => line).join("");
}

/** A guide's examples as one program: the later ones go before the last line of the first. */
export function programOf(page: string): string {
  const close = "await client.close();\n";
  const blocks = [...page.matchAll(/```js\n([^]*?)```/g)].map(([, block]) => block);
  return blocks.join("\n").replace(close, "") + close;
}

/** The entry module of each `felix` subcommand that runs as a server process. */
const SERVERS = {
  broker: "broker/main.ts",
  controlplane: "controlplane/main.ts",
  server: "broker/machine/main.ts",
};

/** Installs the `felix` of `root` in `folder`; its servers write their pids to `folder/pids`. */
export async function installFelix(folder: string, root = REPOSITORY_ROOT): Promise<void> {
  const path = (module: string) => new URL(module, root).pathname;
  const flags = ["--quiet", "--no-check", "-A", `--config=${path("deno.json")}`];
  const run = (module: string): string => {
    const fromSource = ["run", ...flags, path(module)];
    const args = root.href === REPOSITORY_ROOT.href ? fromBundle(module, fromSource) : fromSource;
    return `exec '${[Deno.execPath(), ...args].join("' '")}' "$@"`;
  };
  const servers = Object.entries(SERVERS).map(([name, module]) =>
    `${name}) shift; echo $$ >> '${folder}/pids'; ${run(module)} ;;`
  );
  const other = `*) ${run("felix.ts")} ;;`;
  const script = ["#!/bin/sh", 'case "$1" in', ...servers, other, "esac", ""].join("\n");
  await Deno.writeTextFile(`${folder}/felix`, script, { mode: 0o755 });
  // A page's commands must reach no other machine or user. A test that needs one writes a fake.
  for (const name of ["ssh", "scp", "sudo"]) {
    const refusal = `#!/bin/sh\necho "this test has no fake of ${name}" >&2\nexit 1\n`;
    await Deno.writeTextFile(`${folder}/${name}`, refusal, { mode: 0o755 });
  }
}

/** Kills the servers listed in `folder/pids`, and waits for the processes in `started`. */
export async function stopServers(
  folder: string,
  started: readonly Deno.ChildProcess[],
): Promise<void> {
  const pids = await Deno.readTextFile(`${folder}/pids`).catch(() => "");
  for (const pid of pids.split("\n").filter((line) => line !== "")) {
    try {
      Deno.kill(Number(pid), "SIGKILL");
    } catch {
      // The process has already exited.
    }
  }
  await Promise.all(started.map(({ status }) => status));
}

/** A shell session in one folder; exported variables persist between commands. */
export class Shell {
  readonly #folder: string;
  readonly #env: Readonly<Record<string, string>>;
  #exported = "";

  /** `commands` is a folder that is prepended to PATH; `env` holds extra environment variables. */
  constructor(folder: string, commands: string, env: Readonly<Record<string, string>> = {}) {
    this.#folder = folder;
    const { INIT_CWD: _, ...clean } = cleanEnvironment({ ...env, NO_COLOR: "1" });
    this.#env = { ...clean, PATH: `${commands}:${clean["PATH"]}`, FELIX_CLI_CONFIG: "none" };
  }

  /** Runs shell code and returns its output. @throws {ServerFailed} a command failed */
  async type(code: string): Promise<string> {
    const { success, stdout, stderr } = await this.#bash(code).output();
    const decoder = new TextDecoder();
    if (!success) throw new ServerFailed(`${code}\n${decoder.decode(stderr)}`);
    for (const [line] of code.matchAll(/^export .*$/gm)) this.#exported += `${line}\n`;
    return decoder.decode(stdout);
  }

  /** Starts a long-running command, with its output sent to `log`. */
  leave(code: string, log: string): Deno.ChildProcess {
    return this.#bash(`exec > '${log}' 2>&1\n${code}`, "null").spawn();
  }

  #bash(code: string, output: "piped" | "null" = "piped"): Deno.Command {
    return new Deno.Command("bash", {
      args: ["-euo", "pipefail", "-c", `${this.#exported}${code}`],
      cwd: this.#folder,
      clearEnv: true,
      env: this.#env,
      stdin: "null",
      ...(output === "piped" ? { signal: AbortSignal.timeout(TIMEOUT_MS) } : {}),
      stdout: output,
      stderr: output,
    });
  }
}
