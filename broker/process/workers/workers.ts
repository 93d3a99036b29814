// The further workers of a broker process: started once it serves itself, and ended before its
// storage is closed. Rule: a worker that ends by itself ends the process, like any other failure
// that nobody has thought about; whoever watches the process starts it again.

import { EXIT, formatAddress } from "@felix/service";
import type { FamilySnapshot, KeyPair, Logger } from "@felix/service";
import type { BrokerSettings } from "../../config/settings.ts";
import { WorkerMap } from "./worker_map.ts";
import type { Prepared } from "../prepare.ts";
import { programUrl } from "../program.ts";
import type { WorkerEnd, WorkerOrder, WorkerReport } from "./worker_messages.ts";

/** How long workers that were told to close get to close their storage. */
const CLOSE_MS = 10_000;

/** One worker, as the process sees it. */
class Link {
  /** Its port; `null`: it ended before it served. */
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
    // It could not even be loaded: what it runs into later it reports by itself.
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

  /** What it counts: nothing unless it serves, when it would not answer. */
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

/** What the workers of a broker need. */
export interface WorkersOptions {
  readonly settings: BrokerSettings;
  readonly log: Logger;
  /** Called when a worker ends that nobody told to, with an exit code. */
  readonly onFailure: (code: number) => void;
  /** What a worker runs, if not `worker.ts`. */
  readonly module?: URL;
}

/** All workers but the process itself, which is worker 0. */
export class Workers {
  /** Who serves what, as worker 0 knows it. */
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
   * Starts them beside worker 0, which serves at `port`; answers whether all serve. What a worker
   * could not do is in its log.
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

  /** Whether one of them did not end well. */
  get failed(): boolean {
    return this.#failed;
  }

  /** Has them read the catalog file again. */
  reload(): void {
    for (const link of this.#links) link.order({ type: "reload" });
  }

  /** Has them show another certificate. */
  renewCertificate(tls: KeyPair): void {
    for (const link of this.#links) link.order({ type: "certificate", tls });
  }

  /** What each of them counts. */
  scrape(): Promise<(readonly FamilySnapshot[])[]> {
    return Promise.all(this.#links.map((link) => link.scrape()));
  }

  /** Drains them within `budgetMs`; answers what had to be cut off. */
  async drain(budgetMs: number): Promise<readonly string[]> {
    this.#stopping = true;
    for (const link of this.#links) link.order({ type: "stop", budgetMs });
    const ends = await Promise.all(this.#links.map((link) => link.ended));
    return ends.flatMap(({ forced }) => forced);
  }

  /** Ends them at once, and answers when their storage is closed. */
  async close(): Promise<void> {
    this.#stopping = true;
    for (const link of this.#links) link.order({ type: "stop", budgetMs: 0 });
    let timer: ReturnType<typeof setTimeout> | undefined;
    const late = new Promise((resolve) => timer = setTimeout(resolve, CLOSE_MS));
    await Promise.race([Promise.all(this.#links.map((link) => link.ended)), late]);
    clearTimeout(timer);
    for (const link of this.#links) link.terminate();
  }
}

/** Where clients reach the workers that listen at `ports`. */
function addressesOf(settings: BrokerSettings, ports: readonly number[]): string[] {
  const { clientAdvertiseAddr: advertised, quicBind: { hostname } } = settings;
  if (advertised === null) return ports.map((port) => formatAddress({ hostname, port }));
  const colon = advertised.lastIndexOf(":");
  const first = Number(advertised.slice(colon + 1));
  return ports.map((_, worker) => `${advertised.slice(0, colon)}:${first + worker}`);
}
