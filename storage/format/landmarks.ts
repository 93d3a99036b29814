// The format of `landmarks` (spec/storage.md §5.7): the offsets of the newest trim and commit
// records in the sealed segments. It only saves a scan; an invalid file is treated as absent.

import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

/** ASCII `FLLM`. */
const MAGIC = 0x464C_4C4D;
const VERSION = 1;
const SUM_AT = 32;

export interface SavedLandmarks {
  /** The file covers every record below this offset. */
  readonly asOf: number;
  /** Offset of the newest trim record (it hides earlier records); -1 if there is none. */
  readonly trim: number;
  /** Offset of the newest atomic commit (an event with state changes); -1 if there is none. */
  readonly commit: number;
}

export function encodeLandmarks({ asOf, trim, commit }: SavedLandmarks): Uint8Array {
  const bytes = new Uint8Array(SUM_AT + 4);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, VERSION);
  setU64(view, 8, asOf);
  setU64(view, 16, trim + 1);
  setU64(view, 24, commit + 1);
  view.setUint32(SUM_AT, crc32(bytes, 0, SUM_AT));
  return bytes;
}

/** Decodes the `landmarks` file; `null` if it is invalid. */
export function decodeLandmarks(bytes: Uint8Array): SavedLandmarks | null {
  if (bytes.length !== SUM_AT + 4) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getUint32(0) !== MAGIC || view.getUint16(4) !== VERSION) return null;
  if (view.getUint32(SUM_AT) !== crc32(bytes, 0, SUM_AT)) return null;
  return { asOf: getU64(view, 8), trim: getU64(view, 16) - 1, commit: getU64(view, 24) - 1 };
}
