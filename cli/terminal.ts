// The host of a command that runs as a process: its terminal, files and signals.

import { dirname } from "node:path";
import process from "node:process";
import { OutputClosedError } from "./host.ts";
import type { CommandHost } from "./host.ts";
import { serveMetrics } from "./metrics_server.ts";
import { SETTINGS_FILE_BYTES, whole } from "./streams/input.ts";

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

/** The host that reads and writes this process's terminal and files. */
export function terminalHost(): CommandHost {
  return {
    environment: process.env,
    isOutputTerminal: Deno.stdout.isTerminal(),
    isInputTerminal: Deno.stdin.isTerminal(),
    out: (text) => write(Deno.stdout, text),
    err: (text) => write(Deno.stderr, text),
    confirm: (question) => confirm(question),
    readFile: (path) => whole(read(path), SETTINGS_FILE_BYTES, path),
    writePrivateFile,
    read,
    onStop,
    serveMetrics,
  };
}
