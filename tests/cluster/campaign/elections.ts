// Records the leader changes of a campaign's queue, because claims and delivery counts reset with
// each new leader, restart or disk failure. Each change gets a conservative time interval: from the
// last poll that did not show it to the new leader's first acknowledgement.

import type { Recorder } from "../../history/recorder.ts";
import { sleep } from "../../support/poll.ts";
import type { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { QUEUE } from "./ground.ts";

const POLL_MS = 100;
/** Timeout for polling a broker; only a broker that the test has frozen should exceed it. */
const ANSWER_MS = 300;
/** Metric that increases whenever a broker opens a shard as leader, including a reopen. */
const OPENED = "felix_broker_promotions_opened_total";

interface Change {
  readonly broker: string;
  readonly address: string;
  readonly generation: number;
  readonly assignedMs: number;
  /** When the test first observed the leader change. */
  readonly seenMs: number;
}

/** Polls the queue's leader and records changes. */
export class Elections {
  readonly #cluster: ReplicatedCluster;
  readonly #recorder: Recorder;
  /** Leader changes whose new leader has not acknowledged a record yet. */
  #changes: Change[] = [];
  #seen: string | null = null;
  /** The last value of the `OPENED` metric, by process id. */
  readonly #opened = new Map<number, number>();
  #lastLookMs = performance.now();

  constructor(cluster: ReplicatedCluster, recorder: Recorder) {
    this.#cluster = cluster;
    this.#recorder = recorder;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      // Polls fail while the control plane is down; the next one picks up any change.
      await this.#poll().catch(() => {});
      await sleep(POLL_MS);
    }
  }

  /**
   * Notes that the broker at `address` acknowledged a record sent at `invokedMs`. That completes a
   * pending leader change if the broker is the new leader and the record was sent after the change
   * was observed.
   */
  acknowledged(address: string | null, invokedMs: number): void {
    const last = this.#changes.at(-1);
    if (last?.address === address && last.seenMs <= invokedMs) this.end();
  }

  /** Records all pending leader changes in the history, as completed now. */
  end(): void {
    const openedMs = performance.now();
    for (const { broker, generation, assignedMs } of this.#changes) {
      const leader = { object: QUEUE, shard: 0, broker, generation } as const;
      this.#recorder.note({ kind: "leadership", ...leader, assignedMs, openedMs });
    }
    this.#changes = [];
  }

  async #poll(): Promise<void> {
    const lookMs = performance.now();
    const [assignment] = await this.#cluster.assignments(QUEUE);
    const { leader, generation } = assignment!;
    const broker = this.#cluster.brokers.find(({ id }) => id === leader)!;
    const { address, pid, isRunning } = broker;
    const reported = await broker.metric(OPENED, "", ANSWER_MS).catch(() => null);
    const opened = reported ?? this.#opened.get(pid) ?? 0;
    this.#opened.set(pid, opened);
    const seen = `${leader} ${generation} ${isRunning ? `${pid} ${opened}` : "ended"}`;
    if (seen !== this.#seen) {
      const change = { broker: leader, address, generation, assignedMs: this.#lastLookMs };
      // The initial leader is not a change.
      if (this.#seen !== null) this.#changes.push({ ...change, seenMs: performance.now() });
      this.#seen = seen;
    }
    // Advance the time at which this leadership was last seen only if its broker responded or has
    // exited: a broker that is too busy to respond may have been re-elected meanwhile.
    if (reported !== null || !isRunning) this.#lastLookMs = lookMs;
  }
}
