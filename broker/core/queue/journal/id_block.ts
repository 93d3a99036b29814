// A block of archived ids with its Bloom filter (spec/jobs.md §5). Pure.

import { FieldReader, FieldWriter } from "./fields.ts";
import type { IdEntry } from "./job_format.ts";

/** An archived job id, with the offset of its job and the hash of the request that added it. */
export type ArchivedId = Omit<IdEntry, "takenUntilMs"> & {
  readonly id: string;
  /** Of a delayed job that was replaced: the `request` of its replacement. */
  readonly replacedBy?: number;
};

/** The in-memory summary of a block of archived job ids. */
export interface IdBlock {
  readonly writtenMs: number;
  /** One past the highest offset that the block refers to. */
  readonly end: number;
  readonly filter: Uint8Array;
}

const FILTER_PROBES = 8;

/** Reads the header of a block. Keeps no view of `value`. @throws {SyntaxError} */
export function describeBlock(value: Uint8Array): IdBlock {
  const fields = new FieldReader(value);
  const writtenMs = fields.uint(6);
  const end = fields.uint(6);
  const filter = fields.bytes(fields.uint(2));
  if (filter.length === 0) throw new SyntaxError("not a block of ids");
  return { writtenMs, end, filter: filter.slice() };
}

/** FNV-1a of a job id's UTF-16 code units. It must not change: stored Bloom filters use it. */
export function idHash(id: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < id.length; at++) hash = Math.imul(hash ^ id.charCodeAt(at), 0x01000193);
  return hash;
}

function bitOf({ length }: Uint8Array, hash: number, probe: number): number {
  let mixed = Math.imul(hash + Math.imul(probe, 0x9e3779b9) | 0, 0x85ebca6b);
  mixed = Math.imul(mixed ^ mixed >>> 15, 0xc2b2ae35);
  return ((mixed ^ mixed >>> 16) >>> 0) % (8 * length);
}

/** Tests a block's Bloom filter for an id's `idHash`; false means that the id is absent. */
export function mayHold(filter: Uint8Array, hash: number): boolean {
  for (let probe = 0; probe < FILTER_PROBES; probe++) {
    const bit = bitOf(filter, hash, probe);
    if ((filter[bit >> 3]! & 1 << (bit & 7)) === 0) return false;
  }
  return true;
}

export function encodeBlock(ids: readonly ArchivedId[], wallMs: number): Uint8Array {
  const filter = new Uint8Array(2 * ids.length);
  let end = 0;
  let bytes = 16 + filter.length;
  for (const { id, type, offset } of ids) {
    const hash = idHash(id);
    for (let probe = 0; probe < FILTER_PROBES; probe++) {
      const bit = bitOf(filter, hash, probe);
      filter[bit >> 3]! |= 1 << (bit & 7);
    }
    if (type === "placed") end = Math.max(end, offset + 1);
    bytes += 20 + 3 * id.length;
  }
  const out = new FieldWriter(bytes).uint(6, Math.floor(wallMs)).uint(6, end);
  out.uint(2, filter.length).bytes(filter).uint(2, ids.length);
  for (const { id, type, offset, request } of ids) {
    const text = out.uint(6, type === "placed" ? offset + 1 : 0).uint(4, request).open();
    out.text(id).close(text);
  }
  // These come last, where releases up to 0.11.0 do not read.
  for (const [at, { replacedBy }] of ids.entries()) {
    if (replacedBy !== undefined) out.uint(2, at).uint(4, replacedBy);
  }
  return out.written;
}

/** The ids of a block, oldest first. */
export function decodeBlock(value: Uint8Array): ArchivedId[] {
  const fields = new FieldReader(value, 12);
  fields.skip(fields.uint(2));
  const ids = Array.from({ length: fields.uint(2) }, (): ArchivedId => {
    const offset = fields.uint(6) - 1;
    const request = fields.uint(4);
    const id = fields.text(fields.uint(4));
    return { type: offset < 0 ? "cancelled" : "placed", offset, request, id };
  });
  const replaced = fields.rest();
  for (let start = 0; start < replaced.length; start += 6) {
    const pair = new FieldReader(replaced, start);
    const at = pair.uint(2);
    ids[at] = { ...ids[at]!, replacedBy: pair.uint(4) };
  }
  return ids;
}
