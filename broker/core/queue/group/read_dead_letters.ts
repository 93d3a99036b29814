// Reads the records of dead letters with their causes, as many as fit in one response.

import type { DeadLetterCause } from "../journal/journal_format.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { readClaims } from "../shared/read_claims.ts";
import type { ClaimedRecord } from "../shared/read_claims.ts";

/** Maximum records per response; each may need its own disk read. */
const MAX_RECORDS = 256;

export type DeadLetter = ClaimedRecord & DeadLetterCause;

/**
 * Reads the dead letters from offset `from` on, as many as fit in one response. Skips those whose
 * record retention has removed.
 * @throws {StorageError}
 */
export async function readDeadLetters(
  { journal, pages, shard }: GroupShard,
  group: string,
  from: number,
): Promise<DeadLetter[]> {
  const held = journal.deadLetters(group).dead.byOffset.keys(from)
    .filter((offset) => pages.has(offset) && offset < shard.tail).take(MAX_RECORDS).toArray();
  const { records } = await readClaims(pages, held.map((offset) => ({ offset, attempts: 0 })));
  const reasons = await journal.reasonsOf(group, records.map(({ offset }) => offset));
  return records.map((record, at) => {
    const attempts = journal.deadLetters(group).get(record.offset)?.attempts ?? 0;
    return { ...record, attempts, reason: reasons[at]! };
  });
}
