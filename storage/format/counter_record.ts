// The payload of a record in a counter log (spec/storage.md §13.2), little-endian. Decoding is
// strict: an invalid payload, or bytes after the key, yield a named fault.

import { decodeUtf8, encodeUtf8 } from "./utf8.ts";

const HEADER_BYTES = 14;
const EXPIRY_BYTES = 8;
/** Operations by code. Record version 1 allows delta and checkpoint; 2, checkpoint and delete. */
const OPS = ["delta", "checkpoint", "delete"] as const;

/** One change of a counter: a delta adds to the sum; a checkpoint replaces sum and expiry. */
export interface CounterRecord {
  readonly op: typeof OPS[number];
  readonly key: string;
  /** The delta, or a checkpoint's total; -2^63 to 2^63 - 1. 0 for a delete. */
  readonly amount: bigint;
  /** A checkpoint's expiry in milliseconds since the Unix epoch; absent: never. */
  readonly expiresAtMs?: number;
}

/** Why a payload is not a counter record. */
export type CounterRecordFault =
  | "truncated"
  | "unknown_version"
  | "unknown_op"
  | "key_beyond_record"
  | "trailing_bytes"
  | "key_not_utf8";

/** Encodes a counter record, in version 1 unless it is a delete or has an expiry. */
export function encodeCounterRecord({ op, key, amount, expiresAtMs }: CounterRecord): Uint8Array {
  const keyBytes = encodeUtf8(key);
  const version = op === "delete" || expiresAtMs !== undefined ? 2 : 1;
  const keyAt = keyOffset(version);
  const bytes = new Uint8Array(keyAt + keyBytes.length);
  const view = new DataView(bytes.buffer);
  bytes[0] = version;
  bytes[1] = OPS.indexOf(op);
  view.setBigInt64(2, amount, true);
  view.setUint32(10, keyBytes.length, true);
  if (expiresAtMs !== undefined) view.setBigUint64(HEADER_BYTES, BigInt(expiresAtMs), true);
  bytes.set(keyBytes, keyAt);
  return bytes;
}

export function decodeCounterRecord(bytes: Uint8Array): CounterRecord | CounterRecordFault {
  if (bytes.length < HEADER_BYTES) return "truncated";
  const version = bytes[0];
  if (version !== 1 && version !== 2) return "unknown_version";
  const keyAt = keyOffset(version);
  if (bytes.length < keyAt) return "truncated";
  const op = OPS[bytes[1]!];
  if (op === undefined || op === (version === 1 ? "delete" : "delta")) return "unknown_op";
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = keyAt + view.getUint32(10, true);
  if (end > bytes.length) return "key_beyond_record";
  if (end < bytes.length) return "trailing_bytes";
  const key = decodeUtf8(bytes.subarray(keyAt, end));
  if (key === null) return "key_not_utf8";
  const record = { op, key, amount: view.getBigInt64(2, true) };
  const expiresAtMs = version === 1 ? 0 : Number(view.getBigUint64(HEADER_BYTES, true));
  return expiresAtMs === 0 ? record : { ...record, expiresAtMs };
}

function keyOffset(version: 1 | 2): number {
  return version === 1 ? HEADER_BYTES : HEADER_BYTES + EXPIRY_BYTES;
}
