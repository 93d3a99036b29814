// Reads the records of dead letters with their causes, as many as fit in one response.

import type { DeadLetterCause } from "../journal/journal_format.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { readClaims } from "../shared/read_claims.ts";
import type { ClaimedRecord } from "../shared/read_claims.ts";

/** Maximum records per response; each may need its own disk read. */
const MAX_RECORDS = 256;

export type DeadLetter = ClaimedRecord & DeadLetterCause;

/**
 * Reads the dead letters at `offsets`, as many as fit in one response. Skips those whose record
 * retention has removed.
 * @throws {StorageError}
 */
export async function readDeadLetters(
  { journal, pages, shard }: GroupShard,
  group: string,
  offsets: readonly number[],
): Promise<DeadLetter[]> {
  const held = offsets.filter((offset) => pages.has(offset) && offset < shard.tail).slice(
    0,
    MAX_RECORDS,
  );
  const { records } = await readClaims(pages, held.map((offset) => ({ offset, attempts: 0 })));
  return records.map((record) => {
    const { attempts = 0, reason = "" } = journal.deadLetters(group).get(record.offset) ?? {};
    return { ...record, attempts, reason };
  });
}
