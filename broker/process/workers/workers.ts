// Manages a broker's additional workers: started once the main thread serves, and stopped before
// its storage closes. An unexpected worker exit ends the process, for its supervisor to restart.

import { EXIT, formatAddress } from "@felix/service";
import type { FamilySnapshot, KeyPair, Logger } from "@felix/service";
import type { BrokerSettings } from "../../config/settings.ts";
import { within } from "../../server/within.ts";
import { WorkerMap } from "./worker_map.ts";
import type { Prepared } from "../prepare.ts";
import { programUrl } from "../program.ts";
import type { WorkerEnd, WorkerOrder, WorkerReport } from "./worker_messages.ts";

/** Time allowed for stopping workers to close their storage. */
const CLOSE_MS = 10_000;

/** The main thread's handle to one worker. */
class Link {
  /** Resolves to the worker's port, or to `null` if it exits before serving. */
  readonly serving: Promise<number | null>;
  readonly ended: Promise<WorkerEnd>;
  readonly #worker: Worker;
  #isServing = false;
  readonly #scrapes: ((values: readonly FamilySnapshot[]) => void)[] = [];

  constructor(module: URL, onError: (error: unknown) => void) {
    const serving = Promise.withResolvers<number | null>();
    const ended = Promise.withResolvers<WorkerEnd>();
    this.serving = serving.promise;
    this.ended = ended.promise;
    this.#worker = new Worker(module, { type: "module" });
    this.#worker.onmessage = ({ data: report }: MessageEvent<WorkerReport>) => {
      if (report.type === "serving") {
        this.#isServing = true;
        serving.resolve(report.port);
      } else if (report.type === "metrics") this.#scrapes.shift()?.(report.values);
      else ended.resolve(report);
    };
    // This fires only if the worker fails to load; once running, it reports its errors by message.
    this.#worker.onerror = (event) => {
      event.preventDefault();
      onError(event.message);
      ended.resolve({ type: "ended", code: EXIT.internal, forced: [] });
    };
    this.ended.then(() => {
      this.#isServing = false;
      serving.resolve(null);
      for (const answer of this.#scrapes.splice(0)) answer([]);
    });
  }

  order(order: WorkerOrder): void {
    this.#worker.postMessage(order);
  }

  /** The worker's metrics; empty unless it is serving, since it would not respond. */
  scrape(): Promise<readonly FamilySnapshot[]> {
    if (!this.#isServing) return Promise.resolve([]);
    return new Promise((resolve) => {
      this.#scrapes.push(resolve);
      this.order({ type: "scrape" });
    });
  }

  terminate(): void {
    this.#worker.terminate();
  }
}

export interface WorkersOptions {
  readonly settings: BrokerSettings;
  readonly log: Logger;
  /** Called with the exit code when a worker exits unexpectedly. */
  readonly onFailure: (code: number) => void;
  /** The worker module; default `worker.ts`. */
  readonly module?: URL;
}

/** The additional workers of a broker. The main thread is worker 0 and is not among them. */
export class Workers {
  /** Which worker serves which shard, as seen by worker 0. */
  readonly map: WorkerMap;
  readonly #options: WorkersOptions;
  #links: readonly Link[] = [];
  #stopping = false;
  #failed = false;

  constructor(options: WorkersOptions) {
    this.#options = options;
    this.map = new WorkerMap(0, options.settings.workers);
  }

  /**
   * Starts the workers alongside worker 0, which serves at `port`; resolves to whether all are
   * serving. Each worker logs its own errors.
   */
  async start(port: number, prepared: Prepared, tls: KeyPair): Promise<boolean> {
    const { settings, log, onFailure, module = programUrl("worker") } = this.#options;
    this.#links = Array.from({ length: settings.workers - 1 }, (_, index) => {
      const number = index + 1;
      const link = new Link(module, (error) => {
        log.error("a worker failed", { worker: number + 1, error, code: "internal" });
      });
      link.order({ type: "start", start: { number, settings, prepared, tls } });
      return link;
    });
    const ports = await Promise.all(this.#links.map((link) => link.serving));
    if (ports.includes(null)) return false;
    for (const link of this.#links) {
      link.ended.then(({ code }) => {
        this.#failed ||= code !== EXIT.clean;
        if (!this.#stopping) onFailure(code);
      });
    }
    const addresses = addressesOf(settings, [port, ...ports as number[]]);
    this.map.setAddresses(addresses);
    for (const link of this.#links) link.order({ type: "addresses", addresses });
    return true;
  }

  /** Whether any worker exited with an error. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Makes the workers reload the catalog file. */
  reload(): void {
    for (const link of this.#links) link.order({ type: "reload" });
  }

  /** Makes the workers present a new certificate. */
  renewCertificate(tls: KeyPair): void {
    for (const link of this.#links) link.order({ type: "certificate", tls });
  }

  /** Collects the metrics of each worker. */
  scrape(): Promise<(readonly FamilySnapshot[])[]> {
    return Promise.all(this.#links.map((link) => link.scrape()));
  }

  /** Drains the workers within `budgetMs`; returns the subsystems that did not finish in time. */
  async drain(budgetMs: number): Promise<readonly string[]> {
    this.#stopping = true;
    for (const link of this.#links) link.order({ type: "stop", budgetMs });
    const ends = await Promise.all(this.#links.map((link) => link.ended));
    return ends.flatMap(({ forced }) => forced);
  }

  /** Stops the workers immediately, and resolves once their storage is closed. */
  async close(): Promise<void> {
    this.#stopping = true;
    for (const link of this.#links) link.order({ type: "stop", budgetMs: 0 });
    await within(Promise.all(this.#links.map((link) => link.ended)), CLOSE_MS);
    for (const link of this.#links) link.terminate();
  }
}

/** The client addresses of the workers that listen at `ports`. */
function addressesOf(settings: BrokerSettings, ports: readonly number[]): string[] {
  const { clientAdvertiseAddr: advertised, quicBind: { hostname } } = settings;
  if (advertised === null) return ports.map((port) => formatAddress({ hostname, port }));
  const colon = advertised.lastIndexOf(":");
  const first = Number(advertised.slice(colon + 1));
  return ports.map((_, worker) => `${advertised.slice(0, colon)}:${first + worker}`);
}
