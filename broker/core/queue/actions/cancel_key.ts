// Cancels the jobs of one key, a batch at a time (spec/jobs.md §4). There is no index of keys, so
// the shard is scanned. Rule: the stream is scanned by offset, whatever the states of its jobs, so
// that no job escapes by changing its state.

import type { Group } from "../group/group.ts";
import { hasKeyAt } from "../jobs/job_keys.ts";
import type { JobQueries, JobReference } from "../jobs/job_queries.ts";
import { allEnded } from "../jobs/key_locks.ts";
import type { ShardJobs } from "../jobs/shard_jobs.ts";
import { invalid } from "../shared/group_refused.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { cancelWithSteps, type MarkedSteps } from "./marked_steps.ts";

/** Maximum jobs in the stream that one call examines. */
const MAX_EXAMINED = 1024;
/** The cursor among timers: `t`, and the cursor of the list of delayed jobs. */
const IN_TIMERS = /^t(.*)$/;
/** The cursor in the stream: the next offset, and the end of the stream when its scan began. */
const IN_STREAM = /^s(\d{1,15})\.(\d{1,15})$/;

/** Which jobs to cancel. `after` is the `next` of the previous call. */
export interface KeySelection {
  readonly key: Uint8Array;
  readonly after?: string | undefined;
  readonly markers: readonly string[];
}

/** The result of one batch. `next` is absent once the shard has been scanned. */
export interface KeyCancelled {
  readonly count: number;
  readonly steps: MarkedSteps["steps"];
  readonly next?: string;
}

/** What a scan reads, and the action that cancels one job. */
export interface KeyScan {
  readonly on: GroupShard;
  readonly jobs: ShardJobs;
  readonly queries: JobQueries;
  readonly group: Group;
  cancel(job: JobReference): Promise<boolean>;
}

/** Cancels one batch of a key's unfinished and dead jobs. @throws {GroupRefused | StorageError} */
export async function cancelKey(scan: KeyScan, selection: KeySelection): Promise<KeyCancelled> {
  const { after = "t" } = selection;
  const inTimers = IN_TIMERS.exec(after);
  if (inTimers !== null) return await cancelTimers(scan, selection.key, inTimers[1] || undefined);
  const inStream = IN_STREAM.exec(after);
  if (inStream === null) throw invalid("`after` is not a valid cursor");
  return await cancelInStream(scan, selection, Number(inStream[1]), Number(inStream[2]));
}

/** Timers go first: a timer that fired after the end of the stream was fixed would escape. */
async function cancelTimers(
  { on, jobs, queries, group, cancel }: KeyScan,
  key: Uint8Array,
  after: string | undefined,
): Promise<KeyCancelled> {
  // A timer that is being fired or rewritten is in no list.
  await jobs.ledger.locks.released();
  const { items, next } = await queries.list(group, "delayed", after, false, 0, { key });
  const timers = items.filter(({ offset }) => offset === undefined);
  let count = 0;
  await allEnded(timers.map(async ({ id, request }) => {
    if (await cancel({ id: id!, request })) count++;
  }));
  if (next !== null) return { count, steps: [], next: `t${next}` };
  await jobs.ledger.locks.released();
  return { count, steps: [], next: `s0.${on.shard.tail}` };
}

async function cancelInStream(
  { on, jobs, group, cancel }: KeyScan,
  { key, markers }: KeySelection,
  from: number,
  end: number,
): Promise<KeyCancelled> {
  const examined = group.refreshJobs().unfinishedOrDead(from, MAX_EXAMINED)
    .filter((offset) => offset < end);
  const found: number[] = [];
  for (const offset of examined) if (await hasKeyAt(on, offset, key)) found.push(offset);
  const cancelled: number[] = [];
  const cancelFirst = async (count: number): Promise<number[]> => {
    await allEnded(
      found.slice(0, count).map(async (offset) => {
        if (await cancel(offset)) cancelled.push(offset);
      }),
    );
    return cancelled;
  };
  const owner = group.stepOwner;
  const { handled, steps } = await cancelWithSteps(jobs.steps, owner, found, markers, cancelFirst);
  const hasMore = examined.length === MAX_EXAMINED;
  const next = found[handled] ?? (hasMore ? examined.at(-1)! + 1 : undefined);
  return { count: cancelled.length, steps, ...next !== undefined && { next: `s${next}.${end}` } };
}
