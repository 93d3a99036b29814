// The payload of a trim record (spec/storage.md §3.3), big-endian: the new start offset, and the
// headers returned to readers that ask for an earlier one.

import { getU64, setU64 } from "./integers.ts";

/** Size of a trim record's fixed part: the offset, and a flag for whether headers follow. */
const HEADER_BYTES = 9;

/** The contents of a trim record. */
export interface TrimBody {
  /** Records below this offset are hidden. */
  readonly before: number;
  /** Opaque application data, such as the location of a snapshot of the hidden records. */
  readonly headers: Uint8Array | null;
}

/** Encodes a trim payload. */
export function encodeTrimBody({ before, headers }: TrimBody): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + (headers?.length ?? 0));
  setU64(new DataView(bytes.buffer), 0, before);
  if (headers === null) return bytes;
  bytes[8] = 1;
  bytes.set(headers, HEADER_BYTES);
  return bytes;
}

/** Decodes a trim payload, copying its bytes; `null` if it is invalid. */
export function decodeTrimBody(bytes: Uint8Array): TrimBody | null {
  if (bytes.length < HEADER_BYTES) return null;
  const before = getU64(new DataView(bytes.buffer, bytes.byteOffset), 0);
  if (before < 0) return null;
  return { before, headers: bytes[8] === 1 ? bytes.slice(HEADER_BYTES) : null };
}
