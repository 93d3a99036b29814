// A record of a cache's log as the change that it is. Rule: what is no cache record is corruption,
// never a miss.

import { decodeCacheRecord } from "../../format/cache_record.ts";
import type { CacheRecord } from "../../format/cache_record.ts";
import { RecordKind } from "../../format/record.ts";
import type { LogRecord } from "../../format/record.ts";
import { StorageError } from "../../storage_error.ts";

/** Told of a change that is read; `null`: a delete. */
export type Replayed = (key: string, value: Uint8Array | null, version: number) => void;

/** The change that a record is; `null`: none. `label` names its log. */
export function decodeChange(record: LogRecord, label: string): CacheRecord | null {
  if (record.kind === RecordKind.generationStart) return null;
  const change = decodeCacheRecord(record.payload);
  if (typeof change !== "string") return change;
  const at = `offset ${record.offset}`;
  throw new StorageError("corruption", `${label}: ${at} is not a valid cache record: ${change}`);
}
