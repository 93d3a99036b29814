// The command `felix raft` on this machine. Rule: the only file of the room that prints.

import { RealDisk } from "@felix/storage";
import { randomBytes } from "node:crypto";
import { resolve } from "@std/path";
import process from "node:process";
import { runRaftCommand } from "./run_command.ts";

/** Runs `felix raft ARGS`; the exit code. */
export async function runRaft(args: readonly string[]): Promise<number> {
  // A task runs in the project's directory and says here where it was called.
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
