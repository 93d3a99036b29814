// Reads the fields of a body in order (spec/replication.md §2). Rule: a length or a count is held
// against what is left before anything is made of it, so no byte sizes an allocation by itself.

import { decodeUtf8, getU64 } from "@felix/storage";
import { ERROR_NAMES, LOG_NAMES } from "./kinds.ts";
import type { ErrorName, LogName } from "./kinds.ts";
import { malformed } from "./protocol_error.ts";

/** Most bytes of a name, an id, an address or a detail. */
export const MAX_TEXT_BYTES = 512;
/** Most bytes of a key of a cache. */
export const MAX_KEY_BYTES = 65_535;
/** Most bytes of a credential. */
export const MAX_CREDENTIAL_BYTES = 16_384;

/** Which shard, and the generation of its assignment that the sender goes by. */
export interface ShardRef {
  readonly tenant: string;
  readonly namespace: string;
  /** Of the stream or cache. */
  readonly name: string;
  readonly shard: number;
  readonly generation: number;
}

/** A place in a body. Everything it answers as bytes is a view. */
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

  /** Passes over `count` bytes and answers where they begin. */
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

  /** Offsets, times and generations: none comes near 2^53. */
  u64(): number {
    const value = getU64(this.view, this.skip(8));
    if (value < 0) throw malformed("an integer exceeds 2^53");
    return value;
  }

  /** Numbers that may use all their bits. */
  u64Big(): bigint {
    return this.view.getBigUint64(this.skip(8));
  }

  /** 0 or 1. */
  flag(): boolean {
    return this.oneOf([false, true], 0);
  }

  /** A byte that stands for one of `values`, the first as `base`. */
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

  /** A length and that many bytes. */
  blob(): Uint8Array {
    return this.raw(this.u32());
  }

  /** A length of `least` to `most` and that much text. */
  text(most: number = MAX_TEXT_BYTES, least = 0): string {
    const length = this.u32();
    if (length < least || length > most) throw malformed(`invalid string length ${length}`);
    const text = decodeUtf8(this.raw(length));
    if (text === null) throw malformed("a string is not valid UTF-8");
    return text;
  }

  /** Number of things of at least `bytes` bytes that follow; at most `most`. */
  count(most: number, bytes: number): number {
    const count = this.u32();
    if (count > most || count * bytes > this.left) throw malformed(`invalid item count ${count}`);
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

  /** Refuses a body that goes on behind its last field. */
  end(): void {
    if (this.left > 0) throw malformed(`${this.left} trailing bytes`);
  }
}
