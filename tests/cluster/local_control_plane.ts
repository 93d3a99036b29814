// A control plane for tests: one in-memory process, as with `deno task controlplane --memory`, or a
// group of three, optionally with restored state.

import { assertEquals } from "@std/assert";
import { ServerFailed, ServerProcess } from "../support/server_process.ts";
import type { ServerProcessOptions } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import type { TemporaryFolder } from "../support/temporary_folder.ts";

/** Timeout for probing a control plane member; a running one responds well within it. */
const SILENCE_MS = 500;
const MODULE = "controlplane/main.ts";
const FREE_PORTS = {
  FELIX_CONTROLPLANE_BIND: "127.0.0.1:0",
  FELIX_CONTROLPLANE_METRICS_BIND: "127.0.0.1:0",
  FELIX_BOOTSTRAP_BIND_ADDR: "127.0.0.1:0",
};

interface AccessFile {
  readonly members: readonly {
    readonly id: number;
    readonly api: string;
    readonly raft: string;
    readonly metrics: string;
    readonly pid: number;
  }[];
  readonly tokenFile: string;
  readonly clientTokenFile: string;
}

/** Starts one in-memory control plane on free ports, without waiting for it. */
export function spawnControlPlane(state: string, env: Readonly<Record<string, string>>) {
  const args = ["--memory", "--state", state];
  return new ServerProcess({ module: MODULE, args, env: { ...FREE_PORTS, ...env } });
}

/** A running control plane. Disposing of it kills its processes and removes its files. */
export class LocalControlPlane implements AsyncDisposable {
  #process: ServerProcess;
  readonly #options: ServerProcessOptions;
  readonly #folder: TemporaryFolder;
  #access: AccessFile;
  readonly #suspended = new Set<number>();

  private constructor(
    options: ServerProcessOptions,
    process: ServerProcess,
    folder: TemporaryFolder,
    access: AccessFile,
  ) {
    this.#process = process;
    this.#options = options;
    this.#folder = folder;
    this.#access = access;
  }

  /**
   * Starts a control plane with the extra variables `env`, and waits for an operator token. With
   * `restore` it has three members; the callback may fill the state directory or leave it empty.
   */
  static async start(
    env: Readonly<Record<string, string>> = {},
    restore?: (state: string) => Promise<void>,
    root?: string,
  ): Promise<LocalControlPlane> {
    const folder = await temporaryFolder();
    const state = `${folder.path}/.felix/controlplane`;
    await restore?.(state);
    const options = {
      module: MODULE,
      args: [restore === undefined ? "--memory" : "--peers", "--state", state],
      env: {
        ...FREE_PORTS,
        // The fake brokers that tests register send no heartbeats, and must not expire.
        FELIX_NODE_EXPIRY_TIMEOUT_MS: "3600000",
        ...env,
      },
    };
    const process = new ServerProcess({ ...options, root });
    try {
      const access = await process.serving<AccessFile>(`${state}/controlplane.json`);
      return new LocalControlPlane(options, process, folder, access);
    } catch (error) {
      await process.kill();
      await folder[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The control plane's working directory, which contains `.felix/`. */
  get directory(): string {
    return this.#folder.path;
  }

  /** The variables with which it was started. */
  get env(): ServerProcessOptions["env"] {
    return this.#options.env;
  }

  get logs(): string {
    return this.#process.stdout + this.#process.stderr;
  }

  get api(): string {
    return this.#access.members[0]!.api;
  }

  get apis(): string[] {
    return this.#access.members.map(({ api }) => api);
  }

  /** The API address of a member that responds; one of a group may be down. */
  async reachableApi(): Promise<string> {
    for (const api of this.apis.length === 1 ? [] : this.apis) {
      const signal = AbortSignal.timeout(SILENCE_MS);
      const response = await fetch(`${api}/v1/system/info`, { signal }).catch(() => null);
      await response?.body?.cancel();
      if (response !== null) return api;
    }
    return this.api;
  }

  async stop(): Promise<void> {
    await this.#process.stop();
  }

  async restart(): Promise<void> {
    await this.stop();
    await Deno.remove(`${this.state}/controlplane.json`).catch(() => {});
    this.#process = new ServerProcess(this.#options);
    this.#access = await this.#process.serving(`${this.state}/controlplane.json`);
  }

  /** Freezes every member. */
  suspend(): void {
    for (const { pid } of this.members) {
      this.#suspended.add(pid);
      Deno.kill(pid, "SIGSTOP");
    }
  }

  /** Unfreezes every member. */
  resume(): void {
    for (const pid of this.#suspended) Deno.kill(pid, "SIGCONT");
    this.#suspended.clear();
  }

  /** Kills the group's leader, which is restarted automatically. */
  async killLeader(): Promise<void> {
    const { leader } = JSON.parse((await this.send(this.api, "GET", "/v1/system/raft")).text);
    const member = this.members.find(({ id }) => id === leader);
    if (member === undefined) throw new ServerFailed(`no member leads: ${leader}`);
    Deno.kill(member.pid, "SIGKILL");
  }

  /** The members, with their current process ids. */
  get members(): AccessFile["members"] {
    this.#access = JSON.parse(Deno.readTextFileSync(`${this.state}/controlplane.json`));
    return this.#access.members;
  }

  /** The state directory of all members. */
  get state(): string {
    return `${this.directory}/.felix/controlplane`;
  }

  /** File with a token for brokers and operators, renewed before it expires. */
  get tokenFile(): string {
    return this.#access.tokenFile;
  }

  /** Returns a client token with all permissions. */
  async clientToken(): Promise<string> {
    return (await Deno.readTextFile(this.#access.clientTokenFile)).trim();
  }

  async token(): Promise<string> {
    return (await Deno.readTextFile(this.#access.tokenFile)).trim();
  }

  async bootstrap(): Promise<{ url: string; token: string }> {
    const members = await Deno.readTextFile(`${this.state}/members.json`);
    const port = /"bootstrap":(\d+)/.exec(this.#process.stdout)![1];
    return { url: `http://127.0.0.1:${port}`, token: JSON.parse(members).bootstrapToken };
  }

  /** Sends a request as the operator to the member at `api`. */
  async send(api: string, method: string, path: string, body?: object) {
    const response = await fetch(api + path, {
      method,
      headers: {
        authorization: `Bearer ${await this.token()}`,
        "content-type": "application/json",
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: response.status, text: await response.text() };
  }

  /** Registers a fake broker with its own address. */
  async register(id: string, port: number): Promise<void> {
    const { status, text } = await this.send(this.api, "POST", "/v1/nodes", {
      node_id: id,
      advertise_addr: `127.0.0.1:${port}`,
      region: "local",
      labels: { rack_no: id },
      // Without these features shards cannot move.
      features: ["replicated_streams", "replicated_caches"],
      store_id: id,
    });
    assertEquals(status, 200, text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.resume();
    await this.#process.kill();
    await this.#folder[Symbol.asyncDispose]();
  }
}
