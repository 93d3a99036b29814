// Who led the queue of a campaign and since when: claims and deliveries are counted anew by each
// leader, by one that was started again, and after its disk had failed. Rule: the time in which a
// change may have happened is never too short: from the last look that did not show it to the first
// record that the new leader acknowledged.

import type { Recorder } from "../../history/recorder.ts";
import { sleep } from "../../support/poll.ts";
import type { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { QUEUE } from "./ground.ts";

const LOOK_MS = 100;
/** Longer than a broker needs that stands still for no test. */
const ANSWER_MS = 300;
/** Grows whenever a broker begins to serve a shard, if only again. */
const OPENED = "felix_broker_promotions_opened_total";

interface Change {
  readonly broker: string;
  readonly address: string;
  readonly generation: number;
  readonly assignedMs: number;
  /** When it was seen. */
  readonly seenMs: number;
}

/** Looks at the leader of the queue until it is told to stop. */
export class Elections {
  readonly #cluster: ReplicatedCluster;
  readonly #recorder: Recorder;
  /** Those of which nobody knows yet that they are over. */
  #changes: Change[] = [];
  #seen: string | null = null;
  /** The last value of the metric, by process. */
  readonly #opened = new Map<number, number>();
  #lastLookMs = performance.now();

  constructor(cluster: ReplicatedCluster, recorder: Recorder) {
    this.#cluster = cluster;
    this.#recorder = recorder;
  }

  /** Runs until `signal` says so. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // While the control plane is away nobody knows, and the next look says what has changed.
      await this.#look().catch(() => {});
      await sleep(LOOK_MS);
    }
  }

  /** The broker at `address` took a record that was sent at `invokedMs`. */
  acknowledged(address: string | null, invokedMs: number): void {
    const last = this.#changes.at(-1);
    if (last?.address === address && last.seenMs <= invokedMs) this.end();
  }

  /** All changes are over. */
  end(): void {
    const openedMs = performance.now();
    for (const { broker, generation, assignedMs } of this.#changes) {
      const leader = { object: QUEUE, shard: 0, broker, generation } as const;
      this.#recorder.note({ kind: "leadership", ...leader, assignedMs, openedMs });
    }
    this.#changes = [];
  }

  async #look(): Promise<void> {
    const lookMs = performance.now();
    const [assignment] = await this.#cluster.assignments(QUEUE);
    const { leader, generation } = assignment!;
    const broker = this.#cluster.brokers.find(({ id }) => id === leader)!;
    const { address, pid, isRunning } = broker;
    const told = await broker.metric(OPENED, "", ANSWER_MS).catch(() => null);
    const opened = told ?? this.#opened.get(pid) ?? 0;
    this.#opened.set(pid, opened);
    const seen = `${leader} ${generation} ${isRunning ? `${pid} ${opened}` : "ended"}`;
    if (seen !== this.#seen) {
      const change = { broker: leader, address, generation, assignedMs: this.#lastLookMs };
      // Who led when the campaign began is no change.
      if (this.#seen !== null) this.#changes.push({ ...change, seenMs: performance.now() });
      this.#seen = seen;
    }
    // A broker that is too busy to answer may have opened the shard again meanwhile.
    if (told !== null || !isRunning) this.#lastLookMs = lookMs;
  }
}
