// Checks per-key order, limits and retention under faults against what consumers observed. A claim
// is known to be valid from its poll's response until it is settled or until its visibility
// timeout, counted from the poll request, ends.

import type { Claim, FelixClient } from "@felix/client";
import { CALL_MS } from "../../../cluster/campaign/ground.ts";
import { sleep } from "../../../support/poll.ts";
import { LIMITED, RETAINED_BYTES, type SimulatedCluster } from "../cluster.ts";
import { eventually, ignoreFailedCall } from "./liveness.ts";

const CALL = { timeoutMs: CALL_MS };
const VISIBILITY_MS = 6000;
const KEYS = ["a", "b", "c", "d", "e", undefined];
const LIMITS = { keyConcurrency: 1, concurrency: 3, rate: { max: 8, perMs: 1000 }, attempts: 1000 };
/** Padding for job data, so that the stream exceeds its retention size within a run. */
const PADDING = " ".repeat(RETAINED_BYTES / 48);

interface Delivery {
  readonly offset: number;
  readonly key: string | undefined;
  readonly askedMs: number;
  readonly answeredMs: number;
  /** The time until which the claim was known to be valid. */
  untilMs: number;
}

interface Job {
  readonly offset: number;
  readonly key: string | undefined;
}

/** The producer and consumers of one queue. */
export class LimitedJobs {
  /** Violations found; ignored if the run's faults may lose acknowledged writes. */
  readonly problems: string[] = [];
  readonly #cluster: SimulatedCluster;
  readonly #client: FelixClient;
  readonly #added: Job[] = [];
  readonly #deliveries: Delivery[] = [];
  /** By offset, when the job's first ack was sent, and when an ack was first confirmed. */
  readonly #ackSentMs = new Map<number, number>();
  readonly #ackedMs = new Map<number, number>();

  constructor(cluster: SimulatedCluster, client: FelixClient) {
    this.#cluster = cluster;
    this.#client = client;
  }

  async start(): Promise<void> {
    const queue = this.#client.queue(LIMITED);
    await eventually(
      "no limits",
      () => queue.configure({ ...LIMITS, keep: true }).then(() => null),
    );
  }

  async add(): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const [key, priority] = [random.pick(KEYS), random.pick([0, 0, 3])];
    const job = await this.#client.queue(LIMITED).add(PADDING, { ...CALL, key, priority })
      .catch(ignoreFailedCall);
    if (job !== null) this.#added.push({ offset: parseInt(job.id.split("@")[1]!), key });
  }

  /** Claims some jobs, and acks, nacks or abandons each. */
  async work(client: FelixClient, isDraining = false): Promise<void> {
    const askedMs = performance.now();
    const claims = await client.group(LIMITED, "workers")
      .poll({ ...CALL, maxRecords: 3, waitMs: 300, visibilityMs: VISIBILITY_MS })
      .catch(ignoreFailedCall);
    await Promise.all((claims ?? []).map((claim) => this.#settle(claim, askedMs, isDraining)));
  }

  /** Drains the queue, and checks all deliveries. */
  async finish(): Promise<void> {
    for (let left = Infinity; left > 0;) {
      await eventually("limited jobs are stuck", async () => {
        await this.work(this.#client, true);
        const counts = await this.#client.queue(LIMITED).counts(CALL);
        const sum = Object.values(counts).reduce((sum, count) => sum + count);
        if (sum >= left) return JSON.stringify(counts);
        left = sum;
        return null;
      });
    }
    for (const { offset } of this.#added) {
      this.#check(this.#ackSentMs.has(offset), `job ${offset} was lost`);
    }
    for (const delivery of this.#deliveries) this.#checkDelivery(delivery);
  }

  async #settle(claim: Claim, askedMs: number, isDraining: boolean): Promise<void> {
    const { random } = this.#cluster.scheduler;
    const offset = Number(claim.offset);
    const key = claim.recordKey && new TextDecoder().decode(claim.recordKey);
    const untilMs = askedMs + VISIBILITY_MS;
    const delivery = { offset, key, askedMs, answeredMs: performance.now(), untilMs };
    this.#deliveries.push(delivery);
    const dice = isDraining ? 1 : random.next();
    if (dice < 0.03) return;
    if (!isDraining) await sleep(dice > 0.96 ? 5000 : random.pick([1, 50, 400]));
    delivery.untilMs = Math.min(untilMs, performance.now());
    if (dice < 0.2) {
      return void await claim.nack({ ...CALL, delayMs: random.pick([0, 700]) })
        .catch(ignoreFailedCall);
    }
    if (!this.#ackSentMs.has(offset)) this.#ackSentMs.set(offset, performance.now());
    if (await claim.ack(CALL).catch(ignoreFailedCall) === null) return;
    if (!this.#ackedMs.has(offset)) this.#ackedMs.set(offset, performance.now());
  }

  #checkDelivery({ offset, key, askedMs, answeredMs }: Delivery): void {
    const what = `job ${offset}, delivered at ${answeredMs.toFixed(1)},`;
    const active = this.#deliveries.filter((other) =>
      other.answeredMs <= answeredMs && answeredMs < other.untilMs
    );
    const inWindow = this.#deliveries.filter((other) =>
      other.askedMs >= askedMs && other.answeredMs < askedMs + LIMITS.rate.perMs
    );
    this.#check(active.length <= LIMITS.concurrency, `${what} exceeds the concurrency`);
    this.#check(inWindow.length <= LIMITS.rate.max, `${what} starts a burst above the rate`);
    this.#check(askedMs <= (this.#ackedMs.get(offset) ?? Infinity), `${what} was acknowledged`);
    if (key === undefined) return;
    const together = active.filter((other) => other.key === key);
    this.#check(together.length <= 1, `${what} shares its key with another claim`);
    const overtaken = this.#added.find((job) =>
      job.key === key && job.offset < offset &&
      (this.#ackSentMs.get(job.offset) ?? Infinity) > answeredMs
    );
    this.#check(overtaken === undefined, `${what} overtakes job ${overtaken?.offset}`);
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(this.#cluster.scheduler.trace(LIMITED, problem).trim());
  }
}
