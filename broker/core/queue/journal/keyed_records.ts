// Tells whether a stored record is looked for in the shard that its key chooses, so that another
// shard count or routing would hide it (spec/storage.md §5.9).

import { decodeChange, type LogRecord, RecordKind } from "@felix/storage";
import { blockOf } from "../../stream/event_of.ts";
import { decodeTimer, dueIn, PREFIX } from "./job_format.ts";
import { keyIn, stampIn, StampKind } from "./job_stamp.ts";

/** An id that stays taken for less is one that a client has generated for a delayed job. */
const MIN_TAKEN_MS = 1000;

/** Whether a stream's record is a commit, or has a key or a job's own id. */
export function isKeyedRecord(record: LogRecord): boolean {
  const block = blockOf(record);
  if (record.kind === RecordKind.commit || keyIn(block) !== null) return true;
  const stamp = stampIn(block);
  return stamp?.kind === StampKind.id &&
    stamp.timeMs >= record.timestampMicros / 1000 + MIN_TAKEN_MS;
}

/** Whether a record of a group journal is a delayed job with a key or its own id. */
export function isKeyedTimer(record: LogRecord): boolean {
  const change = decodeChange(record, "a group journal");
  if (change?.op !== "put" || !change.key.startsWith(PREFIX.id)) return false;
  if (dueIn(change.value) === null) return false;
  const { dedupeMs, body } = decodeTimer(change.value);
  return dedupeMs > 0 || keyIn(body.block) !== null;
}
