// The payload of a trim record (spec/storage.md §3.3): where readers begin from then on, and what
// those are told who ask for less; big-endian.

import { getU64, setU64 } from "./integers.ts";

/** The offset, and whether headers follow. */
const HEADER_BYTES = 9;

/** What a trim record says. */
export interface TrimBody {
  /** Records below this offset are hidden. */
  readonly before: number;
  /** The application's own bytes, such as where a snapshot of those records is. */
  readonly headers: Uint8Array | null;
}

/** The payload of a trim. */
export function encodeTrimBody({ before, headers }: TrimBody): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + (headers?.length ?? 0));
  setU64(new DataView(bytes.buffer), 0, before);
  if (headers === null) return bytes;
  bytes[8] = 1;
  bytes.set(headers, HEADER_BYTES);
  return bytes;
}

/** Reads a payload, and keeps no view of it; `null`: it is none of a trim. */
export function decodeTrimBody(bytes: Uint8Array): TrimBody | null {
  if (bytes.length < HEADER_BYTES) return null;
  const before = getU64(new DataView(bytes.buffer, bytes.byteOffset), 0);
  if (before < 0) return null;
  return { before, headers: bytes[8] === 1 ? bytes.slice(HEADER_BYTES) : null };
}
