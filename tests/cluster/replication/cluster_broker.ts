// One broker of a cluster whose brokers are killed, frozen, cut off and wiped. Rule: it comes back
// under its name, on its ports, with its data directory and its certificate.

import { poll } from "../../support/poll.ts";
import { metricIn } from "../../support/servers.ts";
import { ServerProcess } from "../../support/server_process.ts";
import { type Cut, CuttableLink } from "./cuttable_link.ts";
import { SlowLink } from "./slow_link.ts";

/** Long for a process that runs on a busy machine, short for a test. */
const SILENCE_MS = 400;

/** Where a broker is and what it is told. */
export interface BrokerPlan {
  /** Its node id, and the DNS name on its certificate. */
  readonly id: string;
  /** Ports for clients, for other brokers, and for metrics. */
  readonly ports: readonly [clients: number, peers: number, metrics: number];
  /** Its data directory. */
  readonly directory: string;
  /** File that names those whom it neither calls nor answers. */
  readonly partitionFile: string;
  /** Ports of the control plane's members. */
  readonly controlPlanePorts: readonly number[];
  /** Variables that all brokers have. */
  readonly env: Readonly<Record<string, string>>;
  /** What it shows other brokers. */
  readonly certificate: Readonly<Record<string, string>>;
  /** Whether the link from the others to it can be slow. */
  readonly canBeSlow: boolean;
  /** Address that it dials the others from: by that a slow link knows it. */
  readonly dialsFrom: string;
}

/** How one start of a broker differs from its plan. */
export interface StartOptions {
  readonly isCertified?: boolean;
  /** Checkout of the release to run; default this one. */
  readonly root?: string | undefined;
  /** Additional variables. */
  readonly env?: Readonly<Record<string, string>>;
}

export class ClusterBroker implements AsyncDisposable {
  readonly #plan: BrokerPlan;
  /** To each member of the control plane. */
  readonly #links: readonly CuttableLink[];
  /** `null`: the others reach it directly. */
  readonly #slowLink: SlowLink | null;
  #process: ServerProcess | null = null;
  #isSuspended = false;

  constructor(plan: BrokerPlan) {
    this.#plan = plan;
    this.#links = plan.controlPlanePorts.map((port) => new CuttableLink(port));
    this.#slowLink = plan.canBeSlow ? new SlowLink(plan.ports[1]) : null;
  }

  /** Its node id. */
  get id(): string {
    return this.#plan.id;
  }

  /** Its data directory. */
  get directory(): string {
    return this.#plan.directory;
  }

  /** What clients connect to. */
  get address(): string {
    return `127.0.0.1:${this.#plan.ports[0]}`;
  }

  /** Id of its process. */
  get pid(): number {
    return this.#process!.pid;
  }

  /** Whether there is a process, frozen or not. */
  get isRunning(): boolean {
    return this.#process !== null && this.#process.status === null;
  }

  /** The end of what its process said. */
  get output(): string {
    return `${this.#process?.stdout ?? ""}${this.#process?.stderr ?? ""}`.slice(-4000);
  }

  /**
   * Starts it, for the first time or with what it had. Without its certificate it is a member as
   * those of releases that kept no copies.
   */
  start(
    { isCertified = true, root, env }: StartOptions = {},
  ): void {
    const { id, ports: [clients, peers, metrics], directory, partitionFile } = this.#plan;
    this.#process = new ServerProcess({
      module: "broker/main.ts",
      root,
      env: {
        // They are read for every request, write and sync: who measures does without.
        FELIX_PEER_PARTITION_FILE: partitionFile,
        FELIX_STORAGE_FAULT_FILE: this.#storageFaultFile,
        FELIX_CLIENT_ADVERTISE_ADDR: `127.0.0.1:${clients}`,
        ...this.#plan.env,
        ...env,
        ...(this.#plan.canBeSlow ? { FELIX_INTERNAL_DIAL_BIND: this.#plan.dialsFrom } : {}),
        ...(isCertified ? this.#plan.certificate : {}),
        FELIX_NODE_ID: id,
        FELIX_QUIC_BIND: `127.0.0.1:${clients}`,
        FELIX_INTERNAL_BIND: `127.0.0.1:${peers}`,
        FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${this.#slowLink?.port ?? peers}`,
        FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
        FELIX_DURABLE_STORAGE_DIR: directory,
        FELIX_CONTROLPLANE_URL: this.#links.map(({ port }) => `http://127.0.0.1:${port}`).join(","),
      },
    });
  }

  /** Ends it at once. */
  async kill(): Promise<void> {
    await this.#process?.kill();
    this.#isSuspended = false;
  }

  /** Asks it to stop, and answers its exit code. */
  async terminate(): Promise<number> {
    this.resume();
    return await this.#process!.stop();
  }

  /** Freezes it, and waits until it answers nobody. */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    this.#process!.signal("SIGSTOP");
    await poll(async () => !await this.isAnswering(), { what: `silence of ${this.id}` });
  }

  /** Lets it go on. */
  resume(): void {
    if (this.#isSuspended) this.#process?.signal("SIGCONT");
    this.#isSuspended = false;
  }

  /** Removes everything that it keeps, after it has ended. */
  async wipe(): Promise<void> {
    if (this.isRunning) throw new TypeError(`${this.id} still uses its data directory`);
    await Deno.remove(this.#plan.directory, { recursive: true });
  }

  /** Cuts it off from these brokers, on its side; from nobody: mends that. */
  async cutOffFrom(...ids: string[]): Promise<void> {
    await Deno.writeTextFile(this.#plan.partitionFile, ids.join("\n"));
  }

  /**
   * Lets everything that other brokers send to it take `delayMs` longer, or only what `sender`
   * does; `Infinity`: it is lost; 0 for all: no more.
   */
  slowDown(delayMs: number, sender: ClusterBroker | null = null): void {
    if (this.#slowLink === null) {
      if (delayMs > 0) throw new TypeError(`the link to ${this.id} cannot be slow`);
      return;
    }
    if (sender !== null) this.#slowLink.delaysMs.set(sender.#plan.dialsFrom, delayMs);
    else this.#slowLink.delayMs = delayMs;
    if (delayMs === 0) this.#slowLink.delaysMs.clear();
  }

  /** Lets this share of the datagrams get lost that are sent to it, and of its answers. */
  lose(share: number): void {
    this.#slowLink!.lostShare = share;
  }

  /** Datagrams of other brokers that came late or not at all. */
  get disturbedDatagrams(): number {
    return this.#slowLink?.disturbed ?? 0;
  }

  /** Lets its disk fail as these lines of spec/cluster-tests.md §2.2 say; without any: no more. */
  async failOnDisk(...lines: string[]): Promise<void> {
    await Deno.writeTextFile(this.#storageFaultFile, lines.join("\n"));
  }

  /** Cuts it off from the control plane, and from nothing else; or only from its answers. */
  cutOffFromControlPlane(what?: Cut): void {
    for (const link of this.#links) link.cut(what);
  }

  /** Whether something is lost between it and the control plane. */
  get missesControlPlane(): boolean {
    return this.#links.some(({ hasLost }) => hasLost);
  }

  /** Mends that. */
  reachControlPlane(): void {
    for (const link of this.#links) link.mend();
  }

  /** Whether its probes answer within a moment. */
  async isAnswering(): Promise<boolean> {
    return await this.#get("/live", SILENCE_MS).then(() => true, () => false);
  }

  /** Whether it says that clients may come. */
  async isReady(): Promise<boolean> {
    return await this.#get("/ready").then((answer) => answer === "ok", () => false);
  }

  /** A number that it tells, within `timeoutMs`. */
  async metric(name: string, label = "", timeoutMs?: number): Promise<number> {
    return metricIn(await this.#get("/metrics", timeoutMs), name, label);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // A frozen process takes this signal as well.
    await this.kill();
    await Promise.all(this.#links.map((link) => link[Symbol.asyncDispose]()));
    this.#slowLink?.[Symbol.dispose]();
  }

  get #storageFaultFile(): string {
    return `${this.#plan.directory}.disk-faults`;
  }

  async #get(path: string, timeoutMs = 5000): Promise<string> {
    const url = `http://127.0.0.1:${this.#plan.ports[2]}${path}`;
    return await (await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })).text();
  }
}
