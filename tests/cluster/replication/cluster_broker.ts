// A test broker that can be killed, frozen, partitioned and wiped. It restarts with the same id,
// ports, data directory and certificate.

import { poll } from "../../support/poll.ts";
import { metricIn } from "../../support/servers.ts";
import { ServerProcess } from "../../support/server_process.ts";
import { type Cut, CuttableLink } from "./cuttable_link.ts";
import { SlowLink } from "./slow_link.ts";

/** Timeout of the liveness probe; a running broker responds within it even on a busy machine. */
const SILENCE_MS = 400;

export interface BrokerPlan {
  /** The broker's node id, which is also the DNS name on its certificate. */
  readonly id: string;
  /** Ports for clients, for other brokers, for metrics, and for the proxy in front of `peers`. */
  readonly ports: readonly [clients: number, peers: number, metrics: number, proxy: number];
  readonly directory: string;
  /** File that lists the peers from which the broker is partitioned. */
  readonly partitionFile: string;
  readonly controlPlanePorts: readonly number[];
  /** Environment variables shared by all brokers. */
  readonly env: Readonly<Record<string, string>>;
  /** Environment variables that configure the broker's peer certificate. */
  readonly certificate: Readonly<Record<string, string>>;
  /** Whether peers reach this broker through a proxy that can delay traffic. */
  readonly canBeSlow: boolean;
  /** Source address of the broker's peer connections, by which a delay proxy identifies it. */
  readonly dialsFrom: string;
}

export interface StartOptions {
  readonly isCertified?: boolean;
  /** Checkout of the release to run; defaults to the current checkout. */
  readonly root?: string | undefined;
  readonly env?: Readonly<Record<string, string>>;
}

export class ClusterBroker implements AsyncDisposable {
  readonly #plan: BrokerPlan;
  /** Links to each member of the control plane. */
  readonly #links: readonly CuttableLink[];
  /** The delay proxy in front of the peer port; `null` if peers connect directly. */
  readonly #slowLink: SlowLink | null;
  #process: ServerProcess | null = null;
  #isSuspended = false;

  constructor(plan: BrokerPlan) {
    this.#plan = plan;
    this.#links = plan.controlPlanePorts.map((port) => new CuttableLink(port));
    this.#slowLink = plan.canBeSlow ? new SlowLink(plan.ports[1], plan.ports[3]) : null;
  }

  get id(): string {
    return this.#plan.id;
  }

  get directory(): string {
    return this.#plan.directory;
  }

  get address(): string {
    return `127.0.0.1:${this.#plan.ports[0]}`;
  }

  get pid(): number {
    return this.#process!.pid;
  }

  /** Whether there is a process, frozen or not. */
  get isRunning(): boolean {
    return this.#process !== null && this.#process.status === null;
  }

  /** The last 4,000 characters of the process's output. */
  get output(): string {
    return `${this.#process?.stdout ?? ""}${this.#process?.stderr ?? ""}`.slice(-4000);
  }

  /**
   * Starts or restarts the broker. With `isCertified: false` it has no peer certificate, and joins
   * like a broker of a release without replication.
   */
  start(
    { isCertified = true, root, env }: StartOptions = {},
  ): void {
    const { id, ports: [clients, peers, metrics, proxy], directory, partitionFile } = this.#plan;
    this.#process = new ServerProcess({
      module: "broker/main.ts",
      root,
      env: {
        // Fault injection files. The broker reads them on every request, write and fsync, so
        // benchmarks override them.
        FELIX_PEER_PARTITION_FILE: partitionFile,
        FELIX_STORAGE_FAULT_FILE: this.#storageFaultFile,
        FELIX_CLIENT_ADVERTISE_ADDR: `127.0.0.1:${clients}`,
        FELIX_DURABLE_FSYNC_MODE: "shared",
        ...this.#plan.env,
        ...env,
        ...(this.#plan.canBeSlow ? { FELIX_INTERNAL_DIAL_BIND: this.#plan.dialsFrom } : {}),
        ...(isCertified ? this.#plan.certificate : {}),
        FELIX_NODE_ID: id,
        FELIX_QUIC_BIND: `127.0.0.1:${clients}`,
        FELIX_INTERNAL_BIND: `127.0.0.1:${peers}`,
        FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${this.#plan.canBeSlow ? proxy : peers}`,
        FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
        FELIX_DURABLE_STORAGE_DIR: directory,
        FELIX_CONTROLPLANE_URL: this.#links.map(({ port }) => `http://127.0.0.1:${port}`).join(","),
      },
    });
  }

  async kill(): Promise<void> {
    await this.#process?.kill();
    this.#isSuspended = false;
  }

  /** Stops the broker gracefully and returns its exit code. */
  async terminate(): Promise<number> {
    this.resume();
    return await this.#process!.stop();
  }

  /** Stops the broker gracefully, runs `meanwhile`, restarts it, and waits for `readiness`. */
  async restart(meanwhile?: () => Promise<void>, readiness = "ok"): Promise<void> {
    await this.terminate();
    await meanwhile?.();
    this.start();
    const isBack = async () => (await this.#get("/ready")).includes(readiness);
    await poll(isBack, { deadlineMs: 60_000, what: `${this.id} ${readiness}` });
  }

  /** Freezes the broker with SIGSTOP, and waits until it stops responding. */
  async suspend(): Promise<void> {
    this.#isSuspended = true;
    this.#process!.signal("SIGSTOP");
    await poll(async () => !await this.isAnswering(), { what: `silence of ${this.id}` });
  }

  resume(): void {
    if (this.#isSuspended) this.#process?.signal("SIGCONT");
    this.#isSuspended = false;
  }

  /** Deletes the data directory. The broker must be stopped. */
  async wipe(): Promise<void> {
    if (this.isRunning) throw new TypeError(`${this.id} still uses its data directory`);
    await Deno.remove(this.#plan.directory, { recursive: true });
  }

  /** Makes this broker block traffic with the brokers in `ids`. No ids heals the partition. */
  async cutOffFrom(...ids: string[]): Promise<void> {
    await Deno.writeTextFile(this.#plan.partitionFile, ids.join("\n"));
  }

  /**
   * Delays traffic to this broker from all brokers, or from `sender`, by `delayMs`. `Infinity`
   * drops the traffic; 0 without a sender removes all delays.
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

  /** Drops this fraction of the broker's peer datagrams, in both directions. */
  lose(share: number): void {
    this.#slowLink!.lostShare = share;
  }

  /** The TCP proxy through which other brokers connect to this one. */
  get inboundLink(): CuttableLink {
    return this.#slowLink!.tcp;
  }

  /** How often traffic to this broker was delayed, dropped or cut. */
  get disturbances(): number {
    return this.#slowLink?.disturbed ?? 0;
  }

  /** Injects the disk faults in `lines` (spec/cluster-tests.md §2.2). No arguments clears them. */
  async failOnDisk(...lines: string[]): Promise<void> {
    await Deno.writeTextFile(this.#storageFaultFile, lines.join("\n"));
  }

  /** Drops this broker's control plane traffic: all of it, or only the responses. */
  cutOffFromControlPlane(what?: Cut): void {
    for (const link of this.#links) link.cut(what);
  }

  /** Whether the broker's links to the control plane have dropped data. */
  get missesControlPlane(): boolean {
    return this.#links.some(({ hasLost }) => hasLost);
  }

  reachControlPlane(): void {
    for (const link of this.#links) link.mend();
  }

  /** Whether the liveness probe responds within `SILENCE_MS`. */
  async isAnswering(): Promise<boolean> {
    return await this.#get("/live", SILENCE_MS).then(() => true, () => false);
  }

  async isReady(): Promise<boolean> {
    return await this.#get("/ready").then((answer) => answer === "ok", () => false);
  }

  async metric(name: string, label = "", timeoutMs?: number): Promise<number> {
    return metricIn(await this.metricsPage(timeoutMs), name, label);
  }

  metricsPage(timeoutMs?: number): Promise<string> {
    return this.#get("/metrics", timeoutMs);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // SIGKILL also ends a frozen process.
    await this.kill();
    await Promise.all(this.#links.map((link) => link[Symbol.asyncDispose]()));
    await this.#slowLink?.[Symbol.asyncDispose]();
  }

  get #storageFaultFile(): string {
    return `${this.#plan.directory}.disk-faults`;
  }

  async #get(path: string, timeoutMs = 5000): Promise<string> {
    const url = `http://127.0.0.1:${this.#plan.ports[2]}${path}`;
    return await (await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })).text();
  }
}
