// Fetch (spec/kafka.md §5). Rule: a response has at least one record if there is one, whatever its
// limits.

import { ErrorCode } from "@felix/kafka";
import type { Request, Response } from "@felix/kafka";
import type { Call } from "./call.ts";
import { PartitionRead, type ResponseBudget, type Wanted } from "./partition_read.ts";
import { findPartition, findTopic, topicNames, UNKNOWN_ID } from "./topics.ts";

/** Once the listener buffers this many response bytes, new fetches are limited to `SMALL_BYTES`. */
const SHARED_BYTES = 128 * 1024 * 1024;
const SMALL_BYTES = 64 * 1024;
/** From this version on, a request names its topics by id. */
const BY_ID_VERSION = 13;

/** Handles Fetch; resolves once `minBytes` are read, a partition fails or `maxWaitMs` passes. */
export async function fetch(request: Request<"Fetch">, call: Call): Promise<Response<"Fetch">> {
  // This broker never creates fetch sessions, so any non-zero session id is unknown.
  if (request.sessionId !== 0) return { errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND };
  const { kafka, caller, link: { waits, readAhead } } = call;
  const { broker } = kafka;
  const deadlineMs = broker.nowMs() + request.maxWaitMs;
  const ownBytes = kafka.responseBytes < SHARED_BYTES ? broker.settings.maxFrameBytes : SMALL_BYTES;
  const maxBytes = Math.min(request.maxBytes, ownBytes);
  const budget: ResponseBudget = { bytes: maxBytes, isEmpty: true };
  const prepared = await readAhead.take();
  const nameOf = topicNames(call);
  const topics = request.topics.map(({ topic, topicId, partitions }) => {
    const name = call.version < BY_ID_VERSION ? topic : nameOf(topicId);
    const found = name === undefined ? UNKNOWN_ID : findTopic(call, "stream.read", name);
    const readOf = (wanted: Wanted) => {
      const read = new PartitionRead(wanted, findPartition(call, found, wanted.partition));
      return prepared(read, budget) ?? read;
    };
    return { topic, topicId, reads: partitions.map(readOf) };
  });
  const reads = topics.flatMap((each) => each.reads);
  let heldBytes = maxBytes - budget.bytes;
  kafka.responseBytes += heldBytes;
  try {
    for (;;) {
      for (const read of reads) {
        if (!read.isDue) continue;
        await read.fill(budget, broker);
        kafka.responseBytes += maxBytes - budget.bytes - heldBytes;
        heldBytes = maxBytes - budget.bytes;
      }
      const leftMs = deadlineMs - broker.nowMs();
      if (heldBytes >= request.minBytes || leftMs <= 0 || waits.isEnding) break;
      if (reads.length === 0 || reads.some(({ isFinal }) => isFinal)) break;
      if (reads.some(({ isDue }) => isDue)) continue;
      await waits.wait(leftMs, reads.map(({ partition }) => partition!));
    }
  } finally {
    kafka.responseBytes -= heldBytes;
  }
  readAhead.plan(reads);
  const row = broker.metrics.tenants.row(caller.tenant);
  row.deliveredBytes += heldBytes;
  for (const { count } of reads) row.deliveredMessages += count;
  const responses = topics.map(({ topic, topicId, reads }) => ({
    topic,
    topicId,
    partitions: reads.map((read) => read.response()),
  }));
  return { responses };
}
