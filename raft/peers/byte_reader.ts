// Reads big-endian fields in sequence. A length that exceeds the remaining input is rejected before
// it is used.

import { getU64 } from "@felix/storage";
import { RaftError } from "../raft_error.ts";

export class ByteReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Number of unread bytes. */
  get left(): number {
    return this.#bytes.length - this.#at;
  }

  u8(): number {
    return this.#view.getUint8(this.#skip(1));
  }

  u16(): number {
    return this.#view.getUint16(this.#skip(2));
  }

  u32(): number {
    return this.#view.getUint32(this.#skip(4));
  }

  /** Reads an 8-byte integer; throws `out_of_range` unless it is a safe integer. */
  u64(): number {
    const value = getU64(this.#view, this.#skip(8));
    if (Number.isSafeInteger(value) && value >= 0) return value;
    throw new RaftError("out_of_range", "a number from a peer is beyond 2^53");
  }

  /** Reads `size` bytes as a view. */
  raw(size: number): Uint8Array {
    const at = this.#skip(size);
    return this.#bytes.subarray(at, at + size);
  }

  /** Reads length-prefixed bytes as a view. */
  sized(): Uint8Array {
    return this.raw(this.u32());
  }

  #skip(size: number): number {
    if (size > this.left) throw new RaftError("corrupt", "a message from a peer ends too early");
    const at = this.#at;
    this.#at += size;
    return at;
  }
}
