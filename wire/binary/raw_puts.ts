// Cache puts whose value is plain bytes instead of base64 (spec/wire.md §4.6). The payload is
// `RAW_PUT`, the value's length as a u32, the value, and the usual JSON with an empty value.

import { read32 } from "../big_endian.ts";
import type { ByteWriter } from "../byte_writer.ts";
import { beginFrame, endFrame } from "../frame.ts";
import { decodeRequest } from "../json/json_decode.ts";
import { appendJson } from "../json/json_encode.ts";
import { malformed } from "../json/json_reader.ts";
import type { Message } from "../messages/messages.ts";

/** Bit of `deno_features`: `cache_put` and `cache_put_if` may have this layout. */
export const DENO_FEATURE_RAW_PUTS = 0x40;
/** The first byte of the payload. */
export const RAW_PUT = 3;
/** The bytes before the value. */
export const RAW_PUT_HEAD_BYTES = 5;
const EMPTY = new Uint8Array(0);

/** Appends what precedes the JSON to a frame that has just begun. */
export function appendRawValue(out: ByteWriter, value: Uint8Array): void {
  out.u8(RAW_PUT);
  out.u32(value.length);
  out.bytes(value);
}

/** Appends the frame of a request: a put in the raw layout, and any other as JSON. */
export function encodeWithRawValue(message: Message, out: ByteWriter): void {
  const start = beginFrame(out, 0);
  if (message.type === "cache_put" || message.type === "cache_put_if") {
    appendRawValue(out, message.value);
    appendJson({ ...message, value: EMPTY }, out);
  } else appendJson(message, out);
  endFrame(out, start);
}

/** A view of a raw put's value; `null` if the payload is too short for it. */
export function rawValueOf(payload: Uint8Array): Uint8Array | null {
  if (payload.length < RAW_PUT_HEAD_BYTES) return null;
  const end = RAW_PUT_HEAD_BYTES + read32(payload, 1);
  if (end > payload.length) return null;
  return payload.subarray(RAW_PUT_HEAD_BYTES, end);
}

/** Decodes a raw put. Its value is a copy. @throws {WireError} */
export function decodeRawPut(payload: Uint8Array): Message {
  const value = rawValueOf(payload);
  if (value === null) throw malformed("a raw put is shorter than its value");
  const message = decodeRequest(payload.subarray(RAW_PUT_HEAD_BYTES + value.length));
  const isPut = message.type === "cache_put" || message.type === "cache_put_if";
  if (!isPut || message.value.length > 0) throw malformed("a raw value needs a put without one");
  return Object.assign(message, { value: value.slice() });
}
