// Reads a log's records to learn whether they have expired (spec/storage.md §12). Times in a log
// are not monotonic, so no record's time stands for those of others. A time in the future is from a
// wrong clock, and keeps nothing.

import { SEGMENT_HEADER_BYTES } from "../format/segment_header.ts";
import { StorageError } from "../storage_error.ts";
import { readSome, recordAt } from "./log_read.ts";
import type { LogState } from "./log_state.ts";
import { PARTS, retainedBytes, type RetentionPolicy } from "./retention.ts";

/**
 * Finds the greatest time of the oldest segments whose last record has expired, where that time is
 * unknown or in the future. @throws {StorageError}
 */
export async function readLatestTimes(
  state: LogState,
  { maxAgeMicros = Infinity }: RetentionPolicy,
  nowMicros: number,
): Promise<void> {
  const { cuts } = state;
  const horizonMicros = nowMicros - maxAgeMicros;
  for (const segment of [...state.sealed]) {
    const { base, next, newestTimestampMicros } = segment;
    if (newestTimestampMicros >= horizonMicros) return;
    if (segment.latestMicros > nowMicros) {
      let latest = newestTimestampMicros;
      try {
        for await (const times of timesOf(state, base, next)) {
          for (const micros of times) if (micros <= nowMicros) latest = Math.max(latest, micros);
        }
      } catch (error) {
        // The log reports damage by itself, and the segment must still expire.
        if (!(error instanceof StorageError) || error.code !== "corruption") throw error;
      }
      if (state.cuts !== cuts) return;
      segment.latestMicros = latest;
    }
    if (segment.latestMicros >= horizonMicros) return;
  }
}

/**
 * Whether `policy` lets every record below `offset` go. With a size limit, `offset` must not lie
 * inside the active segment. @throws {StorageError}
 */
export async function hasExpiredBelow(
  state: LogState,
  offset: number,
  { maxBytes, maxAgeMicros }: RetentionPolicy,
  nowMicros: number,
): Promise<boolean> {
  const from = Math.max(state.base, state.hiddenBelow);
  if (offset <= from) return true;
  if (maxBytes !== undefined && isMinimum(state, await bytesFrom(state, offset), maxBytes)) {
    return true;
  }
  if (maxAgeMicros === undefined) return false;
  const isYoung = (micros: number): boolean => nowMicros - micros <= maxAgeMicros;
  let lastMicros = 0;
  for await (const times of timesOf(state, from, offset)) {
    if (times.some((micros) => micros <= nowMicros && isYoung(micros))) return false;
    lastMicros = times.at(-1) ?? lastMicros;
  }
  return lastMicros > 0 && !isYoung(lastMicros);
}

/** Whether `policy` lets go the records before the log's base, the last of which had this time. */
export function hasExpiredBeforeBase(
  state: LogState,
  lastMicros: number,
  { maxBytes, maxAgeMicros = Infinity }: RetentionPolicy,
  nowMicros: number,
): boolean {
  if (maxBytes !== undefined && isMinimum(state, state.bytes, maxBytes)) return true;
  return lastMicros > 0 && nowMicros - lastMicros > maxAgeMicros;
}

/** Whether `bytes` of the log are as much as its size limit must leave. */
function isMinimum({ sealed }: LogState, bytes: number, maxBytes: number): boolean {
  // Another replica may hold the same records in more segments, whose headers count there.
  const headerBytes = SEGMENT_HEADER_BYTES * (sealed.length + 2 * PARTS);
  return bytes + headerBytes >= retainedBytes(maxBytes);
}

/** The times of the records in [from, until), a page at a time. */
async function* timesOf(state: LogState, from: number, until: number): AsyncGenerator<number[]> {
  while (from < until) {
    const { records, next } = await readSome(state, from, { until });
    yield records.map(({ timestampMicros }) => timestampMicros);
    from = next;
  }
}

/** The exact size of the log's files from the record at `offset` on. */
async function bytesFrom(state: LogState, offset: number): Promise<number> {
  let bytes = state.active.bytes;
  for (const segment of state.sealed.filter(({ next }) => next > offset)) {
    const isCut = segment.base < offset;
    bytes += segment.bytes - (isCut ? (await recordAt(state, segment, offset)).position : 0);
  }
  return bytes;
}
