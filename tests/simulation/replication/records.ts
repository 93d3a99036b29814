// The records that clients write: plain, or of every kind. A record's text encodes all its
// contents, so records can be compared by their texts.

import {
  encodeCommitBody,
  encodeExtensions,
  encodeTrimBody,
  RecordKind,
  StorageError,
} from "@felix/storage";
import type { NewRecord, SegmentLog } from "@felix/storage";
import type { Random } from "../random.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function plainRecord(text: string): NewRecord {
  return { payload: encoder.encode(text) };
}

/**
 * A random record of any kind (data, commit or trim), for a log that ends at `tail`. Some differ
 * only in their key and headers block (the extension).
 */
export function anyRecord(text: string, tail: number, random: Random): NewRecord {
  const bytes = encoder.encode(text);
  if (random.chance(0.03)) {
    return { kind: RecordKind.trim, payload: encodeTrimBody({ before: tail, headers: bytes }) };
  }
  if (random.chance(0.2)) {
    const operations = [{ op: "put", key: "last", value: bytes } as const];
    return { kind: RecordKind.commit, payload: encodeCommitBody({ event: bytes, operations }) };
  }
  if (random.chance(0.3)) return plainRecord(text);
  return { payload: new Uint8Array(0), extension: encodeExtensions("ann", [bytes])[0]! };
}

/** A text that encodes all contents of a record. */
export function textOf({ kind, payload, extension }: Omit<NewRecord, "tag">): string {
  const text = kind ? `${kind.toString(16)}:${payload.toHex()}` : decoder.decode(payload);
  return extension === undefined ? text : `${text}+${decoder.decode(extension.subarray(1))}`;
}

/** The floor in the last entry of a journal below `end`; without one, nothing is kept. */
export async function floorIn(journal: SegmentLog | null, end = Infinity): Promise<number> {
  if (journal === null) return Infinity;
  try {
    for (let at = Math.min(end, journal.tail) - 1; at >= journal.base; at--) {
      const { records: [entry] } = await journal.readSome(at, { maxRecords: 1 });
      if (!entry!.kind) return Number(decoder.decode(entry!.payload));
    }
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return 0;
  }
  return Infinity;
}
