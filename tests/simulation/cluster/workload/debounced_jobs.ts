// Checks `overlap: "wait"` (spec/jobs.md §3) on workers that crash, stall and lose their network.
// Two jobs of one id never run together, unless the older handler's signal has fired, and the last
// acknowledged change of each id runs, unless it was cancelled.

import type { FelixClient, GroupWorker, Job, QueueHandle } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { DEBOUNCED, type SimulatedCluster } from "../cluster.ts";
import { checkOverlap, type HandlerCall, type WorkerProcess } from "./job_workers.ts";
import { eventually, ignoreFailedCall, LIVENESS_MS } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const OPTIONS = { ...CALL, overlap: "wait", attempts: 1000, backoff: { baseMs: 100 } } as const;

/** The jobs of one id. A change is a number that no other add has. */
interface Document {
  readonly id: string;
  readonly runs: (HandlerCall & { readonly change: number })[];
  /** The changes whose add has failed, and may still replace a later one. */
  readonly inDoubt: Set<number>;
  /** The last acknowledged change, and the number of runs before its add. */
  owed: { readonly change: number; readonly runs: number } | null;
}

export class DebouncedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #queue: QueueHandle<number, void>;
  readonly #documents = ["a", "b", "c"].map((id): Document => (
    { id, runs: [], inDoubt: new Set(), owed: null }
  ));
  #changes = 0;

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#queue = client.queue(DEBOUNCED);
  }

  work(client: FelixClient, host: WorkerProcess): GroupWorker {
    return client.queue<number, void>(DEBOUNCED).work((job) => this.#handle(host, job));
  }

  /** Changes a document, and sometimes promotes or cancels its job. Calls must not overlap. */
  async step(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const document = random.pick(this.#documents);
    const change = this.#changes++;
    const runs = document.runs.length;
    const options = { ...OPTIONS, id: document.id, delayMs: random.pick([0, 0, 200]) };
    const job = await this.#queue.add(change, options).catch(ignoreFailedCall);
    if (job === null) {
      document.inDoubt.add(change);
      return;
    }
    document.owed = { change, runs };
    if (random.chance(0.2)) await job.promote(CALL).catch(ignoreFailedCall);
    if (!random.chance(0.2)) return;
    const isCancelled = await job.cancel(CALL).catch(ignoreFailedCall);
    if (isCancelled !== false) document.owed = null;
  }

  async finish(): Promise<void> {
    // A job whose claim was lost may be held back for a further minute.
    await eventually("debounced jobs do not finish", async () => {
      const { dead: _, ...open } = await this.#queue.counts(CALL);
      return Object.values(open).some((count) => count > 0) ? JSON.stringify(open) : null;
    }, LIVENESS_MS);
    for (const { id, runs, inDoubt, owed } of this.#documents) {
      if (owed === null) continue;
      const hasRun = runs.slice(owed.runs)
        .some(({ change }) => change === owed.change || inDoubt.has(change));
      if (!hasRun) this.#report(`change ${owed.change}, the last of ${id}, has not run`);
    }
  }

  async #handle(host: WorkerProcess, job: Job<number>): Promise<void> {
    // A killed process still runs the microtasks of its last event.
    if (host.process.isDead) return await new Promise(() => {});
    const { scheduler, scheduler: { random } } = this.#cluster;
    const id = job.id;
    const { runs } = this.#documents.find((document) => document.id === id)!;
    const label = `change ${job.data} of ${id}`;
    const run: Document["runs"][0] = { label, change: job.data, job, host, outcome: "running" };
    scheduler.trace(host.process.name, `${label} starts`);
    for (const older of runs) checkOverlap(scheduler, older, run, (text) => this.#report(text));
    runs.push(run);
    job.signal.addEventListener("abort", () => scheduler.trace(host.process.name, `${label} ends`));
    await sleep(random.pick([10, 500, 3000]));
    run.outcome = random.chance(0.2) ? "threw" : "returned";
    if (run.outcome === "threw") throw new Error(label);
  }

  #report(problem: string): void {
    this.problems.push(this.#cluster.scheduler.trace(DEBOUNCED, problem).trim());
  }
}
