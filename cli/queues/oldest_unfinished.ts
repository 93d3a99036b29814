// Finds when a group's oldest unfinished record was appended, for `felix group show --age`.
// Rule: it reads one record of each shard that has a lag, so it runs only on request.

import { CursorError, FelixError } from "@felix/client";
import type { GroupDescription, GroupShard, StreamHandle } from "@felix/client";

/** Bounds memory, because a record can have megabytes. */
const PARALLEL_READS = 8;
/** A search for a filter's first match ends after half of this time. */
const READ_TIMEOUT_MS = 5000;

/** The append times of a group's oldest unfinished records. */
export interface OldestUnfinished {
  /** The time for each shard in which such a record was found. */
  readonly times: ReadonlyMap<number, Date>;
  /** Why shards may be missing; its code is `forbidden` without the permission `stream.read`. */
  readonly error: FelixError | null;
}

/** Reads the first record at or after the group's position that matches its filter, by shard. */
export async function oldestUnfinished(
  stream: Pick<StreamHandle, "read">,
  { shards, subjects }: GroupDescription,
): Promise<OldestUnfinished> {
  const times = new Map<number, Date>();
  let error: FelixError | null = null;
  const left = shards.filter(({ lag }) => lag > 0n);
  const readShards = async (): Promise<void> => {
    for (let state = left.shift(); state !== undefined; state = left.shift()) {
      try {
        const time = await firstTime(stream, state, subjects);
        if (time !== undefined) times.set(state.shard, time);
      } catch (cause) {
        if (!(cause instanceof FelixError)) throw cause;
        error ??= cause;
        // The remaining reads would probably be refused, or time out, as well.
        return;
      }
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_READS }, readShards));
  return { times, error };
}

async function firstTime(
  stream: Pick<StreamHandle, "read">,
  { shard, committed, tail }: GroupShard,
  subjects: readonly string[] | undefined,
): Promise<Date | undefined> {
  const options = { shard, subjects, end: tail, maxRecords: 1, timeoutMs: READ_TIMEOUT_MS };
  const page = await stream.read({ ...options, from: committed ?? "earliest" }).catch((error) => {
    const isTrimmed = error instanceof CursorError && error.code === "cursor_too_old";
    if (!isTrimmed) throw error;
    return stream.read({ ...options, from: "earliest" });
  });
  return page.records[0]?.time;
}
