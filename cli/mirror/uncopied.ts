// Compares a promoted mirror with its source (spec/mirror.md §5). Nothing is copied after a
// promotion, so a single run must not report a complete copy if the source has continued.

import { FelixError } from "@felix/client";
import { hasCode, isRecreated, type MirrorStream, type Place, type ShardLog } from "./cluster.ts";
import { copiesOf } from "./copies.ts";
import { originOf } from "./origin.ts";
import { checkPlace, recordAt, translate } from "./search.ts";
import type { Definition, MirrorState, ShardState } from "./state.ts";

const PAGE = { maxRecords: 256, maxBytes: 64 * 1024 };

export const NOT_COMPARED = "warning: the source was not found or reached, so the promoted " +
  "mirror may lack its newer records";

/** The error of a cut-over. Even with all records, the mirror may have old groups or filters. */
export function alreadyPromoted(name: string): FelixError {
  return promotedError(name, "is already promoted, so nothing more was copied");
}

function promotedError(name: string, problem: string): FelixError {
  const message = `${name} ${problem}; copy into a new stream with --as, or, if that was a ` +
    `rehearsal, delete ${name} in the target's cluster and copy it again`;
  return new FelixError("mirror_promoted", { message, operation: "mirror" });
}

/**
 * Warns if `source` has records that belong in the target `name`.
 *
 * @throws {FelixError} `mirror_promoted`: instead, if the target is not in use
 */
export async function checkAllCopied(
  source: MirrorStream,
  target: MirrorStream,
  name: string,
  { definition, shards }: MirrorState,
  log: (line: string) => void,
): Promise<void> {
  let isInUse = false;
  let isAnotherLog = false;
  const lacking = await Promise.all(shards.map(async (saved, shard) => {
    const copy = target.shard(shard);
    const end = await translate(copy, Infinity);
    if (typeof await recordAt(copy, { next: end, logId: "" }) !== "string") isInUse = true;
    const from = await endOfCopies(copy, end, saved);
    const original = source.shard(shard % definition.sourceShards);
    if (await leadsTo(original, from)) return await hasUncopied(original, from, definition, shard);
    isAnotherLog = true;
    return true;
  }));
  if (!lacking.includes(true)) return;
  const problem = isAnotherLog
    ? "was promoted, and cannot be compared with its source, which was recreated or restored"
    : "was promoted, and lacks records that the source has";
  if (!isInUse) throw promotedError(name, problem);
  // After a real failover, a scheduled run finds the records that were left behind.
  log(`warning: ${name} ${problem}; to keep them, copy the source into a new stream with --as`);
}

/** The source's place after the copies below `end`. Relays save none after a promotion. */
async function endOfCopies(
  target: ShardLog,
  end: number,
  { position }: ShardState,
): Promise<Place> {
  const isSaved = position !== null && await leadsTo(target, position.target);
  const saved = isSaved ? position.source : { next: 0, logId: "" };
  const newest = await recordAt(target, { next: Math.max(0, end - 1), logId: "" });
  const origin = typeof newest === "string" ? null : originOf(newest);
  if (origin === null || origin.offset < saved.next) return saved;
  return { next: origin.offset + 1, logId: origin.logId };
}

/** Whether `source` has a record for the target's `shard` after `from`. */
async function hasUncopied(
  source: ShardLog,
  from: Place,
  definition: Definition,
  shard: number,
): Promise<boolean> {
  const { next: end, logId } = await source.tail();
  const subjects = definition.subjects.length > 0 ? definition.subjects : undefined;
  let next = Math.max(from.next, await source.oldest());
  while (next < end) {
    const page = await source.read({ next, logId }, { ...PAGE, end, subjects });
    const copies = copiesOf(page, { definition, shard, offset: 0, hasAppendTime: false });
    if (copies.payloads.length > 0 || copies.stop !== null) return true;
    if (page.next === next) break;
    next = page.next;
  }
  return false;
}

async function leadsTo(log: ShardLog, place: Place): Promise<boolean> {
  try {
    await checkPlace(log, place);
    return true;
  } catch (error) {
    if (isRecreated(error) || hasCode(error, "cursor_in_future")) return false;
    throw error;
  }
}
