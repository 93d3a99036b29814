// Reads one partition for a fetch (spec/kafka.md §5). Rule: only an offset outside the log is out
// of range, because that error makes consumers reset.

import { BatchWriter, ErrorCode } from "@felix/kafka";
import type { Response } from "@felix/kafka";
import { StorageError, TrimmedError } from "@felix/storage";
import { CommitUnknownError, NO_BLOCK } from "../core/mod.ts";
import { bodyBytes, type Delivery, RECORD_PREFIX_BYTES, skipRecords } from "../core/mod.ts";
import type { BrokerContext } from "../server/context.ts";
import { Partition } from "./partition.ts";
import { addStored } from "./stored_form.ts";

type TopicResponse = NonNullable<Response<"Fetch">["responses"]>[number];
type PartitionResponse = NonNullable<TopicResponse["partitions"]>[number];

/** Maximum bytes per read of the log. */
const PAGE_BYTES = 1024 * 1024;
/** An upper bound on the bytes of a Kafka batch header plus one record's framing. */
const OVERHEAD_BYTES = 96;
const NO_RECORDS = new Uint8Array(0);

/** What a fetch asks of one partition. */
export interface Wanted {
  readonly partition: number;
  readonly fetchOffset: number;
  readonly partitionMaxBytes: number;
}

/** The bytes that a fetch response may still include, and whether it has any record yet. */
export interface ResponseBudget {
  bytes: number;
  isEmpty: boolean;
}

/** The records of one partition in a response. */
export class PartitionRead {
  readonly partition: Partition | null;
  readonly wanted: Wanted;
  readonly #maxBytes: number;
  #next: number;
  #errorCode: number;
  #isFull = false;
  #out: BatchWriter | null = null;

  constructor(wanted: Wanted, found: Partition | { readonly errorCode: number }) {
    this.partition = found instanceof Partition ? found : null;
    this.#errorCode = found instanceof Partition ? ErrorCode.NONE : found.errorCode;
    this.wanted = wanted;
    this.#maxBytes = wanted.partitionMaxBytes;
    this.#next = wanted.fetchOffset;
  }

  get count(): number {
    return this.#out?.count ?? 0;
  }

  get sizeBytes(): number {
    return this.#out?.sizeBytes ?? 0;
  }

  /** The offset that the consumer asks for next, if a limit has left records out; else `null`. */
  get continuation(): number | null {
    return this.#isFull && this.count > 0 ? this.#out!.lastOffset + 1 : null;
  }

  /** Whether the read has hit its size limit or failed, so waiting for records cannot add to it. */
  get isFinal(): boolean {
    return this.#isFull || this.#errorCode !== ErrorCode.NONE;
  }

  /** Whether `fill` has new records to read or an error to report. */
  get isDue(): boolean {
    if (this.isFinal) return false;
    const { shard, log, end } = this.partition!;
    return !shard.active || this.#next < end || this.#next > log.tail;
  }

  /** The size of the records that `fill` could add; `null` if they are not all in memory. */
  get dueBytes(): number | null {
    const { shard, end } = this.partition!;
    if (!shard.active || this.#next >= end) return 0;
    if (this.#next < shard.oldest) return null;
    return shard.recentFrom(this.#next, end).reduce((sum, batch) => sum + bodyBytes(batch), 0);
  }

  /** Adds the available records that fit the limits, or sets the error code. */
  async fill(budget: ResponseBudget, broker: BrokerContext): Promise<void> {
    const { shard, log, start, end } = this.partition!;
    try {
      if (shard.active && (this.#next < start || this.#next > log.tail)) {
        // Confirm leadership first: a deposed leader lacks the offsets that its successor has
        // written.
        await log.confirm();
        this.#errorCode = ErrorCode.OFFSET_OUT_OF_RANGE;
      } else this.#next = Math.max(this.#next, shard.base);
      while (shard.active && !this.isFinal && this.#next < end) await this.#addPage(budget, end);
    } catch (error) {
      if (error instanceof TrimmedError) this.#errorCode = ErrorCode.OFFSET_OUT_OF_RANGE;
      else if (error instanceof CommitUnknownError) {
        this.#errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
      } else if (!(error instanceof StorageError)) throw error;
      else if (shard.active) {
        broker.onStorageFailure("kafka fetch failed", error);
        this.#errorCode = ErrorCode.KAFKA_STORAGE_ERROR;
      }
    }
    if (!shard.active) this.#errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /** Builds the response. Records read before an error are returned; the next fetch reports it. */
  response(): PartitionResponse {
    const errorCode = this.count > 0 ? ErrorCode.NONE : this.#errorCode;
    const isKnown = errorCode === ErrorCode.NONE || errorCode === ErrorCode.OFFSET_OUT_OF_RANGE;
    const { start, end } = isKnown ? this.partition! : { start: -1, end: -1 };
    return {
      partitionIndex: this.wanted.partition,
      errorCode,
      highWatermark: end,
      lastStableOffset: end,
      logStartOffset: start,
      abortedTransactions: null,
      records: this.count > 0 ? this.#out!.finish() : NO_RECORDS,
    };
  }

  async #addPage(budget: ResponseBudget, end: number): Promise<void> {
    const { shard, log } = this.partition!;
    const leftBytes = Math.min(budget.bytes, this.#maxBytes - this.sizeBytes);
    // Once the response has records, another disk read is worthwhile only if over half of the size
    // limit remains.
    const isWorthIt = leftBytes > (this.count > 0 ? this.#maxBytes / 2 : 0);
    if (this.#next >= shard.oldest && (leftBytes > 0 || budget.isEmpty)) {
      const deliveries = shard.recentFrom(this.#next, end);
      if (deliveries.length > 0) return this.#addAll(deliveries, budget, end, end);
    }
    if (!isWorthIt && !budget.isEmpty) {
      this.#isFull = true;
      return;
    }
    const pageBytes = Math.max(1, Math.min(leftBytes, PAGE_BYTES));
    const { envelopes, next } = await log.read(this.#next, end, true, pageBytes);
    // Discard the read if this broker lost the shard meanwhile: the log may already hold another
    // leader's records.
    if (!shard.active) return;
    if (next <= this.#next) this.#isFull = true;
    else this.#addAll(envelopes, budget, end, next);
  }

  /** Adds the records below `end` to the response. If all fit, the next read starts at `next`. */
  #addAll(
    deliveries: readonly Delivery[],
    budget: ResponseBudget,
    end: number,
    next: number,
  ): void {
    const bytes = deliveries.reduce((sum, { payloadBytes, count, blocks }) => {
      return sum + payloadBytes + (blocks?.length ?? 16 * count);
    }, OVERHEAD_BYTES);
    const out = this.#out ??= new BatchWriter(Math.max(0, Math.min(bytes, this.#maxBytes)));
    const before = out.sizeBytes;
    const limitBytes = Math.min(this.#maxBytes, before + budget.bytes) - OVERHEAD_BYTES;
    for (const delivery of deliveries) {
      this.#isFull ||= !addDelivery(out, delivery, end, limitBytes, budget);
    }
    budget.bytes -= out.sizeBytes - before;
    this.#next = next;
  }
}

/** Adds the records below `end`; returns false when the next one would exceed `limitBytes`. */
function addDelivery(
  out: BatchWriter,
  { envelope: { storage, timestampMicros }, bodyStart, base, count, blocks }: Delivery,
  end: number,
  limitBytes: number,
  budget: ResponseBudget,
): boolean {
  const appendedMs = Math.floor(timestampMicros / 1000);
  let at = bodyStart;
  let block = 0;
  for (let offset = base, last = Math.min(end, base + count); offset < last; offset++) {
    const next = skipRecords(storage, at, 1);
    const blockEnd = blocks === null ? 0 : skipRecords(blocks, block, 1);
    if (out.sizeBytes + next - at + blockEnd - block > limitBytes && !budget.isEmpty) return false;
    const payload = storage.subarray(at + RECORD_PREFIX_BYTES, next);
    const blockStart = blocks === null ? 0 : block + RECORD_PREFIX_BYTES;
    addStored(out, offset, appendedMs, payload, blocks ?? NO_BLOCK, blockStart, blockEnd);
    budget.isEmpty = false;
    at = next;
    block = blockEnd;
  }
  return true;
}
