// Runs `felix raft` against the real process and disk. The only file in the package that prints.

import { RealDisk } from "@felix/storage";
import { randomBytes } from "node:crypto";
import { resolve } from "@std/path";
import process from "node:process";
import { runRaftCommand } from "./run_command.ts";

/** Runs `felix raft ARGS` and returns the exit code. */
export async function runRaft(args: readonly string[]): Promise<number> {
  // `deno task` runs in the project root and passes the caller's directory in INIT_CWD.
  const here = (path: string) => resolve(process.env.INIT_CWD ?? process.cwd(), path);
  const print = (stream: { writeSync(bytes: Uint8Array): number }) => (text: string) => {
    stream.writeSync(new TextEncoder().encode(text));
  };
  return await runRaftCommand({
    disk: new RealDisk(),
    variable: (name) => Deno.env.get(name),
    readFile: (path) => Deno.readFileSync(here(path)),
    writeFile: (path, bytes) => Deno.writeFileSync(here(path), bytes, { mode: 0o600 }),
    newJournalId: () => randomBytes(16).toString("hex"),
    out: print(Deno.stdout),
    err: print(Deno.stderr),
  }, args);
}
