// Makes several actions on one job at the same time, from two clients and through faults, and
// checks what every serial order of them would guarantee (B18 in broker/core/README.md).

import type { FelixClient, QueueHandle } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { CONTESTED, type SimulatedCluster } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const DAY_MS = 86_400_000;
/** The options that lead to each state. Failing the job's first attempt completes the last two. */
const STATES = {
  timer: { delayMs: DAY_MS },
  firing: { delayMs: 10 },
  waiting: {},
  retrying: { attempts: 2 },
  dead: { attempts: 1 },
} as const;

type Queue = QueueHandle<string, void>;

export class ContestedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #queues: readonly Queue[];
  /** By id, when a cancel first answered true. */
  readonly #cancelledMs = new Map<string, number>();
  #count = 0;

  constructor(cluster: SimulatedCluster, clients: readonly FelixClient[]) {
    this.#cluster = cluster;
    this.#queues = clients.map((client) => client.queue(CONTESTED));
  }

  /** Makes outcomes outlast a wall clock that is set forward. */
  async start(): Promise<void> {
    const configure = () => this.#queues[0]!.configure({ resultTtlMs: DAY_MS }).then(() => null);
    await eventually("no settings", configure);
  }

  /** Adds a job in a random state, and makes three random actions on it. */
  async step(): Promise<void> {
    await this.#contest(`job-${this.#count++}`).catch(ignoreFailedCall);
  }

  /** Checks that every cancelled job has stayed cancelled, and that its id is free. */
  async finish(): Promise<void> {
    const queue = this.#queues[0]!;
    await Promise.all([...this.#cancelledMs.keys()].map(async (id) => {
      await eventually("a job cannot be read", () => this.#checkCancelled(id).then(() => null));
      const again = await queue.add(id, { ...CALL, id }).catch(ignoreFailedCall);
      this.#check(!again?.duplicate, `${id} is taken after its cancel`);
    }));
  }

  async #contest(id: string): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const state = random.pick(["timer", "firing", "waiting", "retrying", "dead", "dead"] as const);
    const first = this.#queues[0]!;
    await first.add(id, { ...CALL, id, dedupeMs: DAY_MS, ...STATES[state] });
    if (state === "retrying" || state === "dead") await this.#failWaiting(first);
    const cancel = (queue: Queue) => this.#cancel(queue, id, random.chance(0.5));
    const retry = (queue: Queue) => queue.job(id).retry(CALL);
    const actions: ((queue: Queue) => Promise<unknown>)[] = [
      ...[cancel, cancel, retry, retry],
      (queue) => queue.retryDead(CALL),
      (queue) => queue.job(id).promote(CALL),
      (queue) => queue.job(id).send("value", 1, CALL),
      (queue) => this.#drain(queue, id),
      (queue) => this.#failWaiting(queue),
    ];
    await Promise.all(Array.from({ length: 3 }, async () => {
      await sleep(random.pick([0, 0, 1, 5]));
      await random.pick(actions)(random.pick(this.#queues)).catch((error) => {
        this.#check(error.code !== "invalid_request", `an action on ${id} failed: ${error}`);
        ignoreFailedCall(error);
      });
    }));
    // Clear up, unless a further cancel would hide that the first was undone.
    if (!this.#cancelledMs.has(id)) await cancel(first);
    else await this.#checkCancelled(id);
  }

  async #cancel(queue: Queue, id: string, force: boolean): Promise<void> {
    const wasCancelled = this.#cancelledMs.has(id);
    const isCancelled = await queue.job(id).cancel({ ...CALL, force });
    this.#check(isCancelled || !wasCancelled, `${id} is no longer cancelled`);
    if (!isCancelled || this.#cancelledMs.has(id)) return;
    this.#cancelledMs.set(id, performance.now());
  }

  async #checkCancelled(id: string): Promise<void> {
    const state = (await this.#queues[0]!.job(id).info(CALL))?.state;
    this.#check(state === "cancelled", `${id} is ${state} after its cancel`);
  }

  async #drain(queue: Queue, id: string): Promise<void> {
    await queue.drain({ ...CALL, delayed: true });
    const state = (await queue.job(id).info(CALL))?.state;
    this.#check(state !== "delayed", `${id} is still delayed after a drain`);
  }

  async #failWaiting(queue: Queue): Promise<void> {
    const askedMs = performance.now();
    const jobs = await queue.claim({ ...CALL, max: 8, waitMs: 0 });
    for (const { id } of jobs) {
      const cancelledMs = this.#cancelledMs.get(id) ?? Infinity;
      this.#check(askedMs <= cancelledMs, `${id} was delivered after its cancel`);
    }
    await Promise.all(jobs.map((job) => job.fail(new Error("no"), CALL).catch(ignoreFailedCall)));
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(CONTESTED, problem).trim());
  }
}
