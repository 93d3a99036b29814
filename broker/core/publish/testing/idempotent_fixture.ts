// What tests of idempotent producers share: a stream with a pipeline, durable on a simulated disk
// or in memory, batches of producers by number, and outcomes as short texts.

import { type SegmentLog, SimulatedDisk } from "@felix/storage";
import { DEFINITION, openOrders } from "../../testing/durable_fixture.ts";
import {
  batchOf,
  newPipeline,
  replayed,
  streamIn,
  subscribed,
} from "../../testing/core_fixture.ts";
import type { PublishCounters } from "../publish_counters.ts";
import type { PublishOutcome } from "../publish_job.ts";
import { StreamRegistry } from "../../stream/stream_registry.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";

/** A stream, its pipeline, and the disk under it. */
export interface World {
  readonly disk: SimulatedDisk;
  /** The stream's log; `null` if the stream is in memory. */
  readonly log: SegmentLog | null;
  readonly shard: StreamShard;
  readonly counters: PublishCounters;
  /** Submits a publish to the pipeline without running it; `run` does that. */
  queue(producer: [id: number, sequence: number] | null, ...texts: string[]): Promise<string>;
  /** Runs the publishes that `queue` submitted. */
  run(): void;
  /** Publishes one batch of a producer and returns the outcome, formatted by `text`. */
  send(id: number, sequence: number, ...texts: string[]): Promise<string>;
}

function text(outcome: PublishOutcome): string {
  switch (outcome.kind) {
    case "written":
      return `at ${outcome.offset}`;
    case "sequence_refused":
      if (outcome.reason === "sequence_gap") return `sequence_gap ${outcome.expected}`;
      if (outcome.reason === "sequence_reused") return `sequence_reused at ${outcome.offset}`;
      return outcome.reason;
    case "failed":
      return outcome.code === "storage" && outcome.unsure ? "unsure" : outcome.code;
    default:
      return outcome.kind;
  }
}

/** A stream on `log`, or in memory. */
export function worldOf(disk: SimulatedDisk, log: SegmentLog | null): World {
  const registry = new StreamRegistry();
  const stream = log === null ? streamIn(registry) : registry.register(DEFINITION, [log]);
  const shard = stream.shards[0]!;
  const { pipeline, counters, budget } = newPipeline({
    queueDepth: 8192,
    inflightBytes: 1 << 24,
    connectionInflightBytes: 1 << 24,
    queueWaitMs: 1000,
    ackWaitMs: 1000,
  });
  pipeline.onRunnable = () => pipeline.pump();
  const run = () => {
    pipeline.pump();
    pipeline.ownPending();
  };
  const queue: World["queue"] = (producer, ...texts) => {
    const { promise, resolve } = Promise.withResolvers<PublishOutcome>();
    const stamp = producer === null
      ? null
      : { producerId: BigInt(producer[0]), sequence: BigInt(producer[1]) };
    const job = { tenant: "acme", shard, batch: batchOf(...texts), budget, acked: true };
    pipeline.submit({ ...job, condition: stamp, settle: resolve }, 0);
    return promise.then(text);
  };
  const send: World["send"] = (id, sequence, ...texts) => {
    const outcome = queue([id, sequence], ...texts);
    run();
    return outcome;
  };
  return { disk, log, shard, counters, queue, run, send };
}

export async function durable(disk = new SimulatedDisk(), segmentBytes = 1 << 20): Promise<World> {
  return worldOf(disk, await openOrders(disk, segmentBytes));
}

/** Reopens the stream after a power loss. */
export const restarted = (disk: SimulatedDisk, segmentBytes?: number): Promise<World> =>
  durable(disk.afterCrash({ names: "lost", data: "lost" }), segmentBytes);

/** Every record that a subscriber receives when it starts at the beginning. */
export function everything(shard: StreamShard): Promise<string[]> {
  return replayed(subscribed(shard, "earliest"));
}
