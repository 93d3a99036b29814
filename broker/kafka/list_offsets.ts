// ListOffsets (spec/kafka.md §5). Rule: leadership is confirmed before responding, because clients
// that read "to the end" rely on it being current.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import { StorageError } from "@felix/storage";
import { CommitUnknownError, offsetForTime } from "../core/mod.ts";
import { confirmed } from "../server/confirmed.ts";
import { type Call, distinct } from "./call.ts";
import type { Partition } from "./partition.ts";
import { findPartition, findTopic } from "./topics.ts";

const LATEST = -1;
const EARLIEST = -2;

interface Found {
  readonly errorCode?: number;
  readonly offset: number;
  readonly timestamp: number;
}

const NOTHING: Found = { offset: -1, timestamp: -1 };

/** Handles ListOffsets: a partition's earliest or latest offset, or the offset for a time. */
export async function listOffsets(
  request: Request<"ListOffsets">,
  call: Call,
): Promise<Response<"ListOffsets">> {
  const seen = new Set<Partition>();
  const topics = request.topics.map(async ({ name, partitions }) => {
    const topic = findTopic(call, "stream.read", name);
    const answers = distinct(partitions, (it) => it.partitionIndex).map(
      async ([each, isRepeated]) => {
        const { partitionIndex, timestamp } = each;
        const partition = findPartition(call, topic, partitionIndex);
        const refuse = (errorCode: number) => ({ partitionIndex, ...NOTHING, errorCode });
        if ("errorCode" in partition) return refuse(partition.errorCode);
        if (isRepeated || seen.has(partition)) return refuse(ErrorCode.INVALID_REQUEST);
        if (timestamp < EARLIEST) return refuse(ErrorCode.UNSUPPORTED_VERSION);
        seen.add(partition);
        try {
          return {
            partitionIndex,
            ...await confirmed(partition.shard, find(partition, timestamp)),
          };
        } catch (error) {
          const isDeposed = error instanceof CommitUnknownError || !partition.shard.active;
          if (isDeposed) return refuse(ErrorCode.NOT_LEADER_OR_FOLLOWER);
          if (!(error instanceof StorageError)) throw error;
          call.kafka.broker.onStorageFailure("kafka offset lookup failed", error);
          return refuse(ErrorCode.KAFKA_STORAGE_ERROR);
        }
      },
    );
    return { name, partitions: await Promise.all(answers) };
  });
  return { topics: await Promise.all(topics) };
}

async function find({ shard, log, start, end }: Partition, timestamp: number): Promise<Found> {
  if (timestamp < 0) return { offset: timestamp === LATEST ? end : start, timestamp: -1 };
  const offset = await offsetForTime(shard, timestamp * 1000);
  if (offset === null || offset >= end) return NOTHING;
  const { records } = await log.readRecords(offset, { maxRecords: 1, maxBytes: 1 });
  return { offset, timestamp: Math.floor(records[0]!.timestampMicros / 1000) };
}
