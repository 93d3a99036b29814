// `felix raft` in the process of the test, with the variables of one member.

import { RealDisk } from "@felix/storage";
import { runRaftCommand } from "../../../raft/command/run_command.ts";

export interface RaftOutcome {
  readonly code: number;
  readonly text: string;
}

/** Runs `felix raft ARGS` with these environment variables. */
export async function raftCommand(
  environment: Readonly<Record<string, string>>,
  args: readonly string[],
): Promise<RaftOutcome> {
  let out = "";
  let err = "";
  const code = await runRaftCommand({
    disk: new RealDisk(),
    variable: (name) => environment[name],
    readFile: (path) => Deno.readFileSync(path),
    writeFile: (path, bytes) => Deno.writeFileSync(path, bytes),
    newJournalId: () => crypto.randomUUID().replaceAll("-", ""),
    out: (text) => void (out += text),
    err: (text) => void (err += text),
  }, args);
  return { code, text: code === 0 ? out : err };
}
