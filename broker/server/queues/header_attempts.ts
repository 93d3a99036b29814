// The attempts of a job whose workers count them, as BullMQ's do (spec/jobs.md §11). Such a job is
// stored with the highest limit, and has its real attempts in a header. Rule: the highest limit
// applies only to a consumer that enforces the header.

import { decodeRecordBlock } from "@felix/wire";

const HEADER = "felix-job";
const HIGHEST_LIMIT = 0xffff;

/** The limit of deliveries for a consumer that does not count a job's attempts itself. */
export function enforcedLimit(storedLimit: number, block: Uint8Array): number {
  if (storedLimit !== HIGHEST_LIMIT) return storedLimit;
  try {
    const header = decodeRecordBlock(block).headers.findLast(({ name }) => name === HEADER);
    const { attempts } = JSON.parse(new TextDecoder().decode(header?.value));
    if (!Number.isSafeInteger(attempts) || attempts < 1) return storedLimit;
    // One more, because BullMQ's attempts do not count a stall.
    return Math.min(attempts + 1, storedLimit);
  } catch {
    // Any producer can write the header, so a malformed one counts as absent.
    return storedLimit;
  }
}
