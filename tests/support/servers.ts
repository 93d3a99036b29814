// Development brokers for cross-package tests: a real process on free ports, with certificates,
// keys and state in its own folder. Use it with `await using`, so that a failing test leaves
// nothing. A run without permissions gets an in-process broker (memory_broker.ts), and every test
// of the file runs on a virtual clock.

import type { Transport } from "@felix/transport";
import { planChild } from "../../broker/dev/child.ts";
import { mintDevelopmentToken } from "../../broker/dev/development_token.ts";
import {
  developmentCatalog,
  developmentPermissions,
  NAMESPACE,
  prepareState,
  TENANT,
  writeCatalog,
} from "../../broker/dev/state.ts";
import { provideCertificates } from "./certificates.ts";
import type { MemoryBroker, MemoryMachine, Path } from "./memory_broker.ts";
import { IN_MEMORY } from "./permissions.ts";
import { cleanEnvironment, ServerFailed, ServerProcess } from "./server_process.ts";
import { type TemporaryFolder, temporaryFolder } from "./temporary_folder.ts";
import { VirtualClock } from "./virtual_clock.ts";

export { ServerFailed };

const inMemory = IN_MEMORY ? await import("./memory_broker.ts") : null;
if (IN_MEMORY) {
  let clock: VirtualClock;
  Deno.test.beforeEach(() => void (clock = new VirtualClock()));
  Deno.test.afterEach(() => {
    using ended = clock;
    ended.assertNoTimers();
  });
}

export interface DevBrokerOptions {
  /** Whether the built-in streams are durable; by default they are in memory. */
  readonly durable?: boolean;
  /** Environment variables that override the development settings. */
  readonly env?: Readonly<Record<string, string>>;
  /** Fills the state directory before the broker starts. */
  readonly prepare?: (directory: string) => Promise<void>;
  /** Additional streams and caches: the path of a catalog file, or its content. */
  readonly catalog?: string | object;
  /** UDP port. By default a free port is chosen at each start. */
  readonly port?: number;
  /** Whether to start the broker through the `dev` launcher process, for tests of the launcher. */
  readonly launcher?: boolean;
  /** With `launcher`: whether to start as `dev --kafka`, on a free port. */
  readonly kafka?: boolean;
  /** Milliseconds to wait for the broker to start serving; default 60 000. */
  readonly deadlineMs?: number;
}

/** The contents of `dev.json`, which a development broker writes once it is serving. */
interface DevFile {
  readonly broker: string;
  readonly kafka?: string;
  readonly metrics: string;
  readonly caFile: string;
  readonly tokenFile: string;
  readonly tenant: string;
  readonly namespace: string;
  readonly pid: number;
}

const LAUNCHER = "broker/dev/dev.ts";
const BROKER = "broker/main.ts";
const FREE_PORTS = { FELIX_QUIC_BIND: "127.0.0.1:0", FELIX_BROKER_METRICS_BIND: "127.0.0.1:0" };

/** A development broker, configured as by `deno task dev` but started directly by the test. */
export class DevBroker implements AsyncDisposable {
  readonly #options: DevBrokerOptions;
  readonly #folder: TemporaryFolder | null;
  /** The in-memory disk and network, used instead of a folder in a run without Deno permissions. */
  #machine: MemoryMachine | null = null;
  #running: ServerProcess | MemoryBroker | null = null;
  #file: DevFile | null = null;
  #token = "";
  #ca = "";

  private constructor(options: DevBrokerOptions, folder: TemporaryFolder | null) {
    this.#options = options;
    this.#folder = folder;
  }

  /** Starts a broker and waits until it is serving. @throws {ServerFailed} if it exits first */
  static async start(options: DevBrokerOptions = {}): Promise<DevBroker> {
    const broker = new DevBroker(options, IN_MEMORY ? null : await temporaryFolder("felix-dev-"));
    try {
      await options.prepare?.(broker.state);
      await broker.#start();
    } catch (error) {
      await broker[Symbol.asyncDispose]();
      throw error;
    }
    return broker;
  }

  async #start(): Promise<void> {
    if (IN_MEMORY) return await this.#startInMemory();
    const { launcher, deadlineMs } = this.#options;
    const running = this.#running = launcher ? this.#spawnLauncher() : await this.#spawnBroker();
    this.#file = await running.serving<DevFile>(`${this.state}/dev.json`, deadlineMs);
    this.#token = (await Deno.readTextFile(this.#file.tokenFile)).trim();
    this.#ca = await Deno.readTextFile(this.#file.caFile);
  }

  async #startInMemory(): Promise<void> {
    const { durable, catalog = {}, port = 5000, env, launcher } = this.#options;
    if (typeof catalog === "string" || launcher) throw new ServerFailed("this needs permissions");
    const { MemoryBroker, MemoryMachine } = inMemory!;
    const machine = this.#machine ??= new MemoryMachine();
    const broker = `127.0.0.1:${port}`;
    const own = { FELIX_QUIC_BIND: broker, FELIX_DURABLE_STORAGE_DIR: durable ? "/data" : "" };
    const listed = developmentCatalog(catalog, !durable);
    const running = this.#running = new MemoryBroker(machine, { ...own, ...env }, listed);
    await running.started();
    if (running.status !== null) throw new ServerFailed(`the broker ended: ${running.stdout}`);
    const absent = { metrics: "", caFile: "", tokenFile: "", pid: Deno.pid };
    this.#file = { broker, tenant: TENANT, namespace: NAMESPACE, ...absent };
    this.#token = await this.mintToken(developmentPermissions(TENANT), "p:dev");
    this.#ca = machine.ca;
  }

  /** Path of the extra catalog file, which is written first if the options hold its content. */
  #catalogFile(): string | null {
    const { catalog = null } = this.#options;
    if (catalog === null || typeof catalog === "string") return catalog;
    const path = `${this.state}/extra_catalog.json`;
    Deno.writeTextFileSync(path, JSON.stringify(catalog));
    return path;
  }

  #spawnLauncher(): ServerProcess {
    const { durable, port, env } = this.#options;
    const catalog = this.#catalogFile();
    const args = [
      ...["--state", this.state],
      ...(durable ? [] : ["--memory"]),
      ...(catalog === null ? [] : ["--catalog", catalog]),
      ...(this.#options.kafka ? ["--kafka-port", "0"] : []),
      ...(port === undefined ? [] : ["--port", String(port)]),
    ];
    return new ServerProcess({ module: LAUNCHER, args, env: { ...FREE_PORTS, ...env } });
  }

  async #spawnBroker(): Promise<ServerProcess> {
    const { durable, port = null, env } = this.#options;
    const catalog = this.#catalogFile();
    const memory = !durable;
    const state = await prepareState(this.state, catalog, memory, provideCertificates);
    const options = { state: this.state, port, metricsPort: null, memory, catalog, cluster: false };
    const plan = planChild(options, state, cleanEnvironment({ ...FREE_PORTS, ...env }));
    return new ServerProcess({ module: BROKER, env: env ?? {} }, plan);
  }

  get #process(): ServerProcess | MemoryBroker {
    if (this.#running === null) throw new ServerFailed("the broker was not started");
    return this.#running;
  }

  get #dev(): DevFile {
    if (this.#file === null) throw new ServerFailed("the broker does not serve");
    return this.#file;
  }

  /** Client address as `host:port`. */
  get broker(): string {
    return this.#dev.broker;
  }

  /** The in-memory transport that reaches the broker; `undefined` for a real process. */
  get transport(): Transport | undefined {
    return this.#machine?.transport;
  }

  /** The transport of a client at the end of `path`. The broker must run in memory. */
  transportOver(path: Path): Transport {
    return this.#machine!.transportOver(path);
  }

  /** The disk of a broker that runs in memory. */
  get disk(): MemoryMachine["disk"] {
    return this.#machine!.disk;
  }

  get port(): number {
    return Number(this.broker.slice(this.broker.lastIndexOf(":") + 1));
  }

  /** Address of the Kafka listener as `host:port`. */
  get kafka(): string {
    return this.#dev.kafka!;
  }

  /** Base URL of metrics and probes. */
  get metrics(): string {
    return this.#dev.metrics;
  }

  /** File with the CA certificate, in PEM. */
  get caFile(): string {
    return this.#dev.caFile;
  }

  /** The CA certificate, in PEM. */
  get ca(): string {
    return this.#ca;
  }

  /** A token with all permissions in the development tenant. */
  get token(): string {
    return this.#token;
  }

  get tenant(): string {
    return this.#dev.tenant;
  }

  get namespace(): string {
    return this.#dev.namespace;
  }

  get state(): string {
    if (this.#folder === null) throw new ServerFailed("a broker in memory has no folder");
    return this.#folder.path;
  }

  get pid(): number {
    return this.#dev.pid;
  }

  get stdout(): string {
    return this.#process.stdout;
  }

  get stderr(): string {
    return this.#process.stderr;
  }

  get alive(): boolean {
    return this.#process.status === null;
  }

  signal(signal: Deno.Signal): void {
    this.#process.signal(signal);
  }

  /** Waits until the broker exits. @throws {PollTimeout} */
  ended(deadlineMs?: number): Promise<Deno.CommandStatus> {
    return this.#process.ended(deadlineMs);
  }

  /** Stops the broker gracefully and returns its exit code. */
  stop(deadlineMs?: number): Promise<number> {
    return this.#process.stop(deadlineMs);
  }

  /** Makes the broker reload its catalog, with the current contents of the extra catalog file. */
  async reloadCatalog(): Promise<void> {
    // Write the catalog only if there is no launcher, which would do so before forwarding SIGHUP.
    const { launcher, durable } = this.#options;
    if (!launcher) await writeCatalog(this.state, this.#catalogFile(), !durable);
    this.signal("SIGHUP");
  }

  /** Kills the broker immediately, as a crash would. */
  async kill(): Promise<void> {
    // Kill the launcher first, so that it does not react to the broker's exit.
    this.#process.signal("SIGKILL");
    if (this.#options.launcher && this.alive && this.#file !== null) killProcess(this.#file.pid);
    await this.ended();
    if (!IN_MEMORY) await Deno.remove(`${this.state}/dev.json`).catch(() => {});
  }

  /** Restarts the broker on the same state; its ports may change. */
  async restart(): Promise<void> {
    await this.stop();
    if (!IN_MEMORY) await Deno.remove(`${this.state}/dev.json`).catch(() => {});
    this.#file = null;
    await this.#start();
  }

  /** A token with only these permissions, such as `stream.publish:stream:t1/default/events`. */
  mintToken(
    permissions: readonly string[],
    principal = "p:test",
    ttlSeconds = 3600,
  ): Promise<string> {
    const { tenant } = this;
    const request = { tenant, principal, permissions, ttlSeconds };
    return this.#machine?.sign(request) ?? mintDevelopmentToken(this.state, request);
  }

  /** A token for the launcher's admin API. */
  mintAdminToken(permissions: readonly string[]): Promise<string> {
    const request = { tenant: this.tenant, principal: "p:test", permissions, ttlSeconds: 3600 };
    return mintDevelopmentToken(this.state, { ...request, audience: "felix-controlplane" });
  }

  /** A token with all permissions in `tenant`, by default the development tenant. */
  mintFullToken(principal: string, tenant = this.tenant): Promise<string> {
    const permissions = developmentPermissions(tenant);
    const request = { tenant, principal, permissions, ttlSeconds: 3600 };
    return this.#machine?.sign(request) ?? mintDevelopmentToken(this.state, request);
  }

  /** Fetches `path` from the metrics listener. */
  async page(path: string): Promise<{ status: number; text: string }> {
    const running = this.#process;
    const response = await ("probe" in running ? running.probe(path) : fetch(this.metrics + path));
    return { status: response.status, text: await response.text() };
  }

  /** Sum of a metric over its labels, or over those samples whose labels contain `label`. */
  async metric(name: string, label = ""): Promise<number> {
    return metricIn((await this.page("/metrics")).text, name, label);
  }

  /** The resident memory in bytes that the broker reports. */
  async residentBytes(): Promise<number> {
    if (IN_MEMORY) throw new ServerFailed("a broker in memory has no process of its own");
    const bytes = await this.metric("process_resident_memory_bytes");
    if (bytes <= 0) throw new ServerFailed("the broker reports no memory");
    return bytes;
  }

  /** Kills the process if it still runs and removes its folder. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#running !== null) await this.kill();
    this.#machine?.close();
    await this.#folder?.[Symbol.asyncDispose]();
  }
}

function killProcess(pid: number): void {
  try {
    Deno.kill(pid, "SIGKILL");
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}

/** Sum of the samples of one metric in a Prometheus page; 0 when there is none. */
export function metricIn(page: string, name: string, label = ""): number {
  let sum = 0;
  for (const line of page.split("\n")) {
    const match = /^(\w+)(\{[^}]*\})? (\S+)/.exec(line);
    if (match?.[1] === name && (match[2] ?? "").includes(label)) sum += Number(match[3]);
  }
  return sum;
}
