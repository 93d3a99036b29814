// Merges and deletes the output of finished jobs (spec/jobs.md §14). Rule: output goes with its
// job's result. If the job memory makes it go earlier, its readers are first made to learn that.

import { encodeJson } from "../journal/job_format.ts";
import { OUTPUT_HORIZON_KEY, pageKey } from "../journal/stored_outputs.ts";
import { parseStepOwner } from "../journal/stored_steps.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { CHARGES } from "../shared/job_memory.ts";
import { EndTimes } from "./end_times.ts";
import type { JobOutputs } from "./job_outputs.ts";
import { allEnded } from "./key_locks.ts";

/** Limits of one sweep: jobs checked for having finished, jobs deleted, and bytes merged. */
const SWEEP = { checks: 256, deletes: 4096, mergedBytes: 16 * 1024 * 1024 };
/** How long a finished job's output stays at least, for the readers that are still behind. */
const MIN_TTL_MS = 10_000;

interface OutputJob {
  readonly owner: string;
  readonly offset: number;
}

export class OutputSweeper {
  readonly #on: GroupShard;
  readonly #outputs: JobOutputs;
  /** The jobs that have ended, by the key of their first page. */
  readonly #ended: EndTimes<string, OutputJob>;
  /** Those of `#ended` that may have several pages. */
  readonly #unmerged = new Set<string>();
  #pass: Iterator<OutputJob, undefined> | null = null;

  constructor(on: GroupShard, outputs: JobOutputs) {
    this.#on = on;
    this.#outputs = outputs;
    this.#ended = new EndTimes(on.environment, () => CHARGES.output);
  }

  /** Deletes the output of jobs past the end of the stream. Call it when the shard opens. */
  async recover(): Promise<void> {
    const { journal, log: { tail } } = this.#on;
    const lost: OutputJob[] = [];
    for (const job of this.#all()) {
      if (job.offset >= tail) lost.push(job);
      else this.#checkEnded(job);
    }
    await this.#delete(lost);
    if (lost.length > 0) await journal.fsyncedOnMajority();
  }

  /** Starts the time for which a completed or cancelled job keeps its output, if it has any. */
  ended(owner: string, offset: number): void {
    const { outputs } = this.#on.journal.jobs;
    if (outputs.jobCount > 0 && outputs.of(owner, offset)) this.#add({ owner, offset });
  }

  /** One call at a time. @throws {StorageError} */
  async sweep(): Promise<void> {
    if (this.#on.journal.jobs.outputs.jobCount === 0) {
      this.#unmerged.clear();
      return this.#ended.clear();
    }
    // A job can finish without a call to `ended`: by retention, a seek or a failed write.
    for (let checks = 0; checks < SWEEP.checks; checks++) {
      const job = (this.#pass ??= this.#all()).next().value;
      if (job === undefined) {
        this.#pass = null;
        break;
      }
      this.#checkEnded(job);
    }
    await this.#ended.date();
    await this.#expire();
    await this.#merge();
  }

  async #expire(): Promise<void> {
    const { journal, memory, environment: { nowMs, wallMs } } = this.#on;
    const ttlMsOf = (owner: string) => journal.jobs.resultTtlMs(parseStepOwner(owner).group);
    const minTtlMs = Math.min(...journal.jobs.outputs.owners.keys().map(ttlMsOf));
    const doomed: OutputJob[] = [];
    let horizonMs = journal.jobs.outputs.horizonMs;
    for (const [key, { item: job, endedMs }] of this.#ended.all) {
      const ageMs = nowMs() - endedMs;
      const isEvicted = ageMs >= MIN_TTL_MS && this.#ended.bytes > memory.indexBytes;
      if ((ageMs < minTtlMs && !isEvicted) || doomed.length === SWEEP.deletes) break;
      if (ageMs < ttlMsOf(job.owner) && !isEvicted) continue;
      // The pass finds a job again once it is no longer needed.
      this.#ended.delete(key);
      if (!this.#isOver(job) || this.#isHeld(job)) continue;
      doomed.push(job);
      // This also covers a result whose time to live is raised later.
      horizonMs = Math.max(horizonMs, Math.ceil(wallMs() - ageMs) + 1);
    }
    if (doomed.length === 0) return;
    await journal.write(OUTPUT_HORIZON_KEY, encodeJson({ ended_ms: horizonMs }));
    await this.#delete(doomed);
  }

  async #merge(): Promise<void> {
    const { outputs } = this.#on.journal.jobs;
    const merges: Promise<void>[] = [];
    let bytes = 0;
    for (const key of this.#unmerged) {
      if (bytes >= SWEEP.mergedBytes) break;
      const job = this.#ended.all.get(key)?.item;
      // A job's end may not be committed yet.
      if (job !== undefined && !this.#isOver(job)) continue;
      this.#unmerged.delete(key);
      if (job === undefined) continue;
      bytes += outputs.of(job.owner, job.offset)?.end.position ?? 0;
      merges.push(this.#outputs.merge(job.owner, job.offset));
    }
    // A merge only saves memory, so one that the disk has no space for is left out.
    await Promise.allSettled(merges);
  }

  #add(job: OutputJob, readEnd?: () => Promise<number>): void {
    const key = pageKey(job.owner, job.offset, 0);
    this.#ended.add(key, job, readEnd);
    const pages = this.#on.journal.jobs.outputs.of(job.owner, job.offset)?.starts.length ?? 0;
    if (pages > 1) this.#unmerged.add(key);
  }

  #checkEnded(job: OutputJob): void {
    if (!this.#isOver(job)) return;
    const { group } = parseStepOwner(job.owner);
    this.#add(job, () => this.#on.history.endedMsOf(group, job.offset));
  }

  /** Whether a job is finished and not dead, or a seek or a deletion has reset its group. */
  #isOver({ owner, offset }: OutputJob): boolean {
    const { group, epoch } = parseStepOwner(owner);
    const stored = this.#on.journal.groups.get(group);
    if (stored?.position?.epoch !== epoch) return true;
    return !stored.letters.has(offset) && stored.isFinished(offset);
  }

  #isHeld({ owner, offset }: OutputJob): boolean {
    const { journal } = this.#on;
    const { group, epoch } = parseStepOwner(owner);
    const isCurrent = journal.groups.get(group)?.position?.epoch === epoch;
    return isCurrent && journal.holdsOutcome(group, offset);
  }

  *#all(): Generator<OutputJob, undefined> {
    for (const [owner, jobs] of this.#on.journal.jobs.outputs.owners) {
      for (const offset of jobs.keys()) yield { owner, offset };
    }
  }

  #delete(jobs: readonly OutputJob[]): Promise<void> {
    return allEnded(jobs.map(({ owner, offset }) => this.#outputs.delete(owner, offset)));
  }
}
