// The format of the `ballot` file (spec/storage.md §5.6): the highest generation a replica
// accepted, its leader, and whether retention waits for the commit offset. The file is
// authoritative: if it is invalid, opening the log must fail rather than treat it as absent.

import { crc32 } from "./crc32.ts";
import { getU64, setU64 } from "./integers.ts";

/** ASCII `FLBL`. */
const MAGIC = 0x464C_424C;
const VERSION = 1;
/** Size of the header, which precedes the leader's name. */
const HEADER_BYTES = 18;
const SUM_BYTES = 4;
const HOLDS = 1;

/** The generation and leader that a replica has promised to follow. */
export interface Ballot {
  /** The highest leader generation accepted, 0 to 2^53 - 1. */
  readonly generation: number;
  /** Node id of the leader; `null` if there is none yet. */
  readonly leader: string | null;
  /** Whether retention and compaction must retain all records at or above the commit offset. */
  readonly holds: boolean;
}

/** The ballot of a log without a ballot file. */
export const NO_BALLOT: Ballot = { generation: 0, leader: null, holds: false };

export function encodeBallot({ generation, leader, holds }: Ballot): Uint8Array {
  const name = new TextEncoder().encode(leader ?? "");
  const bytes = new Uint8Array(HEADER_BYTES + name.length + SUM_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint16(4, VERSION);
  view.setUint16(6, holds ? HOLDS : 0);
  setU64(view, 8, generation);
  view.setUint16(16, name.length);
  bytes.set(name, HEADER_BYTES);
  const end = HEADER_BYTES + name.length;
  view.setUint32(end, crc32(bytes, 0, end));
  return bytes;
}

/** Decodes the `ballot` file; `null` if invalid, in which case the log must not be opened. */
export function decodeBallot(bytes: Uint8Array): Ballot | null {
  if (bytes.length < HEADER_BYTES + SUM_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  if (view.getUint32(0) !== MAGIC || view.getUint16(4) !== VERSION) return null;
  const end = HEADER_BYTES + view.getUint16(16);
  if (bytes.length !== end + SUM_BYTES || view.getUint32(end) !== crc32(bytes, 0, end)) return null;
  const flags = view.getUint16(6);
  const generation = getU64(view, 8);
  if (generation < 0 || (flags & ~HOLDS) !== 0) return null;
  const leader = new TextDecoder().decode(bytes.subarray(HEADER_BYTES, end));
  return { generation, leader: leader === "" ? null : leader, holds: flags === HOLDS };
}
