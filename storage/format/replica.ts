// The format of the `replica` file (spec/storage.md §5.3): the highest accepted leader generation
// and the commit offset. The file is authoritative: if it is invalid, opening the log must fail
// rather than treat it as absent.

import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

/** ASCII `FLRS`. */
const MAGIC = 0x464C_5253;
const VERSION = 1;
const REPLICA_BYTES = 28;

/** A replica's durable state. Without the file it is `{ generation: 0, commit: 0 }`. */
export interface ReplicaState {
  /** Highest leadership generation accepted, 0 to 2^53 - 1. */
  readonly generation: number;
  /** Commit offset: one past the last record known to be on a majority, 0 to 2^53 - 1. */
  readonly commit: number;
}

export function encodeReplica({ generation, commit }: ReplicaState): Uint8Array {
  const bytes = new Uint8Array(REPLICA_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, VERSION);
  setU64(view, 8, generation);
  setU64(view, 16, commit);
  view.setUint32(24, crc32(bytes, 0, 24));
  return bytes;
}

/**
 * Decodes the `replica` file. Returns `null` for a wrong size, magic, version or checksum, or a
 * number above 2^53 - 1; the shard must then not be opened.
 */
export function decodeReplica(bytes: Uint8Array): ReplicaState | null {
  if (bytes.length !== REPLICA_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, REPLICA_BYTES);
  if (view.getUint32(0) !== MAGIC || view.getUint16(4) !== VERSION) return null;
  if (view.getUint32(24) !== crc32(bytes, 0, 24)) return null;
  const generation = getU64(view, 8);
  const commit = getU64(view, 16);
  return generation < 0 || commit < 0 ? null : { generation, commit };
}
