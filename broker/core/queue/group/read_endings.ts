// Reads how the jobs of claimed final runs have ended (spec/jobs.md §13). Rule: an ending reads the
// same in every attempt of its run, also if the job was discarded or removed meanwhile.

import { EventKind, ownerKey } from "../journal/history_format.ts";
import type { Claim } from "../shared/claim.ts";
import type { GroupShard, JobStatus } from "../shared/group_types.ts";
import { failuresOf, statusOfOutcome } from "./group_jobs.ts";

/** A response takes no more endings once they have this many bytes. */
const MAX_BYTES = 1024 * 1024;
/** How many endings are read at once. */
const AT_ONCE = 64;
const decoder = new TextDecoder();

/**
 * The endings in the group `name` of as many of the first `claims` as fit a response. A record that
 * the group has only passed over has none (`null`). @throws {StorageError}
 */
export async function readEndings(
  on: GroupShard,
  name: string,
  claims: readonly Claim[],
): Promise<(JobStatus | null)[]> {
  const endings: (JobStatus | null)[] = [];
  for (let bytes = 0; endings.length < claims.length && bytes < MAX_BYTES;) {
    const batch = claims.slice(endings.length, endings.length + AT_ONCE);
    for (const ending of await Promise.all(batch.map(({ offset }) => endingOf(on, name, offset)))) {
      if (bytes >= MAX_BYTES) break;
      endings.push(ending);
      bytes += ending?.result?.length ?? 0;
      for (const { text } of ending?.errors ?? []) bytes += text.length;
    }
  }
  return endings;
}

async function endingOf(
  { journal, history }: GroupShard,
  name: string,
  offset: number,
): Promise<JobStatus | null> {
  const created = journal.groups.get(name)?.position?.created;
  if (created === undefined) return null;
  const letter = journal.deadLetters(name).get(offset);
  const reasons = letter && journal.reasonsOf(name, [offset]);
  const reading = history.recordOf(ownerKey(name, created), offset, []);
  if (letter !== undefined) {
    const [record, [reason = ""] = []] = await Promise.all([reading, reasons]);
    const { attempts, sinceMs: finishedMs = 0 } = letter;
    return { ...failuresOf(record), state: "dead", attempts, finishedMs, reason };
  }
  const record = await reading;
  const outcome = record.removed ?? record.outcome;
  if (outcome === undefined) return null;
  if (outcome.kind !== EventKind.discarded) return statusOfOutcome(record, outcome);
  const { attempts, startedMs: finishedMs, data } = outcome;
  const reason = decoder.decode(data);
  return { ...failuresOf(record), state: "dead", attempts, finishedMs, reason };
}
