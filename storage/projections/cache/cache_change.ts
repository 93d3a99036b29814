// Decodes a record of a cache log. An invalid record is reported as corruption, never as a miss.

import { decodeCacheRecord } from "../../format/cache_record.ts";
import type { CacheRecord } from "../../format/cache_record.ts";
import { RecordKind } from "../../format/record.ts";
import type { LogRecord } from "../../format/record.ts";
import { invalidRecord } from "../../storage_error.ts";

/** Callback for each replayed change; `value` is `null` for a delete. */
export type Replayed = (key: string, value: Uint8Array | null, version: number) => void;

/** Decodes a record's change; `null` for a generation start. `label` names the log in errors. */
export function decodeChange(record: LogRecord, label: string): CacheRecord | null {
  if (record.kind === RecordKind.generationStart) return null;
  const change = decodeCacheRecord(record.payload);
  if (typeof change !== "string") return change;
  throw invalidRecord(`${label}: offset ${record.offset}`, "cache record", change);
}
