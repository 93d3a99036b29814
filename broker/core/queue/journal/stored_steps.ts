// Indexes the job steps stored in a journal (spec/jobs.md §5); their contents stay on disk. Each
// job has numbered slots. Slot 0 holds its progress, and each further slot holds one step and
// changes only when a restart or a rerun replaces all steps, or a promote ends a restart's delay.

import { PREFIX } from "./job_format.ts";
import { SEPARATOR } from "./journal_format.ts";
import { RestartDelays } from "./restart_delays.ts";
import { type LeadingKind, leadingKindOf, replacementIn, restartIn } from "./step_entries.ts";

/** The slot of a job's progress entry. */
export const PROGRESS_SLOT = 0;
/** The slot of a job's first step entry. */
export const FIRST_SLOT = 1;
/** Limits on the steps and progress of one job. Clients have the same limits in `JOB_LIMITS`. */
export const STEP_LIMITS = { stepEntries: 4000, stepBytes: 4 * 1024 * 1024, progressBytes: 65_536 };
/** The prefix of a child job's id, as in `@felix/wire`. */
export const CHILD_ID_PREFIX = "felix.child.";
const SHARED = { slots: 16, arrays: 256 };

/**
 * Builds the journal key prefix of a group's steps. It includes the group's epoch, which changes
 * when the group seeks or is deleted. Steps saved before that are then no longer found.
 */
export function stepOwner(group: string, epoch: number): string {
  return PREFIX.step + group + SEPARATOR + epoch;
}

/** Extracts the group name and epoch from a key prefix built by `stepOwner`. */
export function parseStepOwner(owner: string): { group: string; epoch: number } {
  const [group, epoch] = owner.slice(PREFIX.step.length).split(SEPARATOR);
  return { group: group!, epoch: Number(epoch) };
}

export function stepKey(owner: string, offset: number, slot: number): string {
  return [owner, offset, slot].join(SEPARATOR);
}

export class StoredSteps {
  /**
   * The byte sizes of each job's progress entry and steps, by group key prefix and then by offset.
   * A size of 0 means that the entry is absent.
   */
  readonly owners: Map<string, Map<number, readonly number[]>> = new Map();
  /** Number of jobs that have steps or progress. */
  jobCount = 0;
  /** Number of stored steps and progress entries. */
  slotCount = 0;
  /** By journal key, the first entries that the broker has to interpret. */
  readonly leading: Map<string, LeadingKind> = new Map();
  /** The Unix time at which each restart with a delay is due, by group key prefix and offset. */
  readonly delays: Map<string, RestartDelays> = new Map();
  readonly #recent = new Map<string, readonly number[]>();

  /** The sizes of a job's progress entry and steps; `undefined` if it has neither. */
  sizesOf(owner: string, offset: number): readonly number[] | undefined {
    return this.owners.get(owner)?.get(offset);
  }

  /** Applies a put, or a delete (`null`). @throws {SyntaxError} */
  apply(key: string, value: Uint8Array | null): void {
    const [group, ...digits] = key.slice(PREFIX.step.length).split(SEPARATOR);
    const [epoch, offset, slot] = digits.map(Number) as [number, number, number];
    if (![epoch, offset, slot].every(Number.isSafeInteger) || slot < 0 || slot > 0xffff) {
      throw new SyntaxError("not the key of a step");
    }
    const owner = stepOwner(group!, epoch);
    const jobs = this.owners.get(owner) ?? new Map<number, readonly number[]>();
    const before = jobs.get(offset) ?? [];
    const length = Math.max(before.length, slot + 1);
    const sizes = new Array<number>(length);
    for (let at = 0; at < length; at++) sizes[at] = before[at] ?? 0;
    sizes[slot] = value === null ? 0 : Math.max(1, value.length);
    this.slotCount += Math.sign(sizes[slot]) - Math.sign(before[slot] ?? 0);
    while (sizes.at(-1) === 0) sizes.pop();
    const kind = slot === FIRST_SLOT && value !== null ? leadingKindOf(value) : undefined;
    if (kind !== undefined) this.leading.set(key, kind);
    else if (slot === FIRST_SLOT) this.leading.delete(key);
    if (slot === FIRST_SLOT) this.#setDelay(owner, offset, kind && value!);
    this.jobCount -= jobs.size;
    if (sizes.length > 0) jobs.set(offset, this.#shared(sizes));
    else jobs.delete(offset);
    this.jobCount += jobs.size;
    if (jobs.size > 0) this.owners.set(owner, jobs);
    else this.owners.delete(owner);
  }

  #setDelay(owner: string, offset: number, leading: Uint8Array | undefined): void {
    const restart = restartIn(replacementIn(leading)?.[0] ?? leading);
    const delays = this.delays.get(owner);
    if (restart !== null && restart.untilMs > restart.atMs) {
      this.delays.set(owner, (delays ?? new RestartDelays()).set(offset, restart.untilMs));
    } else if (delays?.delete(offset) && delays.size === 0) this.delays.delete(owner);
  }

  /** Returns a shared array equal to `sizes`, to save memory: similar jobs have equal steps. */
  #shared(sizes: readonly number[]): readonly number[] {
    if (sizes.length > SHARED.slots) return sizes;
    if (this.#recent.size >= SHARED.arrays) this.#recent.clear();
    const key = sizes.join();
    if (!this.#recent.has(key)) this.#recent.set(key, sizes);
    return this.#recent.get(key)!;
  }
}
