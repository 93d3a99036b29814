// The leader's background tasks: expiring silent brokers, placing shards, checkpointing heartbeat
// times and purging expired tokens (spec/controlplane.md §7, §9). Every instance also refreshes its
// view of the brokers.

import type { Heartbeats } from "./heartbeats.ts";
import { provisionKafka } from "./kafka_provision.ts";
import type { KafkaProvisionOptions } from "./kafka_provision.ts";
import type { Clocks } from "./node_liveness.ts";
import { Periodic } from "./periodic.ts";
import { changeCountOf } from "./shard_placement.ts";
import type { ShardPlacement } from "./shard_placement.ts";

/** Interval for persisting heartbeat times, which followers use in listings. */
const CHECKPOINT_MS = 5000;
const FLEET_VIEW_MS = 1000;
const PURGE_MS = 3_600_000;

export interface LeaderLoopOptions extends Clocks, KafkaProvisionOptions {
  readonly heartbeats: Heartbeats;
  readonly placement: ShardPlacement;
  readonly sweepIntervalMs: number;
  readonly reconcileIntervalMs: number;
  /** Called when a run fails; the next run happens on schedule. */
  readonly failed: (task: string, error: unknown) => void;
}

/** Background loops that run on every instance but act only on the leader. */
export class LeaderLoops {
  readonly #options: LeaderLoopOptions;
  readonly #loops: readonly Periodic[];
  readonly #unwatch: () => void;
  #sweptMs = Infinity;

  constructor(options: LeaderLoopOptions) {
    this.#options = options;
    const { store, placement } = options;
    const loop = (task: string, run: () => Promise<void>, everyMs: number): Periodic =>
      new Periodic(run, everyMs, (error) => options.failed(task, error));
    const placing = loop("placement", () => placement.pass(), options.reconcileIntervalMs);
    const kafka = loop("kafka", () => provisionKafka(options), options.reconcileIntervalMs);
    this.#loops = [
      placing,
      kafka,
      loop("expiry", () => this.#sweep(), options.sweepIntervalMs),
      loop("checkpoint", () => this.#checkpoint(), CHECKPOINT_MS),
      loop("fleet_view", () => options.heartbeats.fleet.refresh(), FLEET_VIEW_MS),
      loop("purge", () => this.#purge(), PURGE_MS),
    ];
    options.heartbeats.suspected = () => placing.wake();
    const currentChanges = () => changeCountOf(store.state) + store.state.tenantFeed.nextSeq;
    let seen = currentChanges();
    this.#unwatch = store.watch(() => {
      const changes = currentChanges();
      if (changes === seen) return;
      seen = changes;
      if (!store.leads) return;
      placing.wake();
      kafka.wake();
    });
  }

  /** Stops the loops; resolves when no run is in flight. */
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
    // Confirm leadership first: a newer leader may have received the missing heartbeats.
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
