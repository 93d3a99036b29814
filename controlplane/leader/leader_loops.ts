// What the leading instance does by itself: takes silent brokers out, places shards, notes when
// brokers were last heard, forgets expired tokens (spec/controlplane.md §7, §9). Every instance
// also fetches what the leader has heard.

import type { MetadataStore } from "../store/metadata_store.ts";
import type { Heartbeats } from "./heartbeats.ts";
import type { Clocks } from "./node_liveness.ts";
import { Periodic } from "./periodic.ts";
import { newsOf } from "./shard_placement.ts";
import type { ShardPlacement } from "./shard_placement.ts";

/** How often the times of heartbeats are written down, for listings of other instances. */
const CHECKPOINT_MS = 5000;
const FLEET_VIEW_MS = 1000;
const PURGE_MS = 3_600_000;

/** What the loops need. */
export interface LeaderLoopOptions extends Clocks {
  readonly store: MetadataStore;
  readonly heartbeats: Heartbeats;
  readonly placement: ShardPlacement;
  readonly sweepIntervalMs: number;
  readonly reconcileIntervalMs: number;
  /** Told why a run failed; the next one comes in its time. */
  readonly failed: (task: string, error: unknown) => void;
}

/** Runs while this instance lives, and does something while it leads. */
export class LeaderLoops {
  readonly #options: LeaderLoopOptions;
  readonly #loops: readonly Periodic[];
  readonly #unwatch: () => void;
  #sweptMs = Infinity;

  /** Begins. */
  constructor(options: LeaderLoopOptions) {
    this.#options = options;
    const { store, placement } = options;
    const loop = (task: string, run: () => Promise<void>, everyMs: number): Periodic =>
      new Periodic(run, everyMs, (error) => options.failed(task, error));
    const placing = loop("placement", () => placement.pass(), options.reconcileIntervalMs);
    this.#loops = [
      placing,
      loop("expiry", () => this.#sweep(), options.sweepIntervalMs),
      loop("checkpoint", () => this.#checkpoint(), CHECKPOINT_MS),
      loop("fleet_view", () => options.heartbeats.fleet.refresh(), FLEET_VIEW_MS),
      loop("purge", () => this.#purge(), PURGE_MS),
    ];
    options.heartbeats.suspected = () => placing.wake();
    let seen = newsOf(store.state);
    this.#unwatch = store.watch(() => {
      const news = newsOf(store.state);
      if (news === seen) return;
      seen = news;
      if (store.leads) placing.wake();
    });
  }

  /** Ends; resolves when nothing is under way. */
  async stop(): Promise<void> {
    this.#unwatch();
    await Promise.all(this.#loops.map((loop) => loop.stop()));
  }

  async #sweep(): Promise<void> {
    const { store, heartbeats, nowMs, sweepIntervalMs } = this.#options;
    const lateMs = nowMs() - this.#sweptMs - sweepIntervalMs;
    this.#sweptMs = nowMs();
    if (!store.leads) return;
    if (lateMs > heartbeats.terms.heartbeat_interval_ms) {
      heartbeats.liveness.excuse(lateMs, nowMs());
    }
    const nodes = heartbeats.liveness.expired(store.state.nodes.values(), nowMs());
    if (nodes.length === 0) return;
    // Only who still leads may judge: another leader may have heard what this one did not.
    await store.barrier();
    if (store.leads) await store.write({ op: "expire_nodes", nodes });
  }

  async #checkpoint(): Promise<void> {
    const { store, heartbeats } = this.#options;
    if (!store.leads) return;
    const beats = [...store.state.nodes.values()].flatMap((node) => {
      const { node_id, status: { incarnation, last_heartbeat_at_millis } } = node;
      const at_millis = heartbeats.lastHeardMs(node);
      return at_millis <= last_heartbeat_at_millis ? [] : [{ node_id, incarnation, at_millis }];
    });
    if (beats.length > 0) await store.write({ op: "checkpoint_heartbeats", beats });
  }

  async #purge(): Promise<void> {
    const { store } = this.#options;
    if (store.leads) await store.write({ op: "purge_expired_refresh_tokens" });
  }
}
