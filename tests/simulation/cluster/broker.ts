// A real broker on a simulated machine, started through the production path. Like a service
// manager, the machine restarts a broker that exits on its own.

import { MetricsPage, type ProbeRoutes, type RequestActions, workerId } from "@felix/service";
import { createCertificateAuthority } from "@felix/transport/certificates";
import { fileURLToPath } from "node:url";
import { ControlPlane } from "../../../broker/cluster/control_plane/control_plane_client.ts";
import { loadConfig, type LoadedConfig } from "../../../broker/config/load.ts";
import { CAPS } from "../../../broker/core/queue/shared/job_caps.ts";
import { kafkaPortOf, type Machine, portOf } from "../../../broker/machine/plan.ts";
import { retireSurplus } from "../../../broker/machine/retirement.ts";
import type { BrokerHost } from "../../../broker/process/host.ts";
import { runBroker } from "../../../broker/process/run.ts";
import { MAX_ATTEMPTS } from "../../cluster/campaign/queue_calls.ts";
import { poll, sleep } from "../../support/poll.ts";
import { metricIn } from "../../support/servers.ts";
import { CONTROL_PLANE_URL, type SimulatedControlPlane } from "./control_plane.ts";
import { KAFKA_PORT, socketsOver } from "./kafka/sockets.ts";
import type { Profile } from "./profile.ts";
import { SimulatedProcess } from "./scheduler.ts";
import { traceLog } from "./trace_log.ts";
import { DATA_DIRECTORY, Volume } from "./volume.ts";

/** Imports the code that a broker imports only when it needs it. */
export function importLazyCode(): Promise<unknown> {
  return Promise.all([import("../../../broker/kafka/listener.ts"), new MetricsPage([]).render()]);
}
// Load it now: during a run, virtual time would pass for as long as that really takes.
await importLazyCode();

/** A placeholder certificate; the simulated brokers read only its expiry date. */
const CERTIFICATE = await createCertificateAuthority("Simulation");
const RESTART_MS = 2000;
const SHUTDOWN_MS = 60_000;
/**
 * A data directory that does not exist, so that `retireWorkers` finds the surplus workers through
 * the control plane instead of on disk.
 */
const NO_DIRECTORY = fileURLToPath(new URL("./no-directory", import.meta.url));
const REQUEST_MS = 5000;

/** One broker across its restarts. */
export class SimulatedBroker {
  readonly id: string;
  readonly volume: Volume;
  /** The broker's current or most recent process. */
  process: SimulatedProcess;
  /** Settings that override the profile's, from the next start. */
  readonly env: Record<string, string>;
  readonly #plane: SimulatedControlPlane;
  readonly #profile: Profile;
  #probes: ProbeRoutes | null = null;
  #exitCode: number | null = null;
  #shouldRun = false;
  #stopRequest = new AbortController();

  constructor(
    /** Number of the broker's machine; `worker` is its number on that machine. Both are 1-based. */
    readonly machine: number,
    readonly worker: number,
    plane: SimulatedControlPlane,
    profile: Profile,
    env: Readonly<Record<string, string>> = {},
  ) {
    this.id = profile.workers > 1 ? workerId(`node-${machine}`, worker) : `b${machine - 1}`;
    this.volume = new Volume(profile.syncMs);
    this.process = new SimulatedProcess(plane.process.scheduler, this.id, `192.0.2.${9 + machine}`);
    this.process.kill();
    this.#plane = plane;
    this.#profile = profile;
    this.env = { ...env };
  }

  get address(): string {
    return `${this.process.address}:${portOf(5000, this.worker)}`;
  }

  get kafkaPort(): number {
    return kafkaPortOf(KAFKA_PORT, this.worker);
  }

  /** Starts the broker unless it is already running. */
  start(): void {
    this.#shouldRun = true;
    const { scheduler, address, isDead } = this.process;
    if (!isDead) return;
    const process = this.process = new SimulatedProcess(scheduler, this.id, address);
    this.#probes = this.#exitCode = null;
    this.#stopRequest = new AbortController();
    process.after(0, async () => {
      const code = await this.#run();
      if (process.isDead) return;
      this.#exitCode = code;
      scheduler.trace(this.id, `exited with status ${code}`);
      process.kill();
      scheduler.events.after(RESTART_MS, () => this.#shouldRun ? this.start() : undefined);
    });
  }

  /** Kills the broker, like SIGKILL. */
  kill(): void {
    this.#shouldRun = false;
    if (!this.process.isDead) this.process.scheduler.trace(this.id, "killed");
    this.process.kill();
  }

  /** Stops the broker, like SIGTERM. Resolves to its exit code, or `null` if it was killed. */
  async stop(): Promise<number | null> {
    this.#shouldRun = false;
    this.process.after(0, () => this.#stopRequest.abort());
    await poll(() => this.process.isDead, { what: `exit of ${this.id}`, deadlineMs: SHUTDOWN_MS });
    return this.#exitCode;
  }

  /** Whether the broker's readiness probe succeeds. */
  get isReady(): boolean {
    return !this.process.isDead && this.#probes?.["/ready"]().ok === true;
  }

  /** The sum of a metric's samples whose labels contain `label`. */
  async metric(name: string, label = ""): Promise<number> {
    return metricIn(await this.metricsPage(), name, label);
  }

  metricsPage(): Promise<string> {
    return new Promise((resolve) =>
      this.process.after(0, () => resolve(this.#probes!["/metrics"]()))
    );
  }

  #run(): Promise<number> {
    const peerAddress = `${this.process.address}:${portOf(5001, this.worker)}`;
    const env = {
      FELIX_NODE_ID: this.id,
      FELIX_NODE_TOKEN: this.#plane.operatorToken,
      FELIX_NODE_ADVERTISE_ADDR: peerAddress,
      FELIX_INTERNAL_BIND: peerAddress,
      FELIX_QUIC_BIND: this.address,
      FELIX_CONTROLPLANE_URL: CONTROL_PLANE_URL,
      FELIX_DURABLE_STORAGE_DIR: DATA_DIRECTORY,
      FELIX_DURABLE_FSYNC_MODE: this.#profile.fsync,
      FELIX_DURABLE_SEGMENT_BYTES: `${this.#profile.segmentBytes}`,
      FELIX_DURABLE_SCRUB_INTERVAL_SECONDS: "20",
      FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "3",
      FELIX_GROUP_MAX_ATTEMPTS: `${MAX_ATTEMPTS}`,
      FELIX_GROUP_VISIBILITY_TIMEOUT_MS: `${this.#profile.claimMs}`,
      ...this.#profile.kafka === "on" &&
        { FELIX_KAFKA_LISTEN: `${this.process.address}:${this.kafkaPort}` },
      ...this.#profile.eraseSeconds > 0 &&
        { FELIX_DURABLE_ERASE_WITHIN_SECONDS: `${this.#profile.eraseSeconds}` },
      ...this.env,
    };
    const { settings } = loadConfig({ args: [], env, readFile: () => null }) as LoadedConfig;
    const staleMaxSeconds = settings.jwksStaleMaxSeconds;
    const prepared = {
      tls: CERTIFICATE,
      peerTls: { ...CERTIFICATE, ca: CERTIFICATE.cert },
      keySource: { kind: "controlplane", url: CONTROL_PLANE_URL, staleMaxSeconds },
      keyServerCa: null,
      catalog: null,
    } as const;
    return runBroker(settings, prepared, traceLog(this.process), this.#host());
  }

  #host(): BrokerHost {
    const { process, volume: { disk } } = this;
    const transport = process.scheduler.network.transport(process);
    const { signal } = this.#stopRequest;
    const handle = (actions: RequestActions): void => {
      if (signal.aborted) actions.stop("SIGTERM");
      else signal.addEventListener("abort", () => actions.stop("SIGTERM"));
    };
    return {
      disk: this.volume.mount(),
      clientTransport: transport,
      peerTransport: transport,
      listenToSockets: socketsOver(transport),
      fetch: this.#plane.fetch,
      readText: (path) =>
        disk.fileSize(path) === null ? null : new TextDecoder().decode(disk.bytes(path)),
      replaceText: (path, text) => {
        const [draft, bytes] = [`${path}.tmp`, new TextEncoder().encode(text)];
        if (disk.fileSize(draft) !== null) disk.unlink(draft);
        disk.open(draft, "create").write(bytes, 0, bytes.length, 0);
        disk.rename(draft, path);
      },
      listenToRequests: () => ({ toldToStop: signal, handle, close: () => {} }),
      listenToProbes: (routes) => {
        this.#probes = routes;
        return Promise.resolve({ address: "none", port: 0, stop: () => Promise.resolve(0) });
      },
    };
  }
}

/** Removes all but a machine's first `count` workers from the cluster, using the real code. */
export async function retireWorkers(
  plane: SimulatedControlPlane,
  workers: readonly SimulatedBroker[],
  count: number,
): Promise<void> {
  const controlPlane = new ControlPlane({
    urls: [CONTROL_PLANE_URL],
    token: () => plane.operatorToken,
    fetch: plane.fetch,
  });
  const request = { timeoutMs: REQUEST_MS, signal: new AbortController().signal };
  const machine = {
    cluster: { id: workers[0]!.machine },
    workers: count,
    dataDirectory: NO_DIRECTORY,
  };
  await retireSurplus({
    machine: machine as Machine,
    ask: (method, path) => controlPlane.ask(method, path, request),
    start(worker) {
      const surplus = workers[worker - 1]!;
      surplus.start();
      const { process } = surplus;
      return {
        get hasExited() {
          return process.isDead;
        },
        get status() {
          return poll(() => process.isDead, { deadlineMs: Infinity });
        },
        signal: () => void surplus.stop(),
      };
    },
    pause: (ms) => sleep(ms).then(() => true),
    print: (line) => plane.process.scheduler.trace("SERVER", line),
  });
}

/** Runs `work` while all brokers clean up in batches of seven, so that a few jobs need several. */
export function withSmallBatches(work: () => Promise<void>): Promise<void> {
  const usual = { ...CAPS };
  for (const name in CAPS) Object.assign(CAPS, { [name]: 7 });
  return work().finally(() => Object.assign(CAPS, usual));
}
