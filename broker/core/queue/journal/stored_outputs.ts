// The pages of jobs' output in a journal, and their index (spec/jobs.md §14); the bytes stay on
// disk. A page's key has its position in the output, so pages that overlap after an interrupted
// merge hold the same bytes there.

import { FieldReader, FieldWriter } from "./fields.ts";
import { PREFIX } from "./job_format.ts";
import { SEPARATOR } from "./journal_format.ts";

/** The most output of one job. Clients have the same limit in `JOB_LIMITS`. */
export const MAX_OUTPUT_BYTES = 4 * 1024 * 1024;
/** The key of the Unix time up to which finished jobs may have lost their output early. */
export const OUTPUT_HORIZON_KEY = `${SEPARATOR}output_horizon`;
const HEADER_BYTES = 8;

/** The end of an output, or of the part of it that a reader or writer has. */
export interface OutputMark {
  readonly position: number;
  /** The 32-bit FNV-1a of all bytes before `position`. */
  readonly hash: number;
}

export const OUTPUT_START: OutputMark = { position: 0, hash: 0x811c9dc5 };

/** Consecutive bytes of an output, and where they begin. */
export interface OutputPage {
  readonly from: OutputMark;
  readonly data: Uint8Array;
}

/** What the index has of one output. */
export interface StoredOutput {
  end: OutputMark;
  /** The position of each page, ascending. */
  readonly starts: number[];
}

/** The mark after `bytes` that follow `mark`. */
export function markAfter({ position, hash }: OutputMark, bytes: Uint8Array): OutputMark {
  for (let at = 0; at < bytes.length; at++) hash = Math.imul(hash ^ bytes[at]!, 0x01000193);
  return { position: position + bytes.length, hash: hash >>> 0 };
}

export function isSameMark(one: OutputMark, other: OutputMark): boolean {
  return one.position === other.position && one.hash === other.hash;
}

/** The key of a page. `owner` is the job's `stepOwner`. */
export function pageKey(owner: string, offset: number, start: number): string {
  return PREFIX.output + owner.slice(PREFIX.step.length) + SEPARATOR + offset + SEPARATOR + start;
}

/** Encodes the bytes between two marks: the hash of each mark, and then the bytes. */
export function encodeOutputPage(
  from: OutputMark,
  to: OutputMark,
  parts: readonly Uint8Array[],
): Uint8Array {
  const out = new FieldWriter(HEADER_BYTES + to.position - from.position);
  out.uint(4, from.hash).uint(4, to.hash);
  for (const part of parts) out.bytes(part);
  return out.written;
}

/** Decodes the page at the position `start`; its `data` is a view of `value`. */
export function decodeOutputPage(start: number, value: Uint8Array): OutputPage {
  const from = { position: start, hash: new FieldReader(value).uint(4) };
  return { from, data: value.subarray(HEADER_BYTES) };
}

export class StoredOutputs {
  /** By `stepOwner`, and then by offset. */
  readonly owners: Map<string, Map<number, StoredOutput>> = new Map();
  jobCount = 0;
  pageCount = 0;
  /** See `OUTPUT_HORIZON_KEY`. */
  horizonMs = 0;

  of(owner: string, offset: number): StoredOutput | undefined {
    return this.owners.get(owner)?.get(offset);
  }

  /**
   * Applies a put, or a delete (`null`). The page at position 0 is deleted first, and an output
   * without it counts as empty. @throws {SyntaxError}
   */
  apply(key: string, value: Uint8Array | null): void {
    const [group, ...digits] = key.slice(PREFIX.output.length).split(SEPARATOR);
    const [epoch, offset, start] = digits.map(Number) as [number, number, number];
    const isValid = [epoch, offset, start].every(Number.isSafeInteger) &&
      (value === null || value.length > HEADER_BYTES);
    if (!isValid) throw new SyntaxError("not a page of a job's output");
    const owner = PREFIX.step + group + SEPARATOR + epoch;
    const jobs = this.owners.get(owner) ?? new Map<number, StoredOutput>();
    const output = jobs.get(offset) ?? { end: OUTPUT_START, starts: [] };
    const { starts } = output;
    this.jobCount -= jobs.size;
    this.pageCount -= starts.length;
    const at = starts.findLastIndex((each) => each <= start);
    if (value === null) {
      if (starts[at] === start) starts.splice(at, 1);
    } else {
      if (starts[at] !== start) starts.splice(at + 1, 0, start);
      const position = start + value.length - HEADER_BYTES;
      if (position > output.end.position) {
        output.end = { position, hash: new FieldReader(value, 4).uint(4) };
      }
    }
    if (starts.length > 0) jobs.set(offset, output);
    else jobs.delete(offset);
    this.jobCount += jobs.size;
    this.pageCount += starts.length;
    if (jobs.size > 0) this.owners.set(owner, jobs);
    else this.owners.delete(owner);
  }
}
