// Runs the `felix` command through one interface, either in the test's process or as a subprocess
// per call. The latter is for pipes, signals and the working directory. Results include the exit
// code.

import { assert, assertEquals } from "@std/assert";
import { dirname, resolve } from "@std/path";
import { Call } from "../../cli/call.ts";
import { parseCommandLine } from "../../cli/command_line.ts";
import { COMMANDS } from "../../cli/commands.ts";
import { exitCodeOf } from "../../cli/exit_code.ts";
import type { CommandHost } from "../../cli/host.ts";
import { runCommand } from "../../cli/run_command.ts";
import { routeTo } from "./dev_client.ts";
import { REPOSITORY_ROOT } from "./repository.ts";
import type { DevBroker } from "./servers.ts";
import { TEST_TRANSPORT } from "./test_transport.ts";

export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Runs `felix` with a command line and optional standard input. */
export type Felix = (line: string, input?: string) => Promise<Outcome>;

/** Path of the `deno.json` that defines the `felix` task. */
export const MANIFEST = new URL("deno.json", REPOSITORY_ROOT).pathname;

/** A shell's environment, without the directory that this test's task was run from. */
export function shellEnvironment(): Record<string, string> {
  const inherited = Object.entries(Deno.env.toObject());
  return Object.fromEntries(
    inherited.filter(([name]) => name !== "INIT_CWD" && !name.startsWith("FELIX_")),
  );
}

/**
 * Runs the command in this process, as if from `directory`. Files that the client opens itself,
 * such as a token or certificate, need absolute paths.
 */
export function felixIn(directory: string, env: Readonly<Record<string, string>> = {}): Felix {
  return async (line, input = "") => {
    let out = "";
    let err = "";
    const decoder = new TextDecoder();
    const host: CommandHost = {
      environment: { FELIX_CLI_CONFIG: `${directory}/none`, ...env },
      isOutputTerminal: false,
      isInputTerminal: false,
      out: (text) => void (out += typeof text === "string" ? text : decoder.decode(text)),
      err: (text) => void (err += text),
      confirm: () => false,
      readFile: (path) => Deno.readFile(resolve(directory, path)),
      async writePrivateFile(path, text) {
        const file = resolve(directory, path);
        await Deno.mkdir(dirname(file), { recursive: true });
        await Deno.writeTextFile(file, text, { mode: 0o600 });
      },
      async *read(path) {
        yield path === undefined
          ? new TextEncoder().encode(input)
          : await Deno.readFile(resolve(directory, path));
      },
    };
    const code = await runCommand(host, line.split(" "));
    return { code, out, err };
  };
}

/** Runs the command in this process, with environment variables that select `broker`. */
export function felixAt({ state, broker, tenant, token, caFile }: DevBroker): Felix {
  return felixIn(state, {
    FELIX_BROKERS: broker,
    FELIX_AUTH_TENANT: tenant,
    FELIX_AUTH_TOKEN: token,
    FELIX_CA_FILE: caFile,
  });
}

/** Standard input: all of it, or its pieces as they arrive. */
export type Input = string | Uint8Array | AsyncIterable<Uint8Array>;

/** Runs a command on a broker's data. After a failure, `err` ends with the error's message. */
export type ConnectedFelix = (line: string, input?: Input) => Promise<Outcome>;

/** The size of the pieces in which a file is read. */
const PIECE_BYTES = 64 * 1024;

/** Runs commands over the test's own transport, so that `broker` may be in memory. */
export function felixConnectedTo(broker: DevBroker, token = broker.token): ConnectedFelix {
  return async (line, input = "") => {
    let out = "";
    let err = "";
    const host: Partial<CommandHost> = {
      out: (text) => void (out += typeof text === "string" ? text : new TextDecoder().decode(text)),
      err: (text) => void (err += text),
      async *read() {
        const given = typeof input === "string" ? new TextEncoder().encode(input) : input;
        if (!(given instanceof Uint8Array)) return yield* given;
        for (let at = 0; at < given.length; at += PIECE_BYTES) {
          yield given.subarray(at, at + PIECE_BYTES);
        }
      },
    };
    try {
      const parsed = parseCommandLine(COMMANDS, line.split(" "));
      assert("command" in parsed);
      const call = new Call(host as CommandHost, parsed.args, parsed.flags);
      const { broker: addresses, tenant, namespace } = broker;
      const options = { addresses, tenant, namespace, token, serverName: "localhost" };
      call.connectOptions = () =>
        Promise.resolve({ ...options, transport: TEST_TRANSPORT, ...routeTo(broker) });
      await parsed.command.run(call);
      return { code: 0, out, err };
    } catch (error) {
      return { code: exitCodeOf(error), out, err: `${err}${(error as Error).message}` };
    }
  };
}

/** `deno task felix`, called from `directory`. */
export function felixTaskIn(directory: string, env: Readonly<Record<string, string>> = {}): Felix {
  return async (line, input = "") => {
    const child = new Deno.Command(Deno.execPath(), {
      args: ["task", "--quiet", "--config", MANIFEST, "felix", ...line.split(" ")],
      cwd: directory,
      clearEnv: true,
      // Ignore the configuration of the user who runs the test.
      env: { ...shellEnvironment(), NO_COLOR: "1", FELIX_CLI_CONFIG: `${directory}/none`, ...env },
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const writer = child.stdin.getWriter();
    // A command that reads nothing may exit before its input is written.
    await writer.write(new TextEncoder().encode(input)).catch(() => undefined);
    await writer.close().catch(() => undefined);
    const { code, stdout, stderr } = await child.output();
    const decoder = new TextDecoder();
    return { code, out: decoder.decode(stdout), err: decoder.decode(stderr) };
  };
}

/** Runs a command that must succeed; returns its output. */
export async function done(felix: Felix, line: string, input?: string): Promise<string> {
  const { code, out, err } = await felix(line, input);
  // A backup or restore reports its progress if it takes seconds, as on a busy machine.
  const problems = err.replaceAll(/^\d+ of \d+ shards, .* in .*\n/gm, "");
  assertEquals([code, problems], [0, ""], line);
  return out;
}

/** Runs a command that must fail with `code`; returns its error output. */
export async function fails(felix: Felix, code: number, line: string): Promise<string> {
  const outcome = await felix(line);
  assertEquals([outcome.code, outcome.out], [code, ""], `${line}: ${outcome.err}`);
  return outcome.err;
}
