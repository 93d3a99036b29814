// Runs the members of a local control plane without their launcher, which starts all of them from
// one checkout. A test can then upgrade them one by one. The token files are no longer renewed.

import { assertEquals } from "@std/assert";
import { poll } from "../support/poll.ts";
import { ServerFailed, ServerProcess } from "../support/server_process.ts";
import type { LocalControlPlane } from "./local_control_plane.ts";

type Member = LocalControlPlane["members"][number];

/** The processes of a control plane's members. Disposing of it kills them. */
export class SeparateMembers implements AsyncDisposable {
  readonly members: readonly Member[];
  readonly #plane: LocalControlPlane;
  readonly #peerToken = crypto.randomUUID();
  readonly #processes = new Map<number, ServerProcess>();

  constructor(plane: LocalControlPlane) {
    this.#plane = plane;
    this.members = plane.members;
  }

  /** Stops the launcher, starts every member with the code in `root`, and waits for them. */
  async takeOver(root: string): Promise<void> {
    await this.#plane.stop();
    for (const member of this.members) this.#spawn(member, root);
    await this.#ready();
  }

  /** Restarts one member with the code in `root`, by default this checkout's. */
  async restart(member: Member, root?: string): Promise<void> {
    assertEquals(await this.#processes.get(member.id)!.stop(), 0);
    this.#spawn(member, root);
    await this.#ready();
  }

  #spawn({ id, api, metrics, raft }: Member, root?: string): void {
    const env = {
      ...this.#plane.env,
      FELIX_CONTROLPLANE_BIND: new URL(api).host,
      FELIX_CONTROLPLANE_METRICS_BIND: new URL(metrics).host,
      FELIX_SHUTDOWN_PREDRAIN_MS: "0",
      FELIX_RAFT_CLUSTER_ID: "local",
      FELIX_RAFT_NODE_ID: String(id),
      FELIX_RAFT_PEERS: this.members.map((each) => `${each.id}=${each.raft}`).join(","),
      FELIX_RAFT_PEER_TOKEN: this.#peerToken,
      FELIX_RAFT_BIND_ADDR: raft,
      FELIX_RAFT_DATA_DIR: `${this.#plane.state}/member-${id}`,
    };
    this.#processes.set(id, new ServerProcess({ module: "controlplane/main.ts", root, env }));
  }

  async #ready(): Promise<void> {
    for (const { id, metrics } of this.members) {
      const isReady = async () => {
        const response = await fetch(`${metrics}/ready`);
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
    await Promise.all(this.#processes.values().map((process) => process.kill()));
  }
}
