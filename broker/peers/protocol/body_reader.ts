// Reads the fields of a frame body in order (spec/replication.md §2). Every length and count is
// checked against the remaining bytes first, so input alone cannot force a large allocation.

import { decodeUtf8, getU64 } from "@felix/storage";
import { ERROR_NAMES, LOG_NAMES } from "./kinds.ts";
import type { ErrorName, LogName } from "./kinds.ts";
import { malformed } from "./protocol_error.ts";

/** Maximum bytes of a name, id, address or error detail. */
export const MAX_TEXT_BYTES = 512;
/** Maximum bytes of a cache key. */
export const MAX_KEY_BYTES = 65_535;
/** Maximum bytes of a credential. */
export const MAX_CREDENTIAL_BYTES = 16_384;

/** A shard and the generation of its assignment as the sender knows it. */
export interface ShardRef {
  readonly tenant: string;
  readonly namespace: string;
  /** Name of the stream or cache. */
  readonly name: string;
  readonly shard: number;
  readonly generation: number;
}

/** A cursor over a frame body. All returned byte arrays are views. */
export class BodyReader {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** Where the next field begins. */
  at = 0;

  constructor(bytes: Uint8Array) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Bytes that have not been read. */
  get left(): number {
    return this.bytes.length - this.at;
  }

  /** Skips `count` bytes and returns their offset. */
  skip(count: number): number {
    const { at } = this;
    if (count > this.bytes.length - at) throw malformed("the frame body is truncated");
    this.at = at + count;
    return at;
  }

  u8(): number {
    return this.view.getUint8(this.skip(1));
  }

  u16(): number {
    return this.view.getUint16(this.skip(2));
  }

  u32(): number {
    return this.view.getUint32(this.skip(4));
  }

  /** Reads an offset, time or generation; values above 2^53 are malformed. */
  u64(): number {
    const value = getU64(this.view, this.skip(8));
    if (value < 0) throw malformed("an integer exceeds 2^53");
    return value;
  }

  /** Reads a value that may use all 64 bits. */
  u64Big(): bigint {
    return this.view.getBigUint64(this.skip(8));
  }

  /** Reads a boolean byte, 0 or 1. */
  flag(): boolean {
    return this.oneOf([false, true], 0);
  }

  /** Reads an enum byte, where `base` encodes the first of `values`. */
  oneOf<Value>(values: readonly Value[], base: number): Value {
    const number = this.u8();
    if (number < base || number - base >= values.length) {
      throw malformed(`unknown enum value ${number}`);
    }
    return values[number - base]!;
  }

  raw(count: number): Uint8Array {
    const at = this.skip(count);
    return this.bytes.subarray(at, at + count);
  }

  /** Reads length-prefixed bytes. */
  blob(): Uint8Array {
    return this.raw(this.u32());
  }

  /** Reads length-prefixed UTF-8 text of `least` to `maxBytes` bytes. */
  text(maxBytes: number = MAX_TEXT_BYTES, least = 0): string {
    const length = this.u32();
    if (length < least || length > maxBytes) throw malformed(`invalid string length ${length}`);
    const text = decodeUtf8(this.raw(length));
    if (text === null) throw malformed("a string is not valid UTF-8");
    return text;
  }

  /** Reads a count of at most `max` items, each taking at least `bytes` bytes. */
  count(max: number, bytes: number): number {
    const count = this.u32();
    if (count > max || count * bytes > this.left) {
      throw malformed(`invalid item count ${count}`);
    }
    return count;
  }

  shard(): ShardRef {
    return {
      tenant: this.text(),
      namespace: this.text(),
      name: this.text(),
      shard: this.u32(),
      generation: this.u64(),
    };
  }

  log(): LogName {
    return this.oneOf(LOG_NAMES, 1);
  }

  error(): ErrorName {
    const name = ERROR_NAMES[this.u16() - 1];
    if (name === undefined) throw malformed("unknown error code");
    return name;
  }

  /** Throws if the body has trailing bytes. */
  end(): void {
    if (this.left > 0) throw malformed(`${this.left} trailing bytes`);
  }
}
