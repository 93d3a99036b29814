// Three members of a control plane on this machine, each a process of its own. Rule: a member that
// ends by itself comes back, so that one can be killed to see what happens.

import { BUILD_PERMISSIONS } from "@felix/console";
import { variablesOf } from "./local_members.ts";
import type { LocalGroup, LocalMember } from "./local_members.ts";

const RESTART_MS = 1000;
/** For a bundle, instead of the repository's configuration; whoever installed it may have some. */
const BUNDLED = ["--no-config", "--unstable-no-legacy-abort"];

/** How the processes are run. */
export interface GroupOptions {
  readonly group: LocalGroup;
  readonly directory: string;
  /** A member has another process now. */
  readonly changed: () => void;
  readonly err: (text: string) => void;
}

/** Runs the members. */
export class LocalProcesses {
  /** The process of each member, by id. */
  readonly pids = new Map<number, number>();
  readonly #options: GroupOptions;
  readonly #children = new Map<number, Deno.ChildProcess>();
  #isStopping = false;

  constructor(options: GroupOptions) {
    this.#options = options;
  }

  /** Runs all members until `stop`; resolves to the exit code. */
  async run(): Promise<number> {
    const codes = await Promise.all(this.#options.group.members.map((each) => this.#keep(each)));
    return Math.max(...codes);
  }

  /** Has every member leave. */
  stop(): void {
    this.#isStopping = true;
    this.#tell("SIGTERM");
  }

  /** Has every member look at its files again. */
  reload(): void {
    this.#tell("SIGHUP");
  }

  #tell(signal: Deno.Signal): void {
    for (const child of this.#children.values()) child.kill(signal);
  }

  /** Runs one member again and again; resolves to the code that it ended with for good. */
  async #keep(member: LocalMember): Promise<number> {
    for (;;) {
      const child = this.#start(member);
      const { code, signal } = await child.status;
      this.#children.delete(member.id);
      // Settings or an address that is taken: the next time would end in the same way.
      if (this.#isStopping || (signal === null && code !== 0 && code !== 70)) {
        if (!this.#isStopping) this.stop();
        return code;
      }
      this.#options.err(
        `controlplane: member ${member.id} exited (${signal ?? code}); restarting\n`,
      );
      await new Promise((resolve) => setTimeout(resolve, RESTART_MS));
      if (this.#isStopping) return 0;
    }
  }

  #start(member: LocalMember): Deno.ChildProcess {
    const { group, directory, changed } = this.#options;
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--quiet",
        "--no-prompt",
        "--allow-net",
        "--allow-read",
        "--allow-write",
        "--allow-env",
        ...BUILD_PERMISSIONS,
        ...Deno.mainModule.endsWith(".js") ? BUNDLED : [],
        Deno.mainModule,
      ],
      env: { ...variablesOf(group, member, directory), FELIX_STOP_WITH_STDIN: "true" },
      // Held open for as long as this process lives: the member leaves when it closes.
      stdin: "piped",
      stdout: "inherit",
      stderr: "inherit",
    }).spawn();
    this.#children.set(member.id, child);
    this.pids.set(member.id, child.pid);
    changed();
    return child;
  }
}
