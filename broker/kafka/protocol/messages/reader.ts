// Reads structures as their field tables describe them. Every length and count is checked against
// the remaining bytes before anything is allocated (K1).

import { ErrorCode, KafkaError } from "../errors.ts";
import { getInt64, saturate } from "../int64.ts";
import type { Field } from "./fields.ts";

/** Maximum string length in the protocol, in bytes. */
export const MAX_STRING_BYTES = 0x7fff;

const DECODER = new TextDecoder("utf-8", { ignoreBOM: true });
const ENCODER = new TextEncoder();

function malformed(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message);
}

/** A cursor that reads one message. Methods throw `KafkaError` for malformed input. */
export class MessageReader {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  readonly #version: number;
  readonly #isFlexible: boolean;
  #remainingElements: number;
  #at = 0;

  constructor(bytes: Uint8Array, version: number, isFlexible: boolean, maxElements = Infinity) {
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#version = version;
    this.#isFlexible = isFlexible;
    this.#remainingElements = maxElements;
  }

  /** Advances by `length` bytes and returns the previous position. */
  skip(length: number): number {
    const at = this.#at;
    if (length > this.#bytes.length - at) throw malformed("the message is truncated");
    this.#at = at + length;
    return at;
  }

  int16(): number {
    return this.#view.getInt16(this.skip(2));
  }

  int32(): number {
    return this.#view.getInt32(this.skip(4));
  }

  /** Reads the client id of a request header, which is never in the compact form. */
  clientId(): string {
    const length = this.int16();
    return length < 0 ? "" : this.#string(length);
  }

  skipTaggedFields(): void {
    if (!this.#isFlexible) return;
    for (let count = this.#varint(); count > 0; count--) {
      this.#varint();
      this.skip(this.#varint());
    }
  }

  structure(fields: readonly Field[]): Record<string, unknown> {
    const result: Record<string, unknown> = {};
    for (const field of fields) {
      if (this.#version < field.minVersion || this.#version > field.maxVersion) {
        result[field.name] = field.isArray ? [] : field.fallback;
        continue;
      }
      const value = field.isArray ? this.#array(field) : this.#value(field.type);
      if (value === null && this.#version < field.nullableFrom) {
        throw malformed(`${field.name} is null`);
      }
      result[field.name] = value;
    }
    this.skipTaggedFields();
    return result;
  }

  #array({ name, type }: Field): unknown[] | null {
    const count = this.#isFlexible ? this.#varint() - 1 : this.int32();
    if (count < 0) return null;
    if (count > this.#bytes.length - this.#at) throw malformed(`${name} is truncated`);
    this.#remainingElements -= count;
    if (this.#remainingElements < 0) throw malformed("the request has too many array elements");
    const elements = [];
    for (let index = 0; index < count; index++) {
      const element = this.#value(type);
      if (element === null) throw malformed(`an element of ${name} is null`);
      elements.push(element);
    }
    return elements;
  }

  #value(type: Field["type"]): unknown {
    switch (type) {
      case "bool":
        return this.#bytes[this.skip(1)] !== 0;
      case "int8":
        return this.#view.getInt8(this.skip(1));
      case "int16":
        return this.int16();
      case "int32":
        return this.int32();
      case "int64":
        return saturate(getInt64(this.#view, this.skip(8)));
      case "uuid":
        return this.#take(16);
      case "string": {
        const length = this.#isFlexible ? this.#varint() - 1 : this.int16();
        return length < 0 ? null : this.#string(length);
      }
      case "bytes": {
        const length = this.#isFlexible ? this.#varint() - 1 : this.int32();
        return length < 0 ? null : this.#take(length);
      }
      default:
        return this.structure(type);
    }
  }

  #take(length: number): Uint8Array {
    return this.#bytes.subarray(this.skip(length), this.#at);
  }

  #string(length: number): string {
    if (length <= MAX_STRING_BYTES) {
      const text = DECODER.decode(this.#take(length));
      // Check the re-encoded length too: an invalid byte decodes to a three-byte replacement
      // character, and a response may have to echo the text.
      if (length * 3 <= MAX_STRING_BYTES || ENCODER.encode(text).length <= MAX_STRING_BYTES) {
        return text;
      }
    }
    throw malformed(`a string is longer than ${MAX_STRING_BYTES} bytes`);
  }

  #varint(): number {
    let value = 0;
    for (let scale = 1; scale <= 2 ** 28; scale *= 128) {
      const byte = this.#bytes[this.skip(1)]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    throw malformed("a varint is longer than five bytes");
  }
}
