// Builds the stored records of an append, including their metadata: the markers of a batch,
// the changes of a commit, keys, headers and the publisher.

import { anonymousTag, encodeExtensions, RecordKind } from "@felix/storage";
import type { BatchTag, NewRecord, RecordColumns } from "@felix/storage";
import type { Envelope } from "./envelope.ts";
import { NO_BLOCK, type RecordBatch, recordsAt } from "./record_batch.ts";

/** What remains to append of a marked batch whose first `held` records are already stored. */
export interface BatchPart {
  readonly tag: BatchTag;
  readonly held: number;
}

/** Wraps the payloads of a batch part as records, with batch-start and continuation markers. */
export function markedRecords(
  payloads: readonly Uint8Array[],
  { tag, held }: BatchPart,
): NewRecord[] {
  return payloads.map((payload, at) =>
    held + at === 0 ? { payload, tag } : { payload, kind: RecordKind.batchContinuation }
  );
}

/** How an append is stored: as part of a marked batch, or as one atomic commit record. */
export type StoredForm = BatchPart | { readonly commit: Uint8Array };

/**
 * Marks an append as one batch if any of its publishes has several records, so that recovery can
 * drop a torn one. The publishes of an append commit together, so none of those was acknowledged.
 */
export function wholeForm(batches: readonly RecordBatch[], records: number): BatchPart | null {
  return batches.some(({ count }) => count > 1) ? { tag: anonymousTag(records), held: 0 } : null;
}

/**
 * The metadata to store with a batch's records: their kinds, the idempotent producer's id and
 * sequence (tag), and extensions such as keys and headers. `undefined` if there is none.
 */
export function columnsOf(envelope: Envelope, part: BatchPart | null): RecordColumns | undefined {
  const extensions = extensionsOf(envelope);
  if (part === null) return extensions === null ? undefined : { kinds: null, tags: [], extensions };
  const kinds = new Array<RecordKind>(envelope.count).fill(RecordKind.batchContinuation);
  if (part.held > 0) return { kinds, tags: [], extensions };
  kinds[0] = RecordKind.batchStart;
  return { kinds, tags: [part.tag], extensions };
}

/** The record that stores an atomic commit: its one event together with its state changes. */
export function commitRecord(envelope: Envelope, payload: Uint8Array): NewRecord {
  const extension = extensionsOf(envelope)?.[0];
  return { payload, kind: RecordKind.commit, ...extension && { extension } };
}

function extensionsOf({ count, blocks, publisher }: Envelope): RecordColumns["extensions"] {
  if (blocks === null && publisher === null) return null;
  const each = blocks === null ? new Array(count).fill(NO_BLOCK) : recordsAt(blocks, 0, count);
  const extensions = encodeExtensions(publisher, each);
  // Return `null` if no record has a key, headers or a publisher, so that the batch can also be
  // written to a segment of an older format version.
  return extensions.some((extension) => extension !== null) ? extensions : null;
}
