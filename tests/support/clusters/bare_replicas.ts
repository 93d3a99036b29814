// Stand-ins for a broker's streams and clients, for tests that cover only replication.

import { NotLeadingError } from "@felix/broker/replication";
import type { Leader, ShardLogName, ShardServer } from "@felix/broker/replication";
import type { NewRecord, RetentionGuard, SegmentLog, StagedAppend } from "@felix/storage";

/** A no-op `ShardServer` that serves no clients. */
export const NO_CLIENTS: ShardServer = {
  serve: () => {},
  leave: () => Promise.resolve(),
  hold: () => () => {},
  pause: () => () => {},
  follow: () => {},
  isServed: () => false,
};

/** Stages records and commits them, as the broker's core does. @throws {NotLeadingError} */
export async function writeTo(
  leader: Leader | null,
  records: readonly NewRecord[],
  name: ShardLogName = "stream",
): Promise<StagedAppend> {
  if (!leader?.isServing) throw new NotLeadingError(false);
  const log = name === "stream" ? leader.logOf(name) : await leader.open(name);
  const staged = await log.stage(records);
  await leader.commit(name, staged.next);
  return staged;
}

/**
 * The guard of a stream's replica, as the broker's catalog makes it. `floorAt` returns the oldest
 * offset that is still needed, by the journal's entries below `end`.
 */
export function guardOf(
  log: SegmentLog,
  floorAt: (end: number) => number | Promise<number> = () => Infinity,
): RetentionGuard {
  return async (until) => {
    const floor = Math.min(until, await floorAt(Infinity));
    const { leader } = log;
    const journalEnd = log.isReplica && leader ? await leader.confirm() : null;
    if (journalEnd !== null) {
      await leader!.raiseBase(Math.min(floor, await floorAt(journalEnd), await floorAt(Infinity)));
    }
    return floor;
  };
}
