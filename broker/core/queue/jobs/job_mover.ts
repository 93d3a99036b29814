// Copies dead and stuck jobs from the stream into the journal, so that retention can remove the
// finished jobs around them (spec/jobs.md §4). These copies are called "moved jobs". Jobs are
// copied only if that frees as many bytes again, so a backlog stays where it is. A copy is deleted
// once no group with the `keep` setting needs it.

import { TrimmedError } from "@felix/storage";
import type { GroupShard } from "../shared/group_types.ts";
import { CHARGES, SHARES } from "../shared/job_memory.ts";
import { blockAt } from "../shared/record_pages.ts";
import { encodeMoved, PREFIX } from "../journal/job_format.ts";
import type { OffsetSet } from "../journal/offset_set.ts";
import { allEnded } from "./key_locks.ts";
import { CAPS } from "../shared/job_caps.ts";

/** Maximum bytes that are written per event-loop turn. */
const TURN_BYTES = 1024 * 1024;
/** Maximum turns of one `sweep` call. */
const SWEEP_TURNS = 32;
/** Jobs are copied only if the log then shrinks by this many times their bytes. */
const MIN_GAIN = 2;

/** Copies the jobs that block retention on one shard into its journal. */
export class JobMover {
  readonly #on: GroupShard;
  /** The offset at which the next sweep continues. */
  #sweptTo = 0;

  constructor(on: GroupShard) {
    this.#on = on;
  }

  /**
   * Copies unfinished and dead jobs below offset `until` into the journal. Stops when the copies,
   * including earlier ones, reach `maxBytes`.
   * @throws {StorageError}
   */
  async move(until: number, maxBytes: number): Promise<void> {
    const { journal, pages, shard, log } = this.#on;
    let turn: [key: string, value: Uint8Array][] = [];
    let turnBytes = 0;
    let isFirstTurn = true;
    const write = (): Promise<void> => {
      // The disk's reserve is for a few jobs in front of much data, and not for a long copy.
      if (!isFirstTurn) log.checkSpace(turnBytes);
      const writes = turn.map((entry) => journal.write(...entry));
      turn = [];
      turnBytes = 0;
      isFirstTurn = false;
      return allEnded(writes);
    };
    try {
      for (const offset of this.#worthMoving(until).members(0)) {
        // A shard's handover waits for its logs to stop growing.
        if (shard.log!.moveHoldMs !== null) return;
        if (journal.jobs.movedBytes + turnBytes >= maxBytes) break;
        const page = await pages.at(offset);
        const payload = page.payloads[offset - page.first] ?? null;
        const { publisher, timestampMicros } = await pages.originOf(offset);
        const block = blockAt(page, offset);
        const value = encodeMoved({ publisher, timestampMicros, payload, block });
        turn.push([PREFIX.moved + offset, value]);
        if ((turnBytes += value.length) >= TURN_BYTES || turn.length === CAPS.movedJobs) {
          await write();
        }
      }
    } catch (error) {
      // Ignore `TrimmedError`: the job finished and retention removed it in the meantime.
      if (!(error instanceof TrimmedError)) throw error;
    }
    if (turn.length > 0) await write();
  }

  /** Deletes copies that are no longer needed, for as long as it finds some. */
  async sweep(): Promise<void> {
    const { journal } = this.#on;
    for (let turn = 0; turn < SWEEP_TURNS; turn++) {
      const offsets = journal.jobs.moved.keys(this.#sweptTo).take(CAPS.movedJobs).toArray();
      this.#sweptTo = offsets.length < CAPS.movedJobs ? 0 : offsets.at(-1)! + 1;
      const doomed = offsets.filter((offset) => !journal.isNeeded(offset));
      if (doomed.length === 0) return;
      await allEnded(doomed.map((offset) => journal.write(PREFIX.moved + offset, null)));
    }
  }

  /**
   * Chooses the jobs to copy: as many of the oldest unfinished and dead jobs as fit the job memory,
   * provided that retention can then remove `MIN_GAIN` times their bytes.
   */
  #worthMoving(until: number): OffsetSet {
    const { journal, log, memory, shard: { base, tail } } = this.#on;
    const end = Math.min(until, tail);
    const needed = journal.needed(base, end);
    const runs = needed.runs();
    const allBytes = log.bytesFrom(base);
    let count = 0;
    let bytes = 0;
    let chosenBelow = 0;
    for (const [at, [from, to]] of runs.entries()) {
      count += to - from;
      if (count > CAPS.movedJobs && !memory.fits(count * CHARGES.movedJob, SHARES.children)) break;
      bytes += log.bytesFrom(from) - log.bytesFrom(to);
      const freedBytes = allBytes - log.bytesFrom(runs[at + 1]?.[0] ?? end);
      if (freedBytes >= MIN_GAIN * bytes) chosenBelow = to;
    }
    needed.delete(chosenBelow, Infinity);
    return needed;
  }
}
