// Reads the records of claims, as many as fit one response (spec/semantics.md §8.2, step 7).

import type { Claim } from "./claim.ts";
import type { Restart } from "../journal/step_entries.ts";
import { blockAt, type RecordPages } from "./record_pages.ts";

/** A response takes no more records once it has this many bytes (spec/semantics.md §8.12). */
const MAX_PAYLOAD_BYTES = 4 * 1024 * 1024;

export interface ClaimedRecord extends Claim {
  /** The record's payload, which is shared and must not be modified. */
  readonly payload: Uint8Array;
  /** The record's key and headers, encoded. */
  readonly block: Uint8Array;
}

export interface ReadClaims {
  readonly records: readonly ClaimedRecord[];
  /** Claimed offsets of internal records, such as generation starts, which are not delivered. */
  readonly empty: readonly number[];
  /** Claims that did not fit in the response. */
  readonly left: readonly Claim[];
}

/**
 * Reads the records of `claims`, which must be sorted by offset. A job that has restarted gets its
 * new data as the payload. @throws {StorageError}
 */
export async function readClaims(
  pages: RecordPages,
  claims: readonly Claim[],
  restartOf?: (offset: number) => Promise<Restart | null> | null,
  maxBytes: number = MAX_PAYLOAD_BYTES,
): Promise<ReadClaims> {
  const records: ClaimedRecord[] = [];
  const empty: number[] = [];
  const limit = Math.min(Math.max(maxBytes, 1), MAX_PAYLOAD_BYTES);
  const pageAt = pages.reader(claims);
  let bytes = 0;
  for (let at = 0; at < claims.length;) {
    const found = pageAt(claims[at]!.offset);
    const page = found instanceof Promise ? await found : found;
    const { first, payloads } = page;
    for (; at < claims.length; at++) {
      const { offset, attempts } = claims[at]!;
      const stored = payloads[offset - first];
      if (stored === undefined) break;
      if (stored === null) {
        empty.push(offset);
        continue;
      }
      const reading = restartOf?.(offset);
      const restart = reading && await reading;
      const payload = restart?.data ?? stored;
      const block = blockAt(page, offset);
      const isLarge = payload.length + block.length > limit;
      if (bytes >= limit || (isLarge && bytes > 0)) {
        return { records, empty, left: claims.slice(at) };
      }
      bytes += payload.length + block.length;
      records.push({ offset, attempts, payload, block });
    }
  }
  return { records, empty, left: [] };
}
