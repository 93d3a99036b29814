// Checks that turns are fair (spec/jobs.md §4): while a worker runs, every waiting job of the
// highest priority starts, although older jobs postpone themselves so often that one is always due.
// They do so with `retryAfter` or in loops of `step` and `sleep`, with and without keys.

import type { FelixClient, QueueHandle } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { POSTPONED, type SimulatedCluster } from "../cluster.ts";
import { eventually, ignoreFailedCall, LIVENESS_MS } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const POSTPONING = { jobs: 6, runMs: 500, delayMs: 500 };

/** The key of the jobs that postpone themselves, and the key of the others. */
type Keys = readonly [postponing?: string, running?: string];
export const KEY_CHOICES: readonly Keys[] = [[], ["big", "small"], ["big", "big"]];

export class PostponedJobs {
  /** Always empty, because a job that does not start ends the run as stalled. */
  readonly problems: string[] = [];
  readonly #queue: QueueHandle<"postpones" | "runs", void>;
  /** With a priority, the broker orders the jobs in subqueues. */
  readonly #options: { priority: number; attempts: number };
  readonly #unstarted = new Set<string>();
  readonly #loops: boolean;
  readonly #keys: Keys;
  #worker!: { stop(): Promise<unknown> };
  #count = 0;

  constructor(
    { scheduler: { random } }: SimulatedCluster,
    client: FelixClient,
    stream: string = POSTPONED,
    loops: boolean = random.chance(0.5),
    keys: Keys = random.pick(KEY_CHOICES),
  ) {
    this.#queue = client.queue(stream);
    this.#options = { priority: random.pick([0, 3]), attempts: 1000 };
    this.#loops = loops;
    this.#keys = keys;
  }

  async start(): Promise<void> {
    const [key] = this.#keys;
    if (key !== undefined) {
      const settings = { keyConcurrency: 2, keySlots: "running" } as const;
      await eventually("no limit per key", () => this.#queue.configure(settings).then(() => null));
    }
    const jobs = Array.from(
      { length: POSTPONING.jobs },
      (_, at) => ({ data: "postpones" as const, id: `postpones-${at}`, key, ...this.#options }),
    );
    await eventually("no postponing jobs", () => this.#queue.addMany(jobs, CALL).then(() => null));
    this.#worker = this.#queue.work(async (job) => {
      if (job.data === "runs") return void this.#unstarted.delete(job.id);
      for (let turn = 0; this.#loops; turn++) {
        await job.step(`run ${turn}`, () => sleep(POSTPONING.runMs));
        await job.sleep(`rest ${turn}`, POSTPONING.delayMs);
      }
      await sleep(POSTPONING.runMs);
      await job.retryAfter(POSTPONING.delayMs);
    }, { concurrency: 1, visibilityMs: 6000, onError() {} });
  }

  async add(): Promise<void> {
    const id = `runs-${this.#count++}`;
    this.#unstarted.add(id);
    await this.#queue.add("runs", { ...CALL, ...this.#options, id, key: this.#keys[1] }).catch(
      ignoreFailedCall,
    );
  }

  async finish(): Promise<void> {
    await this.add();
    // A job whose claim was lost may be held back for a further minute.
    await eventually("postponed jobs starve another", async () => {
      for (const id of this.#unstarted) {
        if ((await this.#queue.job(id).info(CALL))?.state === "waiting") return id;
        this.#unstarted.delete(id);
      }
      return null;
    }, LIVENESS_MS);
    await this.#worker.stop();
  }
}
