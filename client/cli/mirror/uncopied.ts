// Compares a promoted mirror with its source (spec/mirror.md §5). Nothing is copied after a
// promotion, so a single run must not report a complete copy if the source has continued.

import { FelixError } from "../../errors/felix_error.ts";
import { hasCode, isRecreated, type MirrorStream, type Place, type ShardLog } from "./cluster.ts";
import { copiesOf } from "./copies.ts";
import { originOf } from "./origin.ts";
import { checkPlace, recordAt, translate } from "./search.ts";
import type { Definition, MirrorState, ShardState } from "./state.ts";

const PAGE = { maxRecords: 256, maxBytes: 64 * 1024 };

/** @throws {FelixError} `mirror_promoted`: `source` has records that belong in the target `name` */
export async function requireAllCopied(
  source: MirrorStream,
  target: MirrorStream,
  name: string,
  { definition, shards }: MirrorState,
): Promise<void> {
  const lacking = await Promise.all(shards.map(async (saved, shard) => {
    const from = await endOfCopies(target.shard(shard), saved);
    return await hasUncopied(
      source.shard(shard % definition.sourceShards),
      from,
      definition,
      shard,
    );
  }));
  if (!lacking.includes(true)) return;
  const message = `${name} was promoted, and lacks records that the source has; copy into a new ` +
    `stream with --as, or, if that was a rehearsal, delete ${name} in the target's cluster and ` +
    "copy it again";
  throw new FelixError("mirror_promoted", { message, operation: "mirror" });
}

/** The place in the source up to which a shard was copied. Relays save none after a promotion. */
async function endOfCopies(target: ShardLog, { position }: ShardState): Promise<Place> {
  const isSaved = position !== null && await leadsTo(target, position.target);
  const saved = isSaved ? position.source : { next: 0, logId: "" };
  const end = await translate(target, Infinity);
  const newest = await recordAt(target, { next: Math.max(0, end - 1), logId: "" });
  const origin = typeof newest === "string" ? null : originOf(newest);
  if (origin === null || origin.offset < saved.next) return saved;
  return { next: origin.offset + 1, logId: origin.logId };
}

/** Whether `source` has a record for the target's `shard` after `from`, or is another log. */
async function hasUncopied(
  source: ShardLog,
  from: Place,
  definition: Definition,
  shard: number,
): Promise<boolean> {
  if (!await leadsTo(source, from)) return true;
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
