// What a reader of a stream sees of a stored record (spec/storage.md §3.3).

import {
  decodeCommitEvent,
  decodeExtension,
  holdsEvent,
  RecordKind,
  StorageError,
} from "@felix/storage";
import type { LogRecord } from "@felix/storage";
import { NO_BLOCK } from "./record_batch.ts";

/**
 * The event in a record of the log named `label`; `null` if readers must skip the record.
 * @throws {StorageError} `corruption`
 */
export function eventOf({ kind, payload, offset }: LogRecord, label: string): Uint8Array | null {
  if (!holdsEvent(kind)) return null;
  if (kind !== RecordKind.commit) return payload;
  const event = decodeCommitEvent(payload);
  if (typeof event !== "string") return event;
  throw new StorageError(
    "corruption",
    `${label}: offset ${offset} is not a valid commit: ${event}`,
  );
}

/** The publisher and append time of a record. */
export interface RecordOrigin {
  /** When it was appended, microseconds since 1970. */
  readonly timestampMicros: number;
  /** The record's publisher; `null`: not recorded. */
  readonly publisher: string | null;
}

/** An event of a page. */
export interface ReadRecord extends RecordOrigin {
  readonly offset: number;
  readonly payload: Uint8Array;
  /** Its key and headers, if they were asked for and it has any. */
  readonly block?: Uint8Array;
}

export function originOf({ timestampMicros, extension }: LogRecord): RecordOrigin {
  // The first byte is the length of the publisher's name.
  const publisher = extension?.[0] ? decodeExtension(extension).publisher : null;
  return { timestampMicros, publisher };
}

/** The key and headers of a stored record; empty if it has neither. */
export function blockOf({ extension }: LogRecord): Uint8Array {
  return extension ? decodeExtension(extension).block : NO_BLOCK;
}
