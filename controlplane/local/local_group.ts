// Runs the members of a local control plane as child processes. Rule: a member that crashes or is
// killed is restarted, so that a developer can watch a failover.

import { BUILD_PERMISSIONS } from "@felix/console";
import type { Supervisor } from "@felix/service";
import { variablesOf } from "./local_members.ts";
import type { LocalGroup } from "./local_members.ts";

const RESTART_MS = 1000;
/** Deno flags that make a bundle ignore the configuration of the project that installed it. */
const BUNDLED = ["--no-config", "--unstable-no-legacy-abort"];

/** The local control plane members to run, and callbacks for their starts and errors. */
export interface GroupOptions {
  readonly group: LocalGroup;
  readonly directory: string;
  /** Called on every start and restart of a member. */
  readonly started: (id: number, pid: number) => void;
  readonly err: (text: string) => void;
}

/** Runs all members until `supervisor` stops; resolves to the exit code. */
export async function runMembers(
  supervisor: Supervisor,
  { group, directory, started, err }: GroupOptions,
): Promise<number> {
  const args = [
    "run",
    "--quiet",
    "--no-prompt",
    ...["net", "read", "write", "env", "sys"].map((name) => `--allow-${name}`),
    ...BUILD_PERMISSIONS,
    ...Deno.mainModule.endsWith(".js") ? BUNDLED : [],
    Deno.mainModule,
  ];
  await Promise.all(group.members.map(async (member) => {
    while (!supervisor.stopping.aborted) {
      const child = supervisor.start(args, variablesOf(group, member, directory));
      started(member.id, child.process.pid);
      const { code, signal } = await child.status;
      // An exit code other than 0 or 70 means invalid settings or an address in use. A restart
      // would fail in the same way, so stop all members.
      if (signal === null && code !== 0 && code !== 70) supervisor.stop(code);
      if (supervisor.stopping.aborted) return;
      err(`controlplane: member ${member.id} exited (${signal ?? code}); restarting\n`);
      await supervisor.pause(RESTART_MS);
    }
  }));
  return await supervisor.ended;
}
