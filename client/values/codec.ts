// Converts an application's values to bytes, and back (spec/client.md §21). Rule: the bytes are a
// copy, so the caller may change its value once the call has returned.

import { InvalidArgumentError } from "../errors/classes.ts";
import { fromJson, toBytes } from "../internal/bytes.ts";
import { ValueSlab } from "../internal/value_slab.ts";
import { lostIn } from "./json_losses.ts";
import type { JobCodec } from "./value_types.ts";

const encoder = new TextEncoder();
const slab = new ValueSlab();

/** The default codec; `undefined` is the empty payload. */
export const JSON_CODEC: JobCodec = {
  encode: (value) => JSON.stringify(value) ?? "",
  decode: (bytes) => bytes.length === 0 ? undefined : fromJson(bytes),
};

/** `codec`, which also calls `warn` if its `decode` returns a promise. */
export function warningOfPromises(codec: JobCodec, warn: () => void): JobCodec {
  return {
    encode: (value) => codec.encode(value),
    decode(bytes) {
      const value = codec.decode(bytes);
      if (value instanceof Promise) warn();
      return value;
    },
  };
}

/** Encodes a value; calls `warn` if the default codec loses data. @throws {InvalidArgumentError} */
export function encode(
  codec: JobCodec,
  value: unknown,
  operation: string,
  warn?: (message: string) => void,
): Uint8Array {
  try {
    const encoded = codec.encode(value);
    if (typeof encoded === "string") {
      const lost = warn && codec === JSON_CODEC && lostIn(value, encoded);
      if (lost) warn(`${operation}: ${lost}`);
      // Try a buffer of one byte per character first: it is enough for ASCII, and most JSON is
      // ASCII.
      const bytes = slab.take(encoded.length);
      if (encoder.encodeInto(encoded, bytes).read === encoded.length) return bytes;
    }
    const bytes = toBytes(encoded, operation);
    // The value is sent later, and the codec or the caller may reuse its buffer by then.
    return typeof encoded === "string" ? bytes : new Uint8Array(bytes);
  } catch (cause) {
    throw new InvalidArgumentError({ message: `cannot be encoded: ${cause}`, operation, cause });
  }
}

/**
 * Decodes `bytes` to `{ [name]: value }`; `{}` if there is no value or it cannot be decoded. Empty
 * bytes stand for `undefined`, except in a job's data, which always passes through the codec.
 */
export function decoded(codec: JobCodec, name: string, bytes: Uint8Array | undefined): object {
  try {
    const value = bytes && (bytes.length > 0 || name === "data") ? codec.decode(bytes) : undefined;
    return value === undefined ? {} : { [name]: value };
  } catch {
    return {};
  }
}
