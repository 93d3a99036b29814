// Writes structures as their field tables describe them. Large byte fields are not copied: they
// become chunks of their own.

import { ErrorCode, KafkaError } from "../errors.ts";
import { setInt64 } from "../int64.ts";
import { type Field, ZERO } from "./fields.ts";
import { MAX_STRING_BYTES } from "./reader.ts";

/** Below this size, copying is cheaper than one more chunk. */
const MIN_CHUNK_BYTES = 4096;

const ENCODER = new TextEncoder();

export class MessageWriter {
  readonly #version: number;
  readonly #isFlexible: boolean;
  /** The large byte fields, each with the position in `#bytes` at which it belongs. */
  readonly #large: { at: number; bytes: Uint8Array }[] = [];
  #bytes = new Uint8Array(256);
  #view = new DataView(this.#bytes.buffer);
  #at = 0;

  constructor(version: number, isFlexible: boolean) {
    this.#version = version;
    this.#isFlexible = isFlexible;
  }

  int16(value: number): void {
    const at = this.#reserve(2);
    this.#view.setInt16(at, value);
  }

  int32(value: number): void {
    const at = this.#reserve(4);
    this.#view.setInt32(at, value);
  }

  /** Writes the client id of a request header, which is never in the compact form. */
  clientId(text: string): void {
    const bytes = encodeString(text);
    this.int16(bytes.length);
    this.#append(bytes);
  }

  noTaggedFields(): void {
    if (this.#isFlexible) this.#byte(0);
  }

  /** Writes a structure. Null is written as empty in a version that does not allow it. */
  structure(fields: readonly Field[], values: object): void {
    for (const field of fields) {
      if (this.#version < field.minVersion || this.#version > field.maxVersion) continue;
      let value = (values as Record<string, unknown>)[field.name];
      if (value === undefined) value = field.isArray ? [] : field.fallback;
      if (value === null) {
        const isShort = field.type === "string" && !field.isArray;
        this.#length(this.#version >= field.nullableFrom ? -1 : 0, isShort);
      } else if (field.isArray) {
        this.#length((value as unknown[]).length, false);
        for (const element of value as unknown[]) this.#value(field.type, element);
      } else this.#value(field.type, value);
    }
    this.noTaggedFields();
  }

  /** Returns the message as chunks, none of them empty. */
  finish(): Uint8Array[] {
    const chunks = [];
    let start = 0;
    for (const { at, bytes } of this.#large) {
      chunks.push(this.#bytes.subarray(start, at), bytes);
      start = at;
    }
    if (start < this.#at) chunks.push(this.#bytes.subarray(start, this.#at));
    return chunks;
  }

  /** Like `finish`, and sets the first four bytes to the length of the rest. */
  finishFrame(): Uint8Array[] {
    this.#view.setInt32(
      0,
      this.#large.reduce((sum, { bytes }) => sum + bytes.length, this.#at - 4),
    );
    return this.finish();
  }

  #value(type: Field["type"], value: unknown): void {
    switch (type) {
      case "bool":
      case "int8":
        return this.#byte(Number(value));
      case "int16":
        return this.int16(value as number);
      case "int32":
        return this.int32(value as number);
      case "int64": {
        const at = this.#reserve(8);
        return setInt64(this.#view, at, value as number);
      }
      case "uuid":
        if ((value as Uint8Array).length !== ZERO.uuid.length) {
          throw new RangeError("a uuid must have 16 bytes");
        }
        return this.#append(value as Uint8Array);
      case "string":
      case "bytes": {
        const bytes = type === "string" ? encodeString(value as string) : value as Uint8Array;
        this.#length(bytes.length, type === "string");
        return this.#append(bytes);
      }
      default:
        return this.structure(type, value as object);
    }
  }

  #length(length: number, isShort: boolean): void {
    if (!this.#isFlexible) return isShort ? this.int16(length) : this.int32(length);
    let rest = length + 1;
    for (; rest >= 0x80; rest >>>= 7) this.#byte(rest | 0x80);
    this.#byte(rest);
  }

  #byte(value: number): void {
    const at = this.#reserve(1);
    this.#bytes[at] = value;
  }

  #append(bytes: Uint8Array): void {
    if (bytes.length >= MIN_CHUNK_BYTES) {
      this.#large.push({ at: this.#at, bytes });
      return;
    }
    const at = this.#reserve(bytes.length);
    this.#bytes.set(bytes, at);
  }

  /** Advances by `length` bytes and returns the previous position. May replace the buffer. */
  #reserve(length: number): number {
    const at = this.#at;
    this.#at += length;
    if (this.#at > this.#bytes.length) {
      const grown = new Uint8Array(this.#at * 2);
      grown.set(this.#bytes);
      this.#bytes = grown;
      this.#view = new DataView(grown.buffer);
    }
    return at;
  }
}

function encodeString(text: string): Uint8Array {
  const bytes = ENCODER.encode(text);
  if (bytes.length <= MAX_STRING_BYTES) return bytes;
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `a string of ${bytes.length} bytes is too long`);
}

export function concatenate(chunks: readonly Uint8Array[]): Uint8Array {
  const bytes = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}
