// Lets retention remove a stream's records within seconds, and in turns protects them again: with a
// higher limit, with `keep`, or with a seek. A replica that is away meanwhile has an old limit and
// journal. Rule: a replica that may lead has every record that its leader still wants. The
// leader no longer wants a record once it has moved the job into its journal (spec/jobs.md §4).

import type { FelixClient } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import { RETAINED, RETAINED_SECONDS, type SimulatedCluster } from "../cluster.ts";
import { DATA_DIRECTORY } from "../volume.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
/** Longer than a run, and shorter than the hour by which a clock steps back. */
const RAISED_SECONDS = 1800;
const STEP_MS = 1000;
const DATA = "record";
const BASE_MARKER = new RegExp(`^${DATA_DIRECTORY}/[^/]*${RETAINED}[^/]*/base\\.(\\d+)$`);

/** A way to keep records. `begin` resolves to whether the leader is known to apply it. */
interface Protection {
  readonly name: string;
  /** The group whose jobs it keeps, if it does not keep the records themselves. */
  readonly group?: string;
  begin(): Promise<boolean>;
  end(): Promise<unknown>;
}

export class RetainedRecords {
  /** Protected records that a replica has removed. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #client: FelixClient;
  /** The offsets of the acknowledged records. */
  readonly #published: number[] = [];
  #protection: Protection | null = null;
  /** While records are protected: the first of them, and where each replica began by then. */
  #wanted: { readonly from: number; readonly bases: ReadonlyMap<string, number> } | null = null;
  #turnEndsMs = 0;
  #raises = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  async start(): Promise<void> {
    const queue = this.#client.queue(RETAINED);
    await eventually("no queue", () => queue.configure({ keep: true }).then(() => null));
  }

  async step(): Promise<void> {
    await this.#act().catch(ignoreFailedCall);
    await sleep(STEP_MS);
  }

  async finish(): Promise<void> {
    await eventually("retained records cannot be read", () => this.#check().then(() => null));
  }

  async #act(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const isTurnOver = performance.now() > this.#turnEndsMs;
    if (this.#protection === null && !isTurnOver) await this.#seek("latest");
    else if (this.#protection === null) {
      // If a call fails, its outcome is unknown, so the protection is ended but not checked.
      this.#protection = random.pick(this.#protections);
      this.#turnEndsMs = performance.now() + random.between(6000, 12_000);
      if (await this.#protection.begin()) await this.#noteWanted();
    } else {
      await this.#check();
      if (isTurnOver) {
        this.#wanted = null;
        await this.#protection.end();
        this.#protection = null;
        this.#turnEndsMs = performance.now() + random.between(2000, 5000);
      }
    }
    const { offset, count } = await this.#client.stream(RETAINED)
      .publishBatch(Array(5).fill(DATA), CALL);
    for (let at = 0; at < count; at++) this.#published.push(Number(offset) + at);
  }

  readonly #protections: readonly Protection[] = [{
    name: "a higher limit",
    begin: () => this.#raiseLimit(),
    end: () => this.#cluster.setRetention(RETAINED, { max_age_seconds: RETAINED_SECONDS }),
  }, {
    name: "keep",
    group: "audit",
    begin: () => this.#audit.configure({ keep: true }).then(() => true),
    end: () => this.#audit.configure({ keep: false }),
  }, {
    name: "a seek",
    group: "workers",
    begin: () => this.#seek("earliest").then(() => true),
    end: () => this.#seek("latest"),
  }];

  get #audit() {
    return this.#client.queue(RETAINED, { group: "audit" });
  }

  #seek(target: "earliest" | "latest"): Promise<unknown> {
    return this.#client.stream(RETAINED).group("workers").seek(target, CALL);
  }

  /** A leader without the control plane keeps its limit, so check its cached metadata. */
  async #raiseLimit(): Promise<boolean> {
    const seconds = RAISED_SECONDS + this.#raises++;
    await this.#cluster.setRetention(RETAINED, { max_age_seconds: seconds });
    const limit = `"max_age_seconds":${seconds},`;
    for (let tries = 0; tries < 10; tries++) {
      const { disk } = (await this.#cluster.leaderOf(RETAINED)).volume;
      const cached = disk.paths().filter((path) => path.endsWith(".json"));
      if (cached.some((path) => new TextDecoder().decode(disk.bytes(path)).includes(limit))) {
        return true;
      }
      await sleep(200);
    }
    return false;
  }

  async #noteWanted(): Promise<void> {
    const from = await this.#firstOffset();
    const bases = new Map(this.#cluster.brokers.map((broker) => [broker.id, baseOn(broker)]));
    if (from !== null) this.#wanted = { from, bases };
  }

  async #check(): Promise<void> {
    if (this.#wanted === null) return;
    const { from, bases } = this.#wanted;
    const report = (what: string): void => {
      const problem = `${what}, although ${this.#protection!.name} protects offset ${from}`;
      this.problems.push(this.#cluster.scheduler.trace(RETAINED, problem).trim());
    };
    // A turn ends only after a whole check, so a failed call hides nothing.
    const replicas = this.#cluster.brokers.map((broker) => [broker.id, baseOn(broker)] as const);
    const first = await this.#firstOffset() ?? Infinity;
    const hasMoved = first > from && await this.#hasJobs(from, first);
    if (first > from && !hasMoved) report(`the leader begins at ${first}`);
    for (const [id, base] of replicas) {
      const allowed = Math.max(hasMoved ? first : from, bases.get(id) ?? 0);
      if (base > allowed) report(`${id} begins at ${base}`);
    }
  }

  /** Whether each record in [from, to) waits, with its data, as a job of the protecting group. */
  async #hasJobs(from: number, to: number): Promise<boolean> {
    const { group } = this.#protection!;
    if (group === undefined) return false;
    const missing = new Set(this.#published.filter((offset) => offset >= from && offset < to));
    const queue = this.#client.queue(RETAINED, { group });
    for await (const job of queue.jobs("waiting", { ...CALL, previewBytes: DATA.length - 1 })) {
      if (job.preview === DATA.slice(0, -1)) missing.delete(parseInt(job.id.split("@")[1]!));
    }
    return missing.size === 0;
  }

  async #firstOffset(): Promise<number | null> {
    const { records: [first] } = await this.#client.stream(RETAINED).read({
      ...CALL,
      maxRecords: 1,
    });
    return first === undefined ? null : Number(first.offset);
  }
}

/** Where a broker's files of the stream begin; 0 if it has no replica. */
function baseOn({ volume: { disk } }: SimulatedBroker): number {
  return Math.max(0, ...disk.paths().map((path) => Number(BASE_MARKER.exec(path)?.[1] ?? 0)));
}
