// The payload of a record in a cache, cursor or dead-letter log (spec/storage.md §13.1),
// little-endian. Decoding is strict: an invalid payload yields a `CacheRecordFault`, and its shard
// becomes unavailable.

import { decodeUtf8, encodeUtf8, isAscii } from "./utf8.ts";

const HEADER_BYTES = 14;
const CARRIED_HEADER_BYTES = 22;
const PLAIN = 1;
const CARRIED = 2;
const PUT = 0;
const DELETE = 1;

/** Sets a key's value. */
export interface CachePut {
  readonly op: "put";
  readonly key: string;
  /** When decoded, a view of the input bytes. */
  readonly value: Uint8Array;
  /** Unix milliseconds after which the entry is gone, 0 to 2^53 - 1; 0: never. */
  readonly expiresAtMs: number;
  /** The original put's offset if compaction copied it; `null`: the version is this offset. */
  readonly version: number | null;
}

/** Deletes a key. */
export interface CacheDelete {
  readonly op: "delete";
  readonly key: string;
  /** The expiry time, if the delete is due to expiry. */
  readonly expiresAtMs?: number;
}

export type CacheRecord = CachePut | CacheDelete;

/** Why a payload is not a cache record. */
export type CacheRecordFault =
  | "truncated"
  | "unknown_version"
  | "unknown_op"
  | "key_beyond_record"
  | "key_not_utf8"
  | "delete_with_version"
  | "number_too_large";

/** Allocates a buffer of exactly this size. */
export type Allocate = (bytes: number) => Uint8Array;

const ownBytes: Allocate = (bytes) => new Uint8Array(bytes);

export function encodeCacheRecord(record: CacheRecord, allocate = ownBytes): Uint8Array {
  const key = isAscii(record.key) ? record.key : encodeUtf8(record.key);
  const put = record.op === "put" ? record : null;
  const version = put?.version ?? null;
  const keyAt = version === null ? HEADER_BYTES : CARRIED_HEADER_BYTES;
  const bytes = allocate(keyAt + key.length + (put?.value.length ?? 0));
  bytes[0] = version === null ? PLAIN : CARRIED;
  bytes[1] = put === null ? DELETE : PUT;
  setU64(bytes, 2, record.expiresAtMs ?? 0);
  setU32(bytes, 10, key.length);
  if (version !== null) setU64(bytes, HEADER_BYTES, version);
  if (typeof key !== "string") bytes.set(key, keyAt);
  else for (let at = 0; at < key.length; at++) bytes[keyAt + at] = key.charCodeAt(at);
  if (put !== null) bytes.set(put.value, keyAt + key.length);
  return bytes;
}

/** Decodes the payload of a cache record. The value is a view of `bytes`, not a copy. */
export function decodeCacheRecord(bytes: Uint8Array): CacheRecord | CacheRecordFault {
  if (bytes.length < HEADER_BYTES) return "truncated";
  const version = bytes[0];
  const op = bytes[1];
  if (version !== PLAIN && version !== CARRIED) return "unknown_version";
  if (op !== PUT && op !== DELETE) return "unknown_op";
  if (version === CARRIED && op === DELETE) return "delete_with_version";
  const keyAt = version === CARRIED ? CARRIED_HEADER_BYTES : HEADER_BYTES;
  if (bytes.length < keyAt) return "truncated";
  const keyEnd = keyAt + u32At(bytes, 10);
  if (keyEnd > bytes.length) return "key_beyond_record";
  const key = decodeUtf8(bytes.subarray(keyAt, keyEnd));
  if (key === null) return "key_not_utf8";
  const expiresAtMs = u64At(bytes, 2);
  if (op === DELETE) return { op: "delete", key, ...(expiresAtMs > 0 ? { expiresAtMs } : null) };
  const carried = version === CARRIED ? u64At(bytes, HEADER_BYTES) : null;
  if (expiresAtMs < 0 || (carried !== null && carried < 0)) return "number_too_large";
  return { op: "put", key, value: bytes.subarray(keyEnd), expiresAtMs, version: carried };
}

function setU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

function setU64(bytes: Uint8Array, at: number, value: number): void {
  setU32(bytes, at, value >>> 0);
  setU32(bytes, at + 4, Math.floor(value / 2 ** 32));
}

/** Reads a little-endian u32. A `DataView` per record would add a tenth to replay time. */
function u32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! | bytes[at + 1]! << 8 | bytes[at + 2]! << 16 | bytes[at + 3]! << 24) >>> 0;
}

/** Reads a u64; -1 if it exceeds 2^53 - 1. */
function u64At(bytes: Uint8Array, at: number): number {
  const high = u32At(bytes, at + 4);
  return high >= 0x20_0000 ? -1 : high * 2 ** 32 + u32At(bytes, at);
}
