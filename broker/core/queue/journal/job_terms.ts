// Encodes and decodes a job's terms: when it expires, and who awaits it (spec/jobs.md §2). They are
// a reserved header at the start of the job's own headers, so delayed, scheduled and moved jobs
// carry them like any other header.

import { afterStamp, countAt, headerAt, stampIn, withoutFirst, withoutStamp } from "./job_stamp.ts";
import { FieldReader, FieldWriter } from "./fields.ts";

/** When a job expires, and who may await it. */
export interface JobTerms {
  /** A Unix time; with `isFromTick`, the milliseconds after the tick that adds the job. */
  readonly expiresMs: number;
  readonly isFromTick: boolean;
  /** A hash of the principal that awaits the job and of its group; empty if none does. */
  readonly owner: Uint8Array;
}

const VERSION = 1;
/** The header's name, prefixed with its length. */
const NAME = new TextEncoder().encode("\0\x10felix.deno.terms");
/** Size of the fields that precede `owner` in the header's value. */
const FIXED_BYTES = 8;

/** A job's encoded key and headers, with `terms` as the first header. */
export function withTerms(block: Uint8Array, terms: JobTerms): Uint8Array {
  const { expiresMs, isFromTick, owner } = terms;
  const [at, valueBytes] = [countAt(block), FIXED_BYTES + owner.length];
  const out = new FieldWriter(Math.max(block.length, 5) + NAME.length + 4 + valueBytes);
  if (block.length === 0) out.uint(1, 0).uint(4, 1);
  else out.bytes(block.subarray(0, at)).uint(4, new FieldReader(block, at).uint(4) + 1);
  out.bytes(NAME).uint(4, valueBytes).uint(1, VERSION).uint(1, isFromTick ? 1 : 0);
  return out.uint(6, expiresMs).bytes(owner).bytes(block.subarray(at + 4)).written;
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

/** A job's key and headers as the client sent them, without its stamp and terms. */
export function clientBlockOf(block: Uint8Array): Uint8Array {
  return withoutFirst(withoutStamp(block), NAME);
}
