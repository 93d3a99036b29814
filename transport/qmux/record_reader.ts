// Splits a byte stream into QMux records. A record that arrives whole is not copied; at most one
// incomplete record is buffered, and its size is checked first.

import {
  MAX_RECORD_BYTES,
  ProtocolViolation,
  varintAt,
  varintLength,
  VIOLATION,
} from "./frames.ts";

/** Reassembles size-prefixed records. */
export class RecordReader {
  #partial: Uint8Array | null = null;
  #filled = 0;

  /** `onRecord` gets a view that is valid only during the call. */
  constructor(readonly onRecord: (record: Uint8Array) => void) {}

  /**
   * Parses the next received bytes and calls `onRecord` for each complete record. @throws
   * {ProtocolViolation}
   */
  push(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      if (this.#filled === 0) {
        const end = at + neededBytes(bytes, at, bytes.length - at);
        if (end <= bytes.length) {
          this.onRecord(bytes.subarray(at + varintLength(bytes[at]!), end));
          at = end;
          continue;
        }
      }
      at += this.#buffer(bytes.subarray(at));
    }
  }

  #buffer(bytes: Uint8Array): number {
    const partial = this.#partial ??= new Uint8Array(8 + MAX_RECORD_BYTES);
    const taken = this.#filled === 0
      ? bytes
      : bytes.subarray(0, neededBytes(partial, 0, this.#filled) - this.#filled);
    partial.set(taken, this.#filled);
    this.#filled += taken.length;
    if (this.#filled === neededBytes(partial, 0, this.#filled)) {
      this.onRecord(partial.subarray(varintLength(partial[0]!), this.#filled));
      this.#filled = 0;
    }
    return taken.length;
  }
}

/**
 * Total length of the record at `at` with its size prefix, or only the prefix's length if the
 * prefix is incomplete.
 */
function neededBytes(bytes: Uint8Array, at: number, available: number): number {
  const prefix = varintLength(bytes[at]!);
  if (available < prefix) return prefix;
  const size = varintAt(bytes, at);
  if (size > MAX_RECORD_BYTES) throw new ProtocolViolation(VIOLATION.encoding, "oversized record");
  return prefix + size;
}
