// Copies dead and stuck jobs from the stream into the journal, so that retention can remove the
// finished jobs around them (spec/jobs.md §4). These copies are called "moved jobs". A backlog of
// consecutive unfinished jobs is never copied. A copy is deleted once no group with the `keep`
// setting needs it.

import { TrimmedError } from "@felix/storage";
import type { GroupShard } from "../shared/group_types.ts";
import { blockAt } from "../shared/record_pages.ts";
import { encodeMoved, PREFIX } from "../journal/job_format.ts";
import { allEnded } from "./key_locks.ts";

/** Maximum jobs and bytes that one `move` call copies. */
const STEP = { jobs: 16_384, bytes: 64 * 1024 * 1024 };
/** Bytes that are written per event-loop turn. */
const TURN_BYTES = 1024 * 1024;
/** Maximum number of job copies that one `sweep` call checks for deletion. */
const SWEEP_JOBS = 4096;
/** Unfinished jobs are copied to the journal only if that frees this many log records per job. */
const MIN_GAIN = 2;

/** Copies the jobs that block retention on one shard into its journal. */
export class JobMover {
  readonly #on: GroupShard;
  #pass: MapIterator<number> | null = null;

  constructor(on: GroupShard) {
    this.#on = on;
  }

  /**
   * Copies unfinished and dead jobs below offset `until` into the journal. Stops when the copies,
   * including earlier ones, reach `maxBytes`.
   * @throws {StorageError}
   */
  async move(until: number, maxBytes: number): Promise<void> {
    const { journal, pages } = this.#on;
    let leftBytes = maxBytes;
    for (const bytes of journal.jobs.moved.values()) leftBytes -= bytes;
    leftBytes = Math.min(leftBytes, STEP.bytes);
    let turn: [key: string, value: Uint8Array][] = [];
    let turnBytes = 0;
    const write = (): Promise<void> => {
      const writes = turn.map((entry) => journal.write(...entry));
      [turn, turnBytes] = [[], 0];
      return allEnded(writes);
    };
    try {
      for (const offset of this.#worthMoving(until)) {
        if (leftBytes <= 0) break;
        const page = await pages.at(offset);
        const payload = page.payloads[offset - page.first] ?? null;
        const origin = await pages.originOf(offset);
        const value = encodeMoved({ ...origin, payload, block: blockAt(page, offset) });
        turn.push([PREFIX.moved + offset, value]);
        leftBytes -= value.length;
        if ((turnBytes += value.length) >= TURN_BYTES) await write();
      }
    } catch (error) {
      // Ignore `TrimmedError`: the job finished and retention removed it in the meantime.
      if (!(error instanceof TrimmedError)) throw error;
    }
    await write();
  }

  /** Deletes some of the copies that are no longer needed. @throws {StorageError} */
  async sweep(): Promise<void> {
    const { journal } = this.#on;
    const offsets = (this.#pass ??= journal.jobs.moved.keys()).take(SWEEP_JOBS).toArray();
    if (offsets.length < SWEEP_JOBS) this.#pass = null;
    const doomed = offsets.filter((offset) => !journal.isNeeded(offset));
    await allEnded(doomed.map((offset) => journal.write(PREFIX.moved + offset, null)));
  }

  /**
   * Chooses the jobs to copy into the journal: as many of the oldest unfinished and dead jobs as
   * possible, provided that retention can then remove `MIN_GAIN` stream records per copied job.
   */
  #worthMoving(until: number): number[] {
    const { journal, shard: { base, tail } } = this.#on;
    const end = Math.min(until, tail);
    const offsets = journal.needed(base, end).members(0).take(STEP.jobs + 1).toArray();
    for (let count = Math.min(offsets.length, STEP.jobs); count > 0; count--) {
      if ((offsets[count] ?? end) - base >= MIN_GAIN * count) return offsets.slice(0, count);
    }
    return [];
  }
}
