// Encodes and decodes a job's terms: when it expires, and who awaits it (spec/jobs.md §2). They are
// a reserved header at the start of the job's own headers, so delayed, scheduled and moved jobs
// carry them like any other header. The values that a job was sent while delayed are the next one.

import { afterStamp, countAt, headerAt, stampIn, withoutFirst, withoutStamp } from "./job_stamp.ts";
import { FieldReader, FieldWriter } from "./fields.ts";
import { joinParts, splitParts } from "./step_entries.ts";

/** When a job expires, and who may await it. */
export interface JobTerms {
  /** A Unix time; with `isFromTick`, the milliseconds after the tick that adds the job. */
  readonly expiresMs: number;
  readonly isFromTick: boolean;
  /** A hash of the principal that awaits the job and of its group; empty if none does. */
  readonly owner: Uint8Array;
}

/** A value that was sent to a job while it was delayed: its group, and its `received` entry. */
export interface EarlyValue {
  readonly group: string;
  readonly entry: Uint8Array;
}

const VERSION = 1;
const encoder = new TextEncoder();
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
const VALUES_NAME = encoder.encode("\0\x11felix.deno.values");
/** The header's name, prefixed with its length. */
const NAME = encoder.encode("\0\x10felix.deno.terms");
/** Size of the fields that precede `owner` in the header's value. */
const FIXED_BYTES = 8;

/** A job's encoded key and headers, with `terms` as the first header. */
export function withTerms(block: Uint8Array, terms: JobTerms): Uint8Array {
  const { expiresMs, isFromTick, owner } = terms;
  const value = new FieldWriter(FIXED_BYTES + owner.length).uint(1, VERSION);
  value.uint(1, isFromTick ? 1 : 0).uint(6, expiresMs).bytes(owner);
  return withFirst(block, NAME, value.written);
}

/** A delayed job's encoded key and headers, with `values` in place of those that it had. */
export function withEarlyValues(block: Uint8Array, values: readonly EarlyValue[]): Uint8Array {
  const parts = values.flatMap(({ group, entry }) => [encoder.encode(group), entry]);
  const terms = termsIn(block);
  const changed = withFirst(clientBlockOf(block), VALUES_NAME, joinParts(parts));
  return terms === null ? changed : withTerms(changed, terms);
}

/** The values in a job's key and headers, which may have a stamp. */
export function earlyValuesIn(block: Uint8Array): EarlyValue[] {
  const start = afterStamp(block);
  const terms = headerAt(block, start, NAME);
  const termsBytes = terms === null ? 0 : NAME.length + 4 + terms.uint(4);
  const fields = headerAt(block, start + termsBytes, VALUES_NAME);
  const parts = fields === null ? [] : splitParts(fields.bytes(fields.uint(4)));
  return Array.from({ length: parts.length / 2 }, (_, at) => (
    { group: decoder.decode(parts[2 * at]), entry: parts[2 * at + 1]! }
  ));
}

function withFirst(block: Uint8Array, name: Uint8Array, value: Uint8Array): Uint8Array {
  const at = countAt(block);
  const out = new FieldWriter(Math.max(block.length, 5) + name.length + 4 + value.length);
  if (block.length === 0) out.uint(1, 0).uint(4, 1);
  else out.bytes(block.subarray(0, at)).uint(4, new FieldReader(block, at).uint(4) + 1);
  return out.bytes(name).uint(4, value.length).bytes(value).bytes(block.subarray(at + 4)).written;
}

/** The terms in a job's key and headers, which may have a stamp; `null` if it has none. */
export function termsIn(block: Uint8Array): JobTerms | null {
  const fields = headerAt(block, afterStamp(block), NAME);
  if (fields === null) return null;
  const ownerBytes = fields.uint(4) - FIXED_BYTES;
  if (fields.uint(1) !== VERSION) return null;
  const isFromTick = fields.uint(1) === 1;
  return { isFromTick, expiresMs: fields.uint(6), owner: fields.bytes(ownerBytes) };
}

/** The Unix time from which a job in the stream is no longer delivered; `Infinity` if none. */
export function expiryIn(block: Uint8Array): number {
  const terms = termsIn(block);
  if (terms === null) return Infinity;
  return terms.expiresMs + (terms.isFromTick ? stampIn(block)?.timeMs ?? Infinity : 0);
}

/** A job's key and headers as the client sent them, without the broker's headers. */
export function clientBlockOf(block: Uint8Array): Uint8Array {
  return withoutFirst(withoutFirst(withoutStamp(block), NAME), VALUES_NAME);
}
