// A durable shard on a simulated disk, with a publish pipeline. Used by tests only.

import { LogStore, SimulatedDisk } from "@felix/storage";
import type { SegmentLog } from "@felix/storage";
import { batchOf, newPipeline } from "./core_fixture.ts";
import type { PublishCondition } from "../publish/publish_condition.ts";
import type { PublishOutcome } from "../publish/publish_job.ts";
import type { PublishPipeline } from "../publish/publish_pipeline.ts";
import { StreamRegistry } from "../stream/stream_registry.ts";
import type { StreamShard } from "../stream/stream_shard.ts";

/** A durable shard and a way to publish to it. */
export interface DurableWorld {
  readonly disk: SimulatedDisk;
  readonly log: SegmentLog;
  readonly shard: StreamShard;
  readonly pipeline: PublishPipeline;
  publish(...texts: string[]): Promise<PublishOutcome>;
  /** Publishes one batch on condition that it starts at the offset `expected`. */
  publishAt(expected: number, ...texts: string[]): Promise<PublishOutcome>;
  /** Simulates a disconnect of the publishing client. */
  disconnect(): void;
}

export const DEFINITION = {
  tenant: "acme",
  namespace: "main",
  stream: "orders",
  shards: 1,
  routing: "modulo",
  durable: true,
} as const;

/** Opens the log of the only shard of `DEFINITION`. */
export async function openOrders(
  disk: SimulatedDisk,
  segmentBytes: number,
  nowMicros: () => number = () => 1,
): Promise<SegmentLog> {
  const settings = { segmentBytes };
  const store = await LogStore.open({ disk, root: "/data", settings, nowMicros, owner: "test" });
  const { tenant, namespace, stream: name } = DEFINITION;
  return await store.openLog("streams", { tenant, namespace, name, shard: 0 });
}

/** Opens the shard on `disk`; `nowMicros` is the clock of its log. */
export async function durableWorld(
  disk: SimulatedDisk = new SimulatedDisk(),
  segmentBytes: number = 1 << 20,
  nowMicros: () => number = () => 1,
): Promise<DurableWorld> {
  const log = await openOrders(disk, segmentBytes, nowMicros);
  const registry = new StreamRegistry({ ringRecords: 4 });
  const shard = registry.register(DEFINITION, [log]).shards[0]!;
  const { pipeline, budget } = newPipeline({
    queueDepth: 64,
    inflightBytes: 1 << 20,
    connectionInflightBytes: 1 << 20,
    queueWaitMs: 1000,
    ackWaitMs: 1000,
  });
  pipeline.onRunnable = () => pipeline.pump();
  const publish = (condition: PublishCondition | null, texts: string[]) => {
    const { promise, resolve } = Promise.withResolvers<PublishOutcome>();
    const job = { tenant: "acme", shard, batch: batchOf(...texts), budget, acked: true, condition };
    pipeline.submit({ ...job, settle: resolve }, 0);
    pipeline.pump();
    pipeline.ownPending();
    return promise;
  };
  return {
    disk,
    log,
    shard,
    pipeline,
    disconnect: () => pipeline.closeBudget(budget),
    publish: (...texts) => publish(null, texts),
    publishAt: (expected, ...texts) => publish({ kind: "batch", expected }, texts),
  };
}
