// A record batch: `count` records back to back, each a big-endian u32 length and that many bytes.
// It is what a publish carries and what an event frame carries, so it is copied, never re-encoded.

import { bodyOf } from "@felix/storage";

/** Bytes in front of every record of a body: its length. */
export const RECORD_PREFIX_BYTES = 4;

/** The encoded key and headers of a record that has neither. */
export const NO_BLOCK: Uint8Array = new Uint8Array(0);

/** Records of one publish. */
export interface RecordBatch {
  /** The records back to back, lengths included (spec/wire.md §5.1). */
  readonly body: Uint8Array;
  /** Records in `body`; 0 or more. */
  readonly count: number;
  /** Sum of the records' own bytes: `body.length - 4 * count`. */
  readonly payloadBytes: number;
  /** Each record's key and headers, in the layout of `body`; immutable. `null` if none has any. */
  readonly blocks?: Uint8Array | null;
  /** The publisher of the records; `null`: not recorded. */
  readonly publisher?: string | null;
}

/** Size of a batch's payloads, keys and headers; also valid after its body has been released. */
export function bodyBytes(
  batch: Pick<RecordBatch, "count" | "payloadBytes"> & {
    readonly blocks?: { readonly length: number } | null | undefined;
  },
): number {
  return batch.payloadBytes + RECORD_PREFIX_BYTES * batch.count + (batch.blocks?.length ?? 0);
}

/** A batch of `payloads`, in a buffer of its own. */
export function recordBatchOf(payloads: readonly Uint8Array[]): RecordBatch {
  const body = bodyOf(payloads);
  const count = payloads.length;
  return { body, count, payloadBytes: body.length - RECORD_PREFIX_BYTES * count };
}

/** A view of the keys and headers of `count` records, starting at index `from`. */
export function blocksFrom(
  blocks: Uint8Array | null,
  from: number,
  count: number,
): Uint8Array | null {
  if (blocks === null) return null;
  const start = skipRecords(blocks, 0, from);
  return blocks.subarray(start, skipRecords(blocks, start, count));
}

/** Skips `skip` records starting at byte `at`, and returns the byte position after them. */
export function skipRecords(bytes: Uint8Array, at: number, skip: number): number {
  for (let left = skip; left > 0; left--) {
    const length = ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) |
      bytes[at + 3]!) >>> 0;
    at += RECORD_PREFIX_BYTES + length;
  }
  return at;
}

/** Views of the `count` records that begin at `at`. */
export function recordsAt(bytes: Uint8Array, at: number, count: number): Uint8Array[] {
  const records: Uint8Array[] = [];
  for (let left = count; left > 0; left--) {
    const next = skipRecords(bytes, at, 1);
    records.push(bytes.subarray(at + RECORD_PREFIX_BYTES, next));
    at = next;
  }
  return records;
}

/** Whether a record of `batch` is longer than `bytes`, with its key and headers. */
export function hasRecordOver({ body, blocks }: RecordBatch, bytes: number): boolean {
  for (let at = 0, block = 0; at < body.length;) {
    const start = at + block;
    at = skipRecords(body, at, 1);
    if (blocks) block = skipRecords(blocks, block, 1);
    if (at + block - start - (blocks ? 2 : 1) * RECORD_PREFIX_BYTES > bytes) return true;
  }
  return false;
}
