// A job's key and headers as they are stored. The queue API shows them as text, which loses bytes
// that are not UTF-8; the HTTP API needs them exactly.

import type { StoredRecord } from "../stream/stream_page.ts";

/** A record's key and headers as bytes. */
export type StoredFields = Pick<StoredRecord, "recordKey" | "headers">;

const STORED = Symbol("stored fields");
const NONE: StoredFields = { recordKey: undefined, headers: [] };

/** Attaches the stored fields to `job`, hidden from printing and comparison; returns `job`. */
export function withStoredFields<Job extends object>(job: Job, value: StoredFields): Job {
  if (value.recordKey === undefined && value.headers.length === 0) return job;
  return Object.defineProperty(job, STORED, { value });
}

/** The key of a `JobInfo`, or the key and headers of a `ClaimedJob`, as bytes. */
export function storedFieldsOf(job: object): StoredFields {
  return (job as { [STORED]?: StoredFields })[STORED] ?? NONE;
}
