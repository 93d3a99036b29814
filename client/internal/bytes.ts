// Converts arguments to bytes, without copying where possible, and validates them. Names and keys
// with a lone surrogate are rejected: UTF-8 encoding would replace it, so two different keys could
// collide.

import type { BytesLike } from "../types.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import { typeOf } from "./option_names.ts";
import { isArrayBuffer, isBytes } from "./realm.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const jsonDecoder = new TextDecoder();

/** The bytes of `value`; a view for binary input, UTF-8 for a string. */
export function toBytes(value: BytesLike, operation: string): Uint8Array {
  if (typeof value === "string") return encoder.encode(value);
  if (isBytes(value)) return value;
  if (isArrayBuffer(value)) return new Uint8Array(value);
  throw new InvalidArgumentError({
    message: "bytes must be a Uint8Array, an ArrayBuffer or a string, as from JSON.stringify",
    operation,
  });
}

/** The text as it was written, with a leading U+FEFF if it had one. */
export function fromUtf8(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Parses JSON, which may start with a byte order mark. @throws {SyntaxError} */
export function fromJson(bytes: Uint8Array): unknown {
  return JSON.parse(jsonDecoder.decode(bytes));
}

/** Maximum length of a name in binary frames. */
const NAME_BYTES = 0xffff;

/** Requires a well-formed string. @throws {InvalidArgumentError} */
export function requireText(value: string, what: string, operation: string): string {
  if (typeof value === "string" && value.isWellFormed()) return value;
  const wrong = typeof value === "string" ? "a string with a lone surrogate" : shown(value);
  throw new InvalidArgumentError({ message: `${what} must be text, not ${wrong}`, operation });
}

/** Requires a non-empty, well-formed string. @throws {InvalidArgumentError} */
export function requireKey(value: string, what: string, operation: string): string {
  if (requireText(value, what, operation) !== "") return value;
  throw new InvalidArgumentError({ message: `${what} must not be empty`, operation });
}

/** Requires a non-empty, well-formed string of bounded length. @throws {InvalidArgumentError} */
export function requireName(value: string, what: string, operation: string): string {
  requireKey(value, what, operation);
  const fits = value.length * 3 <= NAME_BYTES || encoder.encode(value).length <= NAME_BYTES;
  if (fits) return value;
  const message = `${what} is longer than ${NAME_BYTES} bytes`;
  throw new InvalidArgumentError({ message, operation });
}

/** The bytes of a routing key; `null` = none. @throws {InvalidArgumentError} */
export function routingKey(key: BytesLike | undefined, operation: string): Uint8Array | null {
  if (key === undefined) return null;
  if (typeof key !== "string" && !isBytes(key) && !isArrayBuffer(key)) {
    const message = `key must be text or bytes, not ${shown(key)}`;
    throw new InvalidArgumentError({ message, operation });
  }
  const bytes = toBytes(
    typeof key === "string" ? requireText(key, "key", operation) : key,
    operation,
  );
  if (bytes.length <= NAME_BYTES) return bytes;
  throw new InvalidArgumentError({ message: `key is longer than ${NAME_BYTES} bytes`, operation });
}

/** Converts Unix microseconds to a `Date`; 0 means unknown. */
export function timeOf(micros: bigint): Date | undefined {
  return micros === 0n ? undefined : new Date(Number(micros) / 1000);
}

/** A value's type, and also the value itself if it is a number or a boolean. */
function shown(value: unknown): string {
  const isShort = ["number", "bigint", "boolean"].includes(typeof value);
  return isShort ? `${typeOf(value)} (${value})` : typeOf(value);
}
