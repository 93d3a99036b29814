// Converts an application's values to bytes, and back (spec/client.md §21). Rule: the bytes are a
// copy, so the caller may change its value once the call has returned, and they have all of its
// content.

import { InvalidArgumentError } from "../errors/classes.ts";
import { refuse } from "../internal/arguments.ts";
import { fromJson, toBytes } from "../internal/bytes.ts";
import { ValueSlab } from "../internal/value_slab.ts";
import { describeLoss, lossIn } from "./json_losses.ts";
import type { JobCodec } from "./value_types.ts";

const encoder = new TextEncoder();
const slab = new ValueSlab();

const ASYNCHRONOUS_DECODE = "the codec's decode must not return a promise: decode " +
  "synchronously, and do asynchronous work in the schema or after the read";

/** The default codec; `undefined` is the empty payload. It refuses what JSON would empty. */
export const JSON_CODEC: JobCodec = {
  encode: (value) => wholeJson(value, "data") ?? "",
  decode: (bytes) => bytes.length === 0 ? undefined : fromJson(bytes),
};

/** JSON that stores whatever `JSON.stringify` makes of a value, also `{}` for a `Set`. */
export const LOSSY_JSON: JobCodec = {
  encode: (value) => JSON.stringify(value) ?? "",
  decode: JSON_CODEC.decode,
};

/** Refuses data of which `LOSSY_JSON` has lost a part. @throws {InvalidArgumentError} */
export function refuseLoss(data: unknown, operation: string): void {
  const loss = lossIn(data, false);
  refuse(loss === undefined ? null : `cannot be encoded: ${describeLoss(loss, "data")}`, operation);
}

/**
 * `JSON.stringify` for a value called `root`. With `takesBigints`, those become decimal text.
 * @throws {TypeError} the JSON would lack a part of the value
 */
export function wholeJson(value: unknown, root: string, takesBigints = false): string | undefined {
  let text: string | undefined;
  try {
    // This comes first, because it refuses a circular value.
    text = JSON.stringify(value);
  } catch {
    // If a bigint was the cause, the search below says where it is.
    text = JSON.stringify(value, (_, each) => typeof each === "bigint" ? `${each}` : each);
  }
  const loss = lossIn(value, takesBigints);
  if (loss !== undefined) throw new TypeError(describeLoss(loss, root));
  return text;
}

/**
 * A program's `codec`, made to refuse a `decode` that returns a promise, or else the default.
 * @throws {InvalidArgumentError} `decode` is an async function
 */
export function checkedCodec(codec: JobCodec | undefined, operation: string): JobCodec {
  if (!codec || codec === JSON_CODEC) return JSON_CODEC;
  const isAsync = Object.prototype.toString.call(codec.decode) === "[object AsyncFunction]";
  refuse(isAsync ? ASYNCHRONOUS_DECODE : null, operation);
  let isProbed = false;
  return {
    encode(value) {
      const encoded = codec.encode(value);
      if (isProbed) return encoded;
      // Decode the first value, so that nothing is written that the program could not read.
      const bytes = new Uint8Array(toBytes(encoded, operation));
      if (returnsPromise(codec, bytes.slice())) throw new TypeError(ASYNCHRONOUS_DECODE);
      isProbed = true;
      return bytes;
    },
    decode(bytes) {
      const value = codec.decode(bytes);
      if (abandonIfPromise(value)) throw new TypeError(ASYNCHRONOUS_DECODE);
      return value;
    },
  };
}

function returnsPromise(codec: JobCodec, bytes: Uint8Array): boolean {
  try {
    return abandonIfPromise(codec.decode(bytes));
  } catch {
    // A program that only writes may be unable to decode, for example without a private key.
    return false;
  }
}

/** Whether `value` is a promise, whose rejection is then ignored. */
function abandonIfPromise(value: unknown): boolean {
  if (typeof (value as PromiseLike<unknown> | null)?.then !== "function") return false;
  (value as PromiseLike<unknown>).then(undefined, () => {});
  return true;
}

/** Encodes a value. @throws {InvalidArgumentError} */
export function encode(codec: JobCodec, value: unknown, operation: string): Uint8Array {
  try {
    const encoded = codec.encode(value);
    if (typeof encoded === "string") {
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
