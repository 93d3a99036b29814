// Steps over the headers of stored records (spec/storage.md §3.2). Pure. The bytes are whole
// records, which a broker or a checksum has verified.

import { crc32 } from "node:zlib";

const HEADER_BYTES = 28;
const TAG_BYTES = 20;
const LENGTH_MASK = 0x07FF_FFFF;
const OFFSET_AT = 4;
const TIME_AT = 12;
const HEADER_CRC_AT = 20;
const CHECKSUM_AT = 24;

/** Consecutive records, and what the last of them tells. */
export interface Records {
  readonly bytes: Uint8Array;
  /** Offset after the last record. */
  readonly next: number;
  /** The last record's fingerprint (spec/backup.md §3). */
  readonly fingerprint: number;
  /** The last record's append time. */
  readonly lastMicros: number;
}

/**
 * The records of `page` before the first that was appended after `untilMicros`; `null` if there is
 * none. The records of one batch have the same time, so they stay together.
 */
export function recordsUntil(page: Uint8Array, untilMicros: number): Records | null {
  const view = new DataView(page.buffer, page.byteOffset, page.length);
  let last = -1;
  let end = 0;
  while (end < page.length && numberAt(view, end + TIME_AT) <= untilMicros) {
    last = end;
    end += sizeAt(view, end);
  }
  if (last < 0) return null;
  const head = crc32(page.subarray(last, last + HEADER_CRC_AT));
  return {
    bytes: page.subarray(0, end),
    next: numberAt(view, last + OFFSET_AT) + 1,
    fingerprint: crc32(page.subarray(last + CHECKSUM_AT, last + HEADER_BYTES), head),
    lastMicros: numberAt(view, last + TIME_AT),
  };
}

/** Whether a record of `page` is older than its predecessor, given that of the first. */
export function runsBack(page: Uint8Array, previousMicros: number): boolean {
  const view = new DataView(page.buffer, page.byteOffset, page.length);
  for (let at = 0; at < page.length; at += sizeAt(view, at)) {
    const micros = numberAt(view, at + TIME_AT);
    if (micros < previousMicros) return true;
    previousMicros = micros;
  }
  return false;
}

/** The records of `bytes` from offset `base` on. */
export function recordsFrom(bytes: Uint8Array, base: number): Uint8Array {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  while (at < bytes.length && numberAt(view, at + OFFSET_AT) < base) at += sizeAt(view, at);
  return bytes.subarray(at);
}

function sizeAt(view: DataView, at: number): number {
  const word = view.getUint32(at);
  return HEADER_BYTES + (word >>> 31) * TAG_BYTES + (word & LENGTH_MASK);
}

function numberAt(view: DataView, at: number): number {
  return view.getUint32(at) * 2 ** 32 + view.getUint32(at + 4);
}
