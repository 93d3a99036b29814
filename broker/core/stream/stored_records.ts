// Builds the stored records of an append, with what it has besides payloads: the marks of an
// idempotent batch, the changes of a commit, keys, headers and the publisher.

import { encodeExtensions, RecordKind } from "@felix/storage";
import type { BatchTag, NewRecord } from "@felix/storage";
import { HEADROOM_BYTES } from "./envelope.ts";
import type { Envelope } from "./envelope.ts";
import { NO_BLOCK, recordsAt } from "./record_batch.ts";

/** A part of a batch on its way into the log: all of it but the first `held` records. */
export interface BatchPart {
  readonly tag: BatchTag;
  readonly held: number;
}

/** The records of a part of a batch, marked as such. */
export function markedRecords(
  payloads: readonly Uint8Array[],
  { tag, held }: BatchPart,
): NewRecord[] {
  return payloads.map((payload, at) =>
    held + at === 0 ? { payload, tag } : { payload, kind: RecordKind.batchContinuation }
  );
}

/** How the events of an append are stored: as a part of a batch, or one in its commit record. */
export type StoredForm = BatchPart | { readonly commit: Uint8Array };

/** The records that the log gets for an envelope. */
export function storedRecords(envelope: Envelope, form: StoredForm | null): NewRecord[] {
  const { storage, count, blocks, publisher } = envelope;
  const records = recordsOf(recordsAt(storage, HEADROOM_BYTES, count), form);
  if (blocks === null && publisher === null) return records;
  const each = blocks === null ? records.map(() => NO_BLOCK) : recordsAt(blocks, 0, count);
  return encodeExtensions(publisher, each).map((extension, at) =>
    extension === null ? records[at]! : Object.assign(records[at]!, { extension })
  );
}

function recordsOf(payloads: readonly Uint8Array[], form: StoredForm | null): NewRecord[] {
  if (form === null) return payloads.map((payload) => ({ payload }));
  if ("commit" in form) return [{ payload: form.commit, kind: RecordKind.commit }];
  return markedRecords(payloads, form);
}
