// The bytes of the Socket.IO adapter's records and sessions: one line of JSON, then any binary
// values. Rule: a value arrives as Socket.IO's own parser would deliver it, `toJSON` included.

import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import { isArrayBuffer, isDate, isMap, isSet } from "../../internal/realm.ts";

const NEWLINE = 10;

/** A decoded record. */
export interface Envelope<Value> {
  /** Random, so that neither a browser nor the value's author can guess it. */
  readonly id: string;
  readonly value: Value;
}

export function newRecordId(): string {
  return crypto.randomUUID().slice(-17);
}

/** Encodes `value`, with `{ [id]: [start, end] }` in place of each binary value. */
export function encodeRecord(id: string, value: object): Uint8Array {
  if (!hasBinary(value)) return toBytes(JSON.stringify({ id, value }), "socketIoAdapter");
  const parts: Uint8Array[] = [];
  let bytes = 0;
  const detach = (member: unknown): unknown => {
    const plain = plainOf(member);
    if (isBinary(plain)) {
      const part = ArrayBuffer.isView(plain)
        ? new Uint8Array(plain.buffer, plain.byteOffset, plain.byteLength)
        : new Uint8Array(plain);
      parts.push(part);
      return { [id]: [bytes, bytes += part.length] };
    }
    return mapMembers(plain, detach);
  };
  const line = toBytes(`${JSON.stringify({ id, value: detach(value) })}\n`, "socketIoAdapter");
  const record = new Uint8Array(line.length + bytes);
  let at = 0;
  for (const part of [line, ...parts]) {
    record.set(part, at);
    at += part.length;
  }
  return record;
}

/** Decodes a record; binary values become `Buffer`s. @throws {SyntaxError} it is not JSON */
export function decodeRecord<Value>(record: Uint8Array): Envelope<Value> {
  const end = record.indexOf(NEWLINE);
  if (end < 0) return JSON.parse(fromUtf8(record));
  const { Buffer } = globalThis as unknown as { Buffer: { from(bytes: Uint8Array): Uint8Array } };
  const binary = record.subarray(end + 1);
  let id = "";
  // The id is the first member, so it is revived before any placeholder.
  return JSON.parse(fromUtf8(record.subarray(0, end)), (key, value) => {
    if (id === "" && key === "id") id = value;
    const range = value?.[id];
    return Array.isArray(range) ? Buffer.from(binary.subarray(range[0], range[1])) : value;
  });
}

/**
 * Encodes a session. Its `data` never passes through Socket.IO's parser, so if JSON would change a
 * value in it, `typed` holds it again with `[id, type, contents]` in place of each such value.
 */
export function encodeSession(session: { readonly data?: unknown }): Uint8Array {
  const id = newRecordId();
  let isTyped = false;
  const tagged = (type: string, contents: unknown) => {
    isTyped = true;
    return [id, type, contents];
  };
  const tag = (value: unknown): unknown => {
    if (isDate(value)) return tagged("Date", tag(value.getTime()));
    const plain = plainOf(value);
    if (isMap(plain) || isSet(plain)) return tagged(isMap(plain) ? "Map" : "Set", tag([...plain]));
    if (typeof plain === "number" && !Number.isFinite(plain)) return tagged("Number", `${plain}`);
    return mapMembers(plain, tag);
  };
  const typed = tag(session.data);
  return encodeRecord(id, isTyped ? { ...session, typed } : session);
}

/** The inverse of `encodeSession`. @throws {SyntaxError} it is not JSON */
export function decodeSession<Session>(record: Uint8Array): Session {
  const { id, value: { typed, ...session } } = decodeRecord<{ typed?: unknown }>(record);
  const untag = (value: unknown): unknown => {
    if (!Array.isArray(value) || value[0] !== id) return mapMembers(value, untag);
    const type = value[1];
    const contents = untag(value[2]) as never;
    if (type === "Date") return new Date(contents);
    return type === "Map" ? new Map(contents) : type === "Set" ? new Set(contents) : +contents;
  };
  return (typed === undefined ? session : { ...session, data: untag(typed) }) as Session;
}

function mapMembers(value: unknown, change: (member: unknown) => unknown): unknown {
  if (typeof value !== "object" || value === null || isBinary(value)) return value;
  if (Array.isArray(value)) return value.map(change);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, change(inner)]));
}

function isBinary(value: unknown): value is ArrayBuffer | ArrayBufferView {
  return isArrayBuffer(value) || ArrayBuffer.isView(value);
}

function plainOf(value: unknown): unknown {
  const toJson = (value as { toJSON?: unknown } | null | undefined)?.toJSON;
  return typeof toJson === "function" && !isBinary(value) ? toJson.call(value) : value;
}

function hasBinary(value: unknown): boolean {
  if (typeof value !== "object") return false;
  const plain = plainOf(value);
  if (typeof plain !== "object" || plain === null) return false;
  return isBinary(plain) || (Array.isArray(plain) ? plain : Object.values(plain)).some(hasBinary);
}
