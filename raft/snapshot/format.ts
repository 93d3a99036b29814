// The snapshot file: magic "FXMS", version, a JSON header, the state, and a checksum over all of it
// (spec/raft.md §5.7). The checksum is verified before anything is parsed.

import { crc32 } from "@felix/storage";
import { decodeConfiguration, encodeConfiguration } from "../core/configuration.ts";
import type { Configuration } from "../core/configuration.ts";
import type { Position } from "../core/entry.ts";
import type { Snapshot } from "../core/journal_record.ts";
import { RaftError } from "../raft_error.ts";

const MAGIC = 0x4658_4D53;
const VERSION = 1;
/** Size of the magic, the version and the header length. */
const FIXED_BYTES = 9;
const CHECKSUM_BYTES = 4;

/** Makes a snapshot of `body`, the state as of `position`. */
export function encodeSnapshot(
  { index, term }: Position,
  configuration: Configuration,
  body: Uint8Array,
): Snapshot {
  const membership = new TextDecoder().decode(encodeConfiguration(configuration));
  const header = new TextEncoder().encode(
    `{"index":${index},"term":${term},"config":${membership}}`,
  );
  const bytes = new Uint8Array(FIXED_BYTES + header.length + body.length + CHECKSUM_BYTES);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, MAGIC);
  view.setUint8(4, VERSION);
  view.setUint32(5, header.length);
  bytes.set(header, FIXED_BYTES);
  bytes.set(body, FIXED_BYTES + header.length);
  const end = bytes.length - CHECKSUM_BYTES;
  view.setUint32(end, crc32(bytes, 0, end));
  return { index, term, configuration, bytes };
}

/** Reads a snapshot file; `corrupt` unless every byte is as it was written. */
export function decodeSnapshot(bytes: Uint8Array): Snapshot {
  const header = headerOf(bytes);
  try {
    const { index, term, config } = JSON.parse(header) as Record<string, unknown>;
    if (!isCount(index) || !isCount(term)) {
      throw new RaftError("corrupt", "a snapshot's header has no index or term");
    }
    const configuration = decodeConfiguration(new TextEncoder().encode(JSON.stringify(config)));
    return { index, term, configuration, bytes };
  } catch (error) {
    if (error instanceof RaftError) throw error;
    throw new RaftError("corrupt", "a snapshot's header is malformed", {
      cause: error,
    });
  }
}

/** The state in a snapshot, as a view of its bytes. */
export function snapshotBody({ bytes }: Pick<Snapshot, "bytes">): Uint8Array {
  const headerBytes = new DataView(bytes.buffer, bytes.byteOffset).getUint32(5);
  return bytes.subarray(FIXED_BYTES + headerBytes, bytes.length - CHECKSUM_BYTES);
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && value as number >= 1;
}

/** Verifies the magic, checksum and version, and returns the header text. */
function headerOf(bytes: Uint8Array): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const end = bytes.length - CHECKSUM_BYTES;
  if (end < FIXED_BYTES || view.getUint32(0) !== MAGIC) {
    throw new RaftError("corrupt", "not a snapshot");
  }
  if (view.getUint32(end) !== crc32(bytes, 0, end)) {
    throw new RaftError("corrupt", "a snapshot's checksum does not match");
  }
  if (view.getUint8(4) !== VERSION) {
    throw new RaftError("corrupt", `a snapshot of the unknown version ${view.getUint8(4)}`);
  }
  const headerEnd = FIXED_BYTES + view.getUint32(5);
  if (headerEnd > end) {
    throw new RaftError("corrupt", "a snapshot's header is longer than the file");
  }
  return new TextDecoder().decode(bytes.subarray(FIXED_BYTES, headerEnd));
}
