// The offline `felix log` command. It is in this package rather than the client CLI because it
// reads log files directly, and the client must not depend on storage. No other file in this
// package prints.

import process from "node:process";
import { RealDisk } from "../disk/real_disk.ts";
import { ownerWarning } from "./owner_warning.ts";
import { runCommand } from "./run_command.ts";

const OUTPUT_BUFFER_CHARACTERS = 64 * 1024;

class Output {
  #pending = "";

  constructor(readonly stream: { writeSync(bytes: Uint8Array): number }) {}

  write(text: string): void {
    this.#pending += text;
    if (this.#pending.length >= OUTPUT_BUFFER_CHARACTERS) this.flush();
  }

  flush(): void {
    let bytes = new TextEncoder().encode(this.#pending);
    this.#pending = "";
    while (bytes.length > 0) bytes = bytes.subarray(this.stream.writeSync(bytes));
  }
}

/** Runs `felix log ...` and returns the exit code. */
export async function runLogCommand(args: readonly string[]): Promise<number> {
  const out = new Output(Deno.stdout);
  const err = new Output(Deno.stderr);
  const code = await runCommand({
    disk: new RealDisk(),
    nowMicros: () => Date.now() * 1000,
    // `deno task` runs in the project directory and puts the caller's in INIT_CWD.
    here: process.env.INIT_CWD ?? process.cwd(),
    owner: `felix log, pid ${process.pid}`,
    ownerWarning,
    out: (text) => out.write(text),
    err: (text) => err.write(text),
  }, args);
  out.flush();
  err.flush();
  return code;
}

if (import.meta.main) {
  try {
    Deno.exit(await runLogCommand(Deno.args));
  } catch (error) {
    // The reader closed the pipe, as `head` does.
    if (!(error instanceof Deno.errors.BrokenPipe)) throw error;
    Deno.exit(0);
  }
}
