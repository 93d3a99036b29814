// Stores the results of a running job's steps and its progress, and deletes them after the job has
// finished (spec/jobs.md §8). Only the job's latest claim may save a step. A read returns every
// step acknowledged before it. The steps of an unfinished or dead job are not deleted.

import type { Group } from "../group/group.ts";
import { resultTtlMsOf } from "../journal/job_format.ts";
import { parseStepOwner, PROGRESS_SLOT, STEP_LIMITS, stepKey } from "../journal/stored_steps.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import type { Delivery } from "../shared/claim.ts";
import type { GroupShard } from "../shared/group_types.ts";
import type { JobLedger } from "./job_ledger.ts";
import { allEnded } from "./key_locks.ts";

/** Bytes charged to the job memory budget per job with steps, and per step or progress entry. */
const CHARGE = { job: 800, slot: 50 };
/** Maximum finished jobs per shard whose steps stay readable. */
const MAX_FINISHED = 1000;
/** Maximum jobs checked for having finished per sweep, and whose steps are deleted per batch. */
const SWEEP = { checks: 64, deletes: 1024 };

/** The share of the free job memory up to which a job that has run a step may store it. */
const STARTED_SHARE = 0.9;
/** Limits on the values that are sent to one job, which leave its handler room for its steps. */
const VALUES = { count: 500, bytes: STEP_LIMITS.stepBytes / 2 };
/** The start of the entry of a value or a timeout. Clients read it as a step (spec/jobs.md §8). */
const RECEIVED = '{"kind":"received","name":"","of":';
/** The start of the entry in which a worker stores a wait's deadline. */
const WAIT = '{"kind":"wait",';
const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];

/** What has become of a value that was sent to a job. */
export type Sent = "stored" | "duplicate" | "late";

/** The saved steps and the latest progress report of one job. */
export interface StepEntries {
  readonly steps: readonly Uint8Array[];
  readonly progress?: Uint8Array | undefined;
}

interface StepJob {
  readonly owner: string;
  readonly offset: number;
}

export class JobSteps {
  readonly #on: GroupShard;
  readonly #ledger: JobLedger;
  /** Jobs that have ended, oldest first, with the monotonic time of their end. */
  readonly #ended = new Map<string, StepJob & { readonly endedMs: number }>();
  #pass: Iterator<StepJob, undefined> | null = null;
  #chargedBytes = 0;

  constructor(on: GroupShard, ledger: JobLedger) {
    this.#on = on;
    this.#ledger = ledger;
  }

  /** Whether no job has steps or progress. */
  get isEmpty(): boolean {
    return this.#on.journal.jobs.steps.jobCount === 0;
  }

  /**
   * Cleans up when the shard is opened. Deletes the steps of jobs past the end of a truncated
   * stream, and schedules the steps of finished jobs for deletion.
   */
  async recover(): Promise<void> {
    const { journal, log: { tail } } = this.#on;
    const lost: StepJob[] = [];
    for (const job of this.#all()) {
      if (job.offset >= tail) lost.push(job);
      else if (this.#isOver(job)) this.ended(job.owner, job.offset);
    }
    await this.#delete(lost);
    if (lost.length > 0) await journal.fsyncedOnMajority();
  }

  /**
   * Appends to a job's steps and replaces its progress. Resolves to the journal key prefix of the
   * group's steps.
   * @throws {GroupRefused}
   */
  save(group: Group, claim: Delivery, entries: StepEntries): Promise<string> {
    const { offset } = claim;
    return this.#ledger.locks.run([stepKey(group.checkClaim(claim), offset, 0)], async () => {
      const owner = group.checkClaim(claim);
      await this.#write(owner, offset, entries);
      return owner;
    });
  }

  /**
   * Gives a job's wait `name` its value and wakes the job, unless the wait has ended.
   * @throws {GroupRefused}
   */
  async send(group: Group, offset: number, name: string, value: Uint8Array): Promise<Sent> {
    const owner = await group.storedStepOwner();
    return await this.#ledger.locks.run([stepKey(owner, offset, 0)], async () => {
      const { outcome, others, untilMs } = await this.#received(owner, offset, name);
      if (outcome === "late") return outcome;
      if (outcome === undefined && group.refreshJobs().stateOf(offset) === "finished") {
        return await group.committed().then(() => "late");
      }
      const { wallMs, isClockTrusted } = this.#on.environment;
      if (outcome === undefined && untilMs <= wallMs() && isClockTrusted?.() !== false) {
        // No worker has had the job since its deadline. Store the timeout, so that it stands.
        await this.#write(owner, offset, this.#entryOf(name, null), "value_limit");
        return "late";
      }
      const bytes = others.reduce((sum, { length }) => sum + length, value.length);
      if (outcome === undefined && (others.length >= VALUES.count || bytes > VALUES.bytes)) {
        const message = `a job takes at most ${VALUES.count} values, and ${VALUES.bytes} bytes`;
        throw new GroupRefused("limit_exceeded", "fatal", message, "value_limit");
      }
      // Wake the job for a duplicate too: the first request may have failed before it did.
      await allEnded([
        outcome === undefined &&
        this.#write(owner, offset, this.#entryOf(name, value), "value_limit"),
        group.wake(offset, 1),
      ]);
      return outcome ?? "stored";
    });
  }

  /**
   * Ends a job's wait `name` with its timeout, unless it has ended. @throws {GroupRefused}
   */
  timeOut(group: Group, claim: Delivery, name: string): Promise<Sent> {
    const { offset } = claim;
    return this.#ledger.locks.run([stepKey(group.checkClaim(claim), offset, 0)], async () => {
      const owner = group.checkClaim(claim);
      const { outcome } = await this.#received(owner, offset, name);
      if (outcome === undefined) await this.#write(owner, offset, this.#entryOf(name, null));
      return outcome ?? "stored";
    });
  }

  /** Reads a job's committed progress. Also reads its steps if `withSteps` is set. */
  async read(owner: string, offset: number, withSteps: boolean): Promise<StepEntries> {
    const { cache, jobs } = this.#on.journal;
    const sizes = jobs.steps.sizesOf(owner, offset);
    if (sizes === undefined) return { steps: [] };
    const keys = sizes.slice(0, withSteps ? Infinity : 1).map((_, at) =>
      stepKey(owner, offset, at)
    );
    const values = await cache.valuesOf(keys);
    const [progress, ...steps] = keys.map((key) => values.get(key));
    return { progress, steps: steps.filter((step) => step !== undefined) };
  }

  /** The size of a job's steps and progress. */
  bytesOf(owner: string, offset: number): number {
    const sizes = this.#on.journal.jobs.steps.sizesOf(owner, offset) ?? [];
    return sizes.reduce((sum, size) => sum + size, 0);
  }

  /** A number that changes with each write of a job's progress; 0 if it has none. */
  progressVersion(owner: string, offset: number): number {
    const { cache, jobs } = this.#on.journal;
    if (!jobs.steps.sizesOf(owner, offset)?.[PROGRESS_SLOT]) return 0;
    return (cache.entryOf(stepKey(owner, offset, PROGRESS_SLOT))?.version ?? -1) + 1;
  }

  /** Queues the steps of a completed or cancelled job, if it has any, for deletion. */
  ended(owner: string, offset: number): void {
    const { journal: { jobs: { steps } }, environment } = this.#on;
    if (steps.jobCount === 0 || steps.sizesOf(owner, offset) === undefined) return;
    const key = stepKey(owner, offset, 0);
    if (!this.#ended.has(key)) {
      this.#ended.set(key, { owner, offset, endedMs: environment.nowMs() });
    }
  }

  /** Deletes the steps that are no longer needed. One call at a time. */
  async sweep(): Promise<void> {
    const { journal: { groups, jobs: { steps, settings } }, environment: { nowMs } } = this.#on;
    if (steps.jobCount === 0) return this.#ended.clear();
    // Look for finished jobs, a few per sweep. A job can finish without a call to `ended`, through
    // retention or after a failed write.
    for (let checks = 0; checks < SWEEP.checks; checks++) {
      const job = (this.#pass ??= this.#all()).next().value;
      if (job === undefined) this.#pass = null;
      if (job === undefined) break;
      if (this.#isOver(job)) this.ended(job.owner, job.offset);
    }
    const doomed: StepJob[] = [];
    for (const [owner, jobs] of steps.owners) {
      const { group, epoch } = parseStepOwner(owner);
      if (groups.get(group)?.position?.epoch === epoch) continue;
      for (const offset of jobs.keys()) doomed.push({ owner, offset });
    }
    for (const [key, job] of this.#ended) {
      const ttlMs = resultTtlMsOf(settings.get(parseStepOwner(job.owner).group));
      if (this.#ended.size <= MAX_FINISHED && job.endedMs + ttlMs > nowMs()) break;
      this.#ended.delete(key);
      doomed.push(job);
    }
    for (let at = 0; at < doomed.length; at += SWEEP.deletes) {
      await this.#delete(doomed.slice(at, at + SWEEP.deletes).filter((job) => this.#isOver(job)));
    }
  }

  /** Call it under the job's lock. `reason` is that of a refusal for a limit. */
  async #write(
    owner: string,
    offset: number,
    { steps, progress }: StepEntries,
    reason = "step_limit",
  ): Promise<void> {
    const { journal, log, watchers, changes } = this.#on;
    const sizes = journal.jobs.steps.sizesOf(owner, offset) ?? [];
    // Check the memory budget only until a job has an entry. Refusing later saves would keep the
    // job from finishing, and finishing is what frees its memory. A worker's load, which saves
    // nothing, is refused first, so that no step runs whose result would be.
    const share = steps.length > 0 && reason === "step_limit" ? STARTED_SHARE : undefined;
    if (sizes.length === 0) this.#ledger.admit(CHARGE.job, share);
    if (steps.length === 0 && progress === undefined) return;
    const first = Math.max(sizes.length, PROGRESS_SLOT + 1);
    const bytes = steps.reduce((sum, step) => sum + step.length, 0);
    const storedBytes = sizes.slice(PROGRESS_SLOT + 1).reduce((sum, size) => sum + size, 0);
    checkLimit(first - 1 + steps.length, STEP_LIMITS.stepEntries, "step entries", reason);
    checkLimit(storedBytes + bytes, STEP_LIMITS.stepBytes, "bytes of steps", reason);
    checkLimit(progress?.length ?? 0, STEP_LIMITS.progressBytes, "bytes of progress", reason);
    log.checkSpace(bytes);
    await allEnded([
      progress && journal.write(stepKey(owner, offset, PROGRESS_SLOT), progress),
      ...steps.map((step, at) => journal.write(stepKey(owner, offset, first + at), step)),
    ]).finally(() => this.#recharge());
    if (log.isSynced && steps.length > 0) await journal.durableAsPublish();
    if (progress !== undefined) {
      watchers.notify(offset);
      changes.add(parseStepOwner(owner).group, "progress", offset);
    }
  }

  /** What a further value for the wait `name` would be, its deadline, and all ended waits. */
  async #received(owner: string, offset: number, name: string) {
    const starts = (step: Uint8Array, text: string): boolean =>
      decoder.decode(step.subarray(0, encoder.encode(text).length)) === text;
    const { steps } = await this.read(owner, offset, true);
    const others = steps.filter((step) => starts(step, RECEIVED));
    const waits = steps.filter((step) => starts(step, WAIT));
    const untilMs = Math.min(...waits.map((step) => deadlineIn(step, name)));
    const head = `${RECEIVED}${JSON.stringify(name)},`;
    const own = others.find((step) => starts(step, head));
    const outcome: Sent | undefined = own &&
      (starts(own, `${head}"timedOut"`) ? "late" : "duplicate");
    // The request that wrote the entry may have failed before it was durable.
    if (own !== undefined && this.#on.log.isSynced) await this.#on.journal.durableAsPublish();
    return { outcome, others, untilMs };
  }

  /** The broker writes the first line, so that a sender cannot forge another entry. */
  #entryOf(name: string, value: Uint8Array | null): StepEntries {
    const timedOut = value === null ? '"timedOut":true,' : "";
    const atMs = Math.floor(this.#on.environment.wallMs());
    const line = encoder.encode(`${RECEIVED}${JSON.stringify(name)},${timedOut}"at":${atMs}}\n`);
    const entry = new Uint8Array(line.length + (value?.length ?? 0));
    entry.set(line);
    entry.set(value ?? [], line.length);
    return { steps: [entry] };
  }

  *#all(): Generator<StepJob, undefined> {
    for (const [owner, jobs] of this.#on.journal.jobs.steps.owners) {
      for (const offset of jobs.keys()) yield { owner, offset };
    }
  }

  /**
   * Whether a job's saved steps may be deleted: the journal shows the job as finished and not
   * dead-lettered, or a seek or a deletion has reset its group since the steps were saved.
   */
  #isOver({ owner, offset }: StepJob): boolean {
    const { group, epoch } = parseStepOwner(owner);
    const stored = this.#on.journal.groups.get(group);
    if (stored?.position?.epoch !== epoch) return true;
    return !stored.retries.has(offset) && !stored.letters.has(offset) && stored.isFinished(offset);
  }

  async #delete(jobs: readonly StepJob[]): Promise<void> {
    const { journal } = this.#on;
    const keys = jobs.flatMap(({ owner, offset }) =>
      (journal.jobs.steps.sizesOf(owner, offset) ?? []).flatMap((size, slot) =>
        size > 0 ? stepKey(owner, offset, slot) : []
      )
    );
    await allEnded(keys.map((key) => journal.write(key, null))).finally(() => this.#recharge());
  }

  #recharge(): void {
    const { jobCount, slotCount } = this.#on.journal.jobs.steps;
    const bytes = jobCount * CHARGE.job + slotCount * CHARGE.slot;
    this.#ledger.charge(bytes - this.#chargedBytes);
    this.#chargedBytes = bytes;
  }
}

/** The deadline in a wait's entry, which has no bytes after its line, if that wait is `name`. */
function deadlineIn(entry: Uint8Array, name: string): number {
  try {
    const { of, until } = JSON.parse(decoder.decode(entry));
    return of === name && typeof until === "number" ? until : Infinity;
  } catch {
    return Infinity;
  }
}

function checkLimit(value: number, max: number, what: string, reason: string): void {
  if (value <= max) return;
  const message = `a job has at most ${max} ${what}`;
  throw new GroupRefused("limit_exceeded", "fatal", message, reason);
}
