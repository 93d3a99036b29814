// The example's replicated store as three processes on loopback, each of which can be killed,
// frozen, wiped and started again.

import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";

/** A member's `/status` response. */
export interface StoreStatus {
  readonly role: string;
  readonly leader: number;
  readonly lastIndex: number;
  readonly applied: number;
  readonly voteWithheld: boolean;
  readonly notReady: string | null;
  /** SHA-256 of the member's entire state. */
  readonly state: string;
}

export class StoreProcess {
  #process: ServerProcess | null = null;
  frozen = false;
  settings: Readonly<Record<string, string>> = {};

  constructor(
    readonly id: number,
    readonly directory: string,
    readonly port: number,
    readonly peers: string,
    readonly initialState: "new" | "existing" = "new",
  ) {}

  /** The process id; 0 if the member is not running. */
  get pid(): number {
    return this.#process?.pid ?? 0;
  }

  get output(): string {
    return `${this.#process?.stdout ?? ""}${this.#process?.stderr ?? ""}`;
  }

  /** The Raft variables for the process and for `felix raft`. */
  get environment(): Record<string, string> {
    return {
      FELIX_RAFT_NODE_ID: `${this.id}`,
      FELIX_RAFT_DATA_DIR: this.directory,
      FELIX_RAFT_PEERS: this.peers,
      FELIX_RAFT_CLUSTER_ID: "test",
      FELIX_RAFT_PEER_TOKEN: "a token for three members of a test",
    };
  }

  /** `host:port` of the member's Raft listener. */
  get address(): string {
    return this.peers.split(",").find((peer) => peer.startsWith(`${this.id}=`))!.split("=")[1]!;
  }

  /** Starts the process, which rejoins the group by itself. */
  start(): void {
    this.#process = new ServerProcess({
      module: "examples/replicated_store.ts",
      env: {
        ...this.environment,
        PORT: `${this.port}`,
        FELIX_RAFT_BIND_ADDR: this.address,
        FELIX_RAFT_INITIAL_CLUSTER_STATE: this.initialState,
        FELIX_RAFT_SNAPSHOT_LOGS_SINCE_LAST: "200",
        FELIX_RAFT_LOGS_KEPT_BEHIND_SNAPSHOT: "100",
        ...this.settings,
      },
    });
  }

  async kill(): Promise<void> {
    this.thaw();
    await this.#process?.kill();
    this.#process = null;
  }

  /** Stops the member gracefully, so that it hands over leadership. */
  async stop(): Promise<void> {
    this.thaw();
    await this.#process?.stop();
    this.#process = null;
  }

  freeze(): void {
    this.frozen = true;
    this.#process?.signal("SIGSTOP");
  }

  thaw(): void {
    if (this.frozen) this.#process?.signal("SIGCONT");
    this.frozen = false;
  }

  /** Writes `value`. Returns the write's log index if it is acknowledged, otherwise `null`. */
  async put(key: string, value: string): Promise<number | null> {
    try {
      const response = await this.#fetch(`/keys/${key}`, { method: "PUT", body: value });
      const { index } = await response.json() as { index?: number };
      return response.ok ? index! : null;
    } catch {
      return null;
    }
  }

  /** Fetches the member's status; fails if it does not respond. */
  async status(): Promise<StoreStatus> {
    return await (await this.#fetch("/status")).json() as StoreStatus;
  }

  /** Reads `key` from this member's local state. */
  async local(key: string): Promise<string | null> {
    const response = await this.#fetch(`/keys/${key}?local`);
    const text = await response.text();
    return response.ok ? text : null;
  }

  #fetch(path: string, options: RequestInit = {}): Promise<Response> {
    const signal = AbortSignal.timeout(12_000);
    return fetch(`http://127.0.0.1:${this.port}${path}`, { ...options, signal });
  }
}

/** Three members with folders below `directory`. */
export async function threeMembers(
  directory: string,
  initialState: "new" | "existing" = "new",
): Promise<StoreProcess[]> {
  const ports = await freePorts(6);
  const peers = [1, 2, 3].map((id) => `${id}=127.0.0.1:${ports[id + 2]}`).join(",");
  return [1, 2, 3].map((id) =>
    new StoreProcess(id, `${directory}/${id}`, ports[id - 1]!, peers, initialState)
  );
}

/** A disposable that kills all members, so that a failing test leaves none running. */
export function endOf(members: readonly StoreProcess[]): AsyncDisposable {
  return {
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(members.map((member) => member.kill()));
    },
  };
}

/** Waits until all members are ready and have equal state; returns their common status. */
export async function agreed(members: readonly StoreProcess[]): Promise<StoreStatus> {
  return await poll(async () => {
    const all = await Promise.all(members.map((member) => member.status()));
    const [first] = all;
    const same = all.every(({ applied, state, notReady }) =>
      applied === first!.applied && state === first!.state && notReady === null
    );
    return same ? first! : null;
  }, { what: "agreement of all members", deadlineMs: 60_000 });
}
