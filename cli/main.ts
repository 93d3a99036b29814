/**
 * The command `felix`: streams, caches, counters and queues from a terminal or a script.
 *
 * @example
 * ```ts
 * import { runFelix } from "@felix/cli";
 *
 * Deno.exit(await runFelix(["group", "ls", "events"]));
 * ```
 *
 * @module
 */
// The only client module that writes to the terminal or reads from it.

import { dirname } from "node:path";
import process from "node:process";
import type { Recovery, RecoveryRequest, ServerRepairs } from "./cluster/server_repairs.ts";
import { OutputClosedError } from "./host.ts";
import type { ServeConsole } from "./host.ts";
import { serveMetrics } from "./metrics_server.ts";
import { runCommand } from "./run_command.ts";

export type { Recovery, RecoveryRequest, ServeConsole, ServerRepairs };

/** Writes synchronously, so that the output survives an immediate exit. */
function write(stream: { writeSync(bytes: Uint8Array): number }, text: string | Uint8Array): void {
  let bytes = typeof text === "string" ? new TextEncoder().encode(text) : text;
  try {
    while (bytes.length > 0) bytes = bytes.subarray(stream.writeSync(bytes));
  } catch (error) {
    if (error instanceof Deno.errors.BrokenPipe) throw new OutputClosedError();
    throw error;
  }
}

async function* read(path: string | undefined): AsyncIterable<Uint8Array> {
  yield* path === undefined ? Deno.stdin.readable : (await Deno.open(path)).readable;
}

function onStop(stop: () => void): () => void {
  const signals = Deno.build.os === "windows"
    ? ["SIGINT"] as const
    : ["SIGINT", "SIGTERM"] as const;
  const forget = () => signals.forEach((signal) => Deno.removeSignalListener(signal, listener));
  const listener = (): void => {
    forget();
    stop();
  };
  for (const signal of signals) Deno.addSignalListener(signal, listener);
  return forget;
}

/** Replaces a file atomically. */
async function writePrivateFile(path: string, text: string): Promise<void> {
  await Deno.mkdir(dirname(path), { recursive: true, mode: 0o700 });
  const unfinished = `${path}.${process.pid}`;
  await Deno.writeTextFile(unfinished, text, { mode: 0o600 });
  await Deno.rename(unfinished, path);
}

/**
 * Runs `felix ARGS` and resolves to the exit code. `others` maps commands implemented elsewhere to
 * their help text. Needs `--allow-net`, `--allow-env` and `--allow-read`, and `--allow-write` for
 * `felix context`. `felix console` works only with `serveConsole`, and `felix cluster recover` and
 * `create-admin` only with `loadRepairs`. `ownerWarning` gives the text for standard error after a
 * command has written to a server's directory.
 */
export async function runFelix(
  args: readonly string[],
  others: Readonly<Record<string, string>> = {},
  serveConsole?: ServeConsole,
  loadRepairs?: () => Promise<ServerRepairs>,
  ownerWarning?: (directory: string) => Promise<string>,
): Promise<number> {
  // `deno task` runs in the project root and passes the caller's directory in INIT_CWD.
  const { INIT_CWD } = process.env;
  if (INIT_CWD !== undefined) Deno.chdir(INIT_CWD);
  return await runCommand(
    {
      environment: process.env,
      isOutputTerminal: Deno.stdout.isTerminal(),
      isInputTerminal: Deno.stdin.isTerminal(),
      out: (text) => write(Deno.stdout, text),
      err: (text) => write(Deno.stderr, text),
      confirm: (question) => confirm(question),
      readFile: (path) => Deno.readFile(path),
      writePrivateFile,
      read,
      onStop,
      serveMetrics,
      serveConsole,
      loadRepairs,
      ownerWarning,
    },
    args,
    others,
  );
}

if (import.meta.main) Deno.exit(await runFelix(Deno.args));
