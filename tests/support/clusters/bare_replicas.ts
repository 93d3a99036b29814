// Stand-ins for a broker's streams and clients, for tests that cover only replication.

import { NotLeadingError } from "@felix/broker/replication";
import type { Leader, ShardLogName, ShardServer } from "@felix/broker/replication";
import type { NewRecord, StagedAppend } from "@felix/storage";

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
