// Reads the keys and priorities of jobs from the log into a group's in-memory queues (lanes). If
// any job has a priority, the scan looks as far as the end of the log, so that the most urgent job
// is delivered next.

import { TrimmedError } from "@felix/storage";
import { keyIn, priorityIn } from "../journal/job_stamp.ts";
import type { GroupTracker } from "./group_tracker.ts";
import type { GroupShard } from "../shared/group_types.ts";
import type { Lanes } from "./priority_lanes.ts";
import { RUNS } from "./ordered_runs.ts";
import type { LaneJob } from "./lookahead.ts";
import { blockAt, type RecordPage } from "../shared/record_pages.ts";

/**
 * Maximum disk reads per scan, so that a new leader can deliver before it has read the whole
 * backlog. It does not apply if any job has a priority.
 */
const MAX_READS = 256;
/**
 * Before a high-priority job is delivered, the log is searched for older jobs with its key. If at
 * least this many jobs need that search, deliveries wait for it; otherwise it runs in the
 * background.
 */
const BULK_CHECK = 1000;
/** The offsets that one scan adds to a group's only lane: enough for a claim and its run. */
const ONE_LANE_STEP = RUNS.span + 1;

/**
 * Reads more of the log below `tail` into the group's job queues. One call at a time.
 * @throws {StorageError}
 */
export async function scanLanes(
  on: GroupShard,
  tracker: GroupTracker,
  lanes: Lanes,
  tail: number,
): Promise<void> {
  const { shard, pages, journal } = on;
  lanes.hasPriorities = () => journal.jobs.hasPriorities && !lanes.isOrdered;
  if (lanes.isOneLane) return fillOneLane(on, tracker, lanes, tail);
  const place = (page: RecordPage, offset: number): void => {
    const state = tracker.stateOf(offset);
    if (state === "finished") return lanes.finished(offset);
    const block = blockAt(page, offset);
    const priority = lanes.isOrdered ? 0 : priorityIn(block);
    lanes.place(offset, keyIn(block), priority, state !== "ready");
  };
  try {
    for (const offset of [...lanes.unplaced].sort((one, other) => one - other)) {
      if (!pages.has(offset)) lanes.finished(offset);
      else place(await pages.at(offset), offset);
    }
    const maxReads = lanes.hasPriorities() ? Infinity : MAX_READS;
    for (let reads = 0; reads < maxReads && lanes.scanned < tail && !lanes.isFull;) {
      if (lanes.scanned < shard.base) lanes.ahead.trim(shard.base);
      const from = lanes.scanned = tracker.unfinishedFrom(Math.max(lanes.scanned, shard.base));
      if (from >= tail) break;
      let page = pages.at(from);
      if (page instanceof Promise) {
        page = await page;
        reads = reads + 1;
      }
      lanes.scanned = Math.min(page.first + page.payloads.length, tail);
      for (let offset = from; offset < lanes.scanned; offset++) place(page, offset);
    }
    if (lanes.hasPriorities()) await lookAhead(on, tracker, lanes, tail);
  } catch (error) {
    // Retention removed the records before they were read. The next scan starts after them.
    if (!(error instanceof TrimmedError)) throw error;
  }
}

/** Like `scanLanes`, for a group with one lane. That needs no keys, so nothing is read. */
function fillOneLane(
  { shard, pages }: GroupShard,
  tracker: GroupTracker,
  lanes: Lanes,
  tail: number,
): void {
  const place = (offset: number): void => {
    const state = pages.has(offset) ? tracker.stateOf(offset) : "finished";
    if (state === "finished") lanes.finished(offset);
    else lanes.place(offset, null, 0, state !== "ready");
  };
  for (const offset of [...lanes.unplaced].sort((one, other) => one - other)) place(offset);
  for (let left = ONE_LANE_STEP; left > 0 && !lanes.isFull; left--) {
    lanes.scanned = tracker.unfinishedFrom(Math.max(lanes.scanned, shard.base));
    if (lanes.scanned >= tail) return;
    place(lanes.scanned++);
  }
}

async function lookAhead(
  on: GroupShard,
  tracker: GroupTracker,
  lanes: Lanes,
  tail: number,
): Promise<void> {
  const { ahead } = lanes;
  for (let from = ahead.cursor; from < tail; from = ahead.cursor) {
    await readWaiting(on, tracker, lanes, from, tail, (to, jobs) => ahead.read(from, to, jobs));
  }
  if (ahead.unchecked === 0) return;
  const checking = lanes.checking ??= checkOrder(on, tracker, lanes).finally(() => {
    lanes.checking = null;
  });
  if (ahead.unchecked >= BULK_CHECK || !lanes.hasReady) await checking;
  // Ignore a failure of the background search for earlier jobs with the same key: the next scan
  // repeats it.
  else checking.catch(() => {});
}

async function checkOrder(on: GroupShard, tracker: GroupTracker, lanes: Lanes): Promise<void> {
  const check = lanes.ahead.check((offset) => tracker.stateOf(offset) === "ready");
  for (let from = lanes.scanned; from < check.end;) {
    if (!on.shard.active || tracker.lanes !== lanes) return;
    await readWaiting(on, tracker, lanes, from, check.end, (to, jobs) => {
      jobs.forEach(check.visit);
      from = to;
    });
  }
  check.finish();
}

/**
 * Reads one page of the log and calls `use` with its waiting jobs. The call is synchronous, so
 * their state cannot change in between.
 */
async function readWaiting(
  { shard, pages }: GroupShard,
  tracker: GroupTracker,
  lanes: Lanes,
  from: number,
  end: number,
  use: (to: number, jobs: readonly LaneJob[]) => void,
): Promise<void> {
  const first = tracker.unfinishedFrom(Math.max(from, shard.base));
  if (first >= end) return use(end, []);
  const page = await pages.at(first);
  const to = Math.min(page.first + page.payloads.length, end);
  const jobs: LaneJob[] = [];
  for (let offset = first; offset < to; offset++) {
    if (tracker.stateOf(offset) !== "ready") continue;
    const block = blockAt(page, offset);
    const priority = priorityIn(block);
    jobs.push({ offset, lane: lanes.idOf(keyIn(block), priority), priority });
  }
  use(to, jobs);
}
