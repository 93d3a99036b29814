// The format of `durable.mark` (spec/storage.md §5.1): how much of the newest segment is known to
// be fsynced. An invalid mark is treated as absent.

import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";
import { SEGMENT_HEADER_BYTES } from "./segment_header.ts";

/** ASCII `FLSM`. */
const MAGIC = 0x464C_534D;
const VERSION = 1;
export const DURABLE_MARK_BYTES = 32;

/** All segments before `segment`, and its first `syncedBytes` bytes, are fsynced. */
export interface DurableMark {
  readonly segment: number;
  readonly syncedBytes: number;
}

/** Encodes a log's fsynced position into `buffer`, which may be reused from an earlier call. */
export function encodeDurableMark(
  mark: DurableMark,
  buffer: ArrayBuffer = new ArrayBuffer(DURABLE_MARK_BYTES),
): Uint8Array {
  const bytes = new Uint8Array(buffer);
  const view = new DataView(buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, VERSION);
  setU64(view, 8, mark.segment);
  setU64(view, 16, mark.syncedBytes);
  view.setUint32(24, crc32(bytes, 0, 24));
  return bytes;
}

/** Decodes `durable.mark`; `null` if it is invalid. */
export function decodeDurableMark(bytes: Uint8Array): DurableMark | null {
  if (bytes.length < DURABLE_MARK_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, DURABLE_MARK_BYTES);
  if (view.getUint32(0) !== MAGIC || view.getUint16(4) !== VERSION) return null;
  if (view.getUint32(24) !== crc32(bytes, 0, 24)) return null;
  const segment = getU64(view, 8);
  const syncedBytes = getU64(view, 16);
  return segment < 0 || syncedBytes < 0 ? null : { segment, syncedBytes };
}

/**
 * The byte position up to which `segment` is fsynced according to `mark`, at least the header's
 * end; `null` without a `mark`, or if `segment` is older than the one that `mark` names.
 */
export function unsyncedFrom(mark: DurableMark | null, segment: number): number | null {
  if (mark === null || segment < mark.segment) return null;
  if (segment > mark.segment) return SEGMENT_HEADER_BYTES;
  return Math.max(mark.syncedBytes, SEGMENT_HEADER_BYTES);
}

/** How many bytes of `segment` are fsynced according to `mark`; `Infinity` for all. */
export function syncedThrough(mark: DurableMark | null, segment: number): number {
  if (mark === null || segment > mark.segment) return 0;
  return segment < mark.segment ? Infinity : mark.syncedBytes;
}
