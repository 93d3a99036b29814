// Runs the members of a local control plane without their launcher, which starts all of them from
// one checkout. A test can then upgrade them one by one.

import { assertEquals } from "@std/assert";
import { openLocalGroup, variablesOf } from "../../controlplane/local/local_members.ts";
import type { LocalGroup, LocalMember } from "../../controlplane/local/local_members.ts";
import { OperatorAccess } from "../../controlplane/local/operator_access.ts";
import { poll } from "../support/poll.ts";
import { print } from "../support/print.ts";
import { ServerFailed, ServerProcess } from "../support/server_process.ts";
import type { LocalControlPlane } from "./local_control_plane.ts";

/** The processes of a control plane's members. Disposing of it kills them. */
export class SeparateMembers implements AsyncDisposable {
  readonly #plane: LocalControlPlane;
  readonly #group: LocalGroup;
  readonly #processes = new Map<number, ServerProcess>();
  readonly #pids = new Map<number, number>();
  readonly #access: OperatorAccess;

  /** Takes over the state of `plane`, which must be stopped, and renews its tokens. */
  constructor(plane: LocalControlPlane) {
    this.#plane = plane;
    this.#group = openLocalGroup(plane.state, plane.apis.length);
    this.#access = new OperatorAccess({
      group: this.#group,
      scheme: "http",
      directory: plane.state,
      pids: this.#pids,
      reached: () => {},
      err: print,
    });
  }

  get members(): readonly LocalMember[] {
    return this.#group.members;
  }

  /** Starts every member with the code in `root`, and waits until all are ready. */
  async start(root: string): Promise<void> {
    for (const member of this.members) this.#spawn(member, root);
    await this.#ready();
  }

  /** Restarts one member with the code in `root`, by default this checkout's. */
  async restart(member: LocalMember, root?: string): Promise<void> {
    assertEquals(await this.#processes.get(member.id)!.stop(), 0);
    this.#spawn(member, root);
    await this.#ready();
  }

  #spawn(member: LocalMember, root?: string): void {
    const env = { ...this.#plane.env, ...variablesOf(this.#group, member, this.#plane.state) };
    const process = new ServerProcess({ module: "controlplane/main.ts", root, env });
    this.#processes.set(member.id, process);
    this.#pids.set(member.id, process.pid);
    this.#access.refresh();
  }

  async #ready(): Promise<void> {
    for (const { id, metrics } of this.members) {
      const isReady = async () => {
        const response = await fetch(`http://127.0.0.1:${metrics}/ready`);
        await response.body?.cancel();
        return response.ok;
      };
      await poll(isReady, { deadlineMs: 60_000 }).catch((cause) => {
        const { stdout, stderr } = this.#processes.get(id)!;
        throw new ServerFailed(`member ${id} is not ready: ${stdout}${stderr}`, { cause });
      });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#access.close();
    await Promise.all(this.#processes.values().map((process) => process.kill()));
  }
}
