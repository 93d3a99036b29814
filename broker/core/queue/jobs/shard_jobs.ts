// Everything that writes jobs on one shard (spec/jobs.md): adds, schedules, settings, and their
// background maintenance. Rule: a shard that never had a job stores nothing and runs no timer for
// them.

import { GroupRefused, invalid } from "../shared/group_refused.ts";
import type { GroupShard, WorkerClaim } from "../shared/group_types.ts";
import { NotReadyError } from "../../committer.ts";
import { type AddedJob, addJobs, type AddRequest } from "./add_jobs.ts";
import { EntrySweeper } from "./entry_sweeper.ts";
import { HistorySweeper } from "./history_sweeper.ts";
import { JobClock } from "./job_clock.ts";
import { bodyBytes, decodeTimer, encodeJson, NEVER_MS, PREFIX } from "../journal/job_format.ts";
import type { JobBody, QueueSettings, Schedule, TickRule, Timer } from "../journal/job_format.ts";
import { chargeOf, JobLedger } from "./job_ledger.ts";
import { JobMover } from "./job_mover.ts";
import { allEnded } from "./key_locks.ts";
import type { TimerSlot } from "../journal/timer_heap.ts";
import type { Group } from "../group/group.ts";
import { JobSteps, type StepEntries } from "./job_steps.ts";
import { nextTickOf } from "./next_tick.ts";
import { CHILD_ID_PREFIX } from "../journal/stored_steps.ts";

/** Interval between checkpoints. It bounds how much of the stream a new leader must replay. */
const UPKEEP_MS = 1000;
/** Maximum checkpoints skipped during a burst of timers, since they would double its cost. */
const MAX_SKIPPED_UPKEEPS = 3;
/** Limit on the bytes of uncommitted requests, and the overhead charged per job. */
const MAX_PENDING_BYTES = 64 * 1024 * 1024;
const JOB_BYTES = 512;
const MAX_SCHEDULES = 10_000;
const MAX_CONFIGURED_GROUPS = 256;
/** Limits of one `cancelTimers` call: timers cancelled and bytes read. */
const CANCELLED = { timers: 1024, bytes: 4 * 1024 * 1024 };

/** The jobs of one shard; made by `ShardGroups`. */
export class ShardJobs {
  readonly ledger: JobLedger;
  readonly steps: JobSteps;
  readonly #on: GroupShard;
  readonly #clock: JobClock;
  readonly #sweeper: EntrySweeper;
  readonly #history: HistorySweeper;
  readonly #mover: JobMover;
  #moving: Promise<void> | null = null;
  readonly #onUpkeep: () => Promise<void>;
  #pendingBytes = 0;
  #isStarted = false;
  #cancelUpkeep: (() => void) | null = null;
  #skippedUpkeeps = 0;
  #lastFailure = "";

  /** `onUpkeep` is called about once a second, once the shard has jobs. */
  constructor(on: GroupShard, onUpkeep: () => Promise<void>) {
    this.#on = on;
    this.#onUpkeep = onUpkeep;
    this.ledger = new JobLedger(on);
    this.steps = new JobSteps(on, this.ledger);
    this.#clock = new JobClock(on, this.ledger, (error) => this.#failed(error));
    this.#sweeper = new EntrySweeper(on, this.ledger);
    this.#history = new HistorySweeper(on, () => this.ledger.writeCheckpoint());
    this.#mover = new JobMover(on);
  }

  /** Whether `enable` has nothing to do: jobs are started and the journal needs no upgrade. */
  get isEnabled(): boolean {
    const { journal } = this.#on;
    return this.#isStarted && (journal.jobs.recordedFrom !== Infinity || !journal.mayRecord);
  }

  /** Whether the journal has version 4, or `enable` would upgrade it to that. */
  get mayRecord(): boolean {
    return this.#on.journal.mayRecord;
  }

  /** Removes job state for offsets past the end of the stream, then recovers the ledger. */
  async recover(): Promise<void> {
    const { journal, log: { tail } } = this.#on;
    const { moved, idBlocks } = journal.jobs;
    const lost = [...moved.keys()].filter((offset) => offset >= tail);
    const blocks = idBlocks.size;
    await allEnded(lost.map((offset) => journal.write(PREFIX.moved + offset, null)));
    await this.ledger.archive.remove(({ end }) => end > tail);
    await this.ledger.recover();
    await this.steps.recover();
    const wasAhead = await this.#history.clamp(tail);
    if (wasAhead || lost.length > 0 || idBlocks.size < blocks) await journal.secure();
  }

  /** How long ago the earliest timer or tick that has not fired was due. */
  get lateMs(): number {
    return this.#isStarted ? Math.max(0, this.#on.environment.wallMs() - this.#clock.nextMs) : 0;
  }

  /** Starts timers and upkeep if the shard has jobs. Call after `recover`. */
  start(): void {
    if (this.#isStarted || this.#on.journal.jobs.checkpoint === null) return;
    this.#isStarted = true;
    this.#clock.reschedule();
    this.#planUpkeep();
  }

  /**
   * Prepares the journal for jobs. Unless some group has the `keep` setting, sets it for `group`,
   * so that retention spares its unfinished jobs.
   */
  async enable(group: string | null = null): Promise<void> {
    const { journal } = this.#on;
    if (!this.isEnabled) {
      await journal.enableJobs();
      await this.ledger.writeCheckpoint();
      // Make the checkpoint durable first: without one, recovery would not replay job records.
      await journal.secure();
      this.start();
    }
    if (group === null) return;
    for (const { keep } of journal.jobs.settings.values()) if (keep !== undefined) return;
    await this.configure(group, { keep: true });
  }

  /** Adds jobs. @throws {GroupRefused | StorageError | CommitUnknownError | NotReadyError} */
  add(request: AddRequest, group: string | null): Promise<AddedJob[]> {
    const bytes = request.jobs.reduce((sum, job) => sum + JOB_BYTES + bodyBytes(job), 0);
    return this.#bounded(bytes, async () => {
      await this.enable(group);
      try {
        return await addJobs(this.#on, this.ledger, request);
      } finally {
        if (request.jobs.some(({ dueMs }) => dueMs !== null)) this.#clock.wake();
      }
    });
  }

  /** Cancels the delayed job with this id, if there is one and `request` added it. */
  async cancelTimer(id: string, request?: number): Promise<void> {
    await this.#changeTimer(id, request, (key, timer) => this.#cancelled(key, timer));
  }

  /** Cancels some delayed jobs; resolves to their number. */
  async cancelTimers(): Promise<number> {
    const { ledger } = this;
    const { cache, jobs: { timers } } = this.#on.journal;
    const taken = new Map<string, TimerSlot>();
    for (let bytes = 0; timers.size > 0 && taken.size < CANCELLED.timers;) {
      const timer = timers.pop();
      const entry = ledger.entryOf(timer);
      if (entry !== undefined) taken.set(entry.key, timer);
      if ((bytes += entry?.bytes ?? 0) >= CANCELLED.bytes) break;
    }
    try {
      return await this.#change([...taken.keys()], JOB_BYTES, async () => {
        const values = await cache.valuesOf(
          [...taken.keys()].filter((key) => ledger.hasTimer(key)),
        );
        await allEnded([...values].map(([key, value]) => this.#cancelled(key, decodeTimer(value))));
        return values.size;
      });
    } catch (error) {
      for (const timer of taken.values()) timers.push(timer);
      this.#clock.wake();
      throw error;
    }
  }

  /** Makes the delayed job with this id due now; resolves to whether there was one. */
  promoteTimer(id: string, request?: number): Promise<boolean> {
    return this.#changeTimer(id, request, async (key, timer) => {
      const dueMs = Math.min(timer.dueMs, Math.floor(this.#on.environment.wallMs()));
      await this.ledger.putTimer(key, { ...timer, dueMs }, true);
      this.#clock.wake();
    });
  }

  /** Frees job ids for reuse. An id is freed only if it still names the job at its given offset. */
  releaseIds(ids: ReadonlyMap<string, number>): Promise<void> {
    // Child ids stay taken, because the parent must still be able to read the cancellation.
    return this.#takeUntil(0, new Map([...ids].filter(([id]) => !id.startsWith(CHILD_ID_PREFIX))));
  }

  /** Retains the ids and outcomes of child jobs for `holdMs` from now, for their parent to read. */
  holdChildren(ids: readonly string[], holdMs: number): Promise<void> {
    const children = ids.filter((id) => id.startsWith(CHILD_ID_PREFIX));
    const untilMs = Math.floor(this.#on.environment.wallMs()) + holdMs;
    return this.#takeUntil(untilMs, new Map(children.map((id) => [id, null])));
  }

  /** Stores steps and progress; see `JobSteps.save`. */
  saveSteps(group: Group, claim: WorkerClaim, entries: StepEntries): Promise<string> {
    const bytes = entries.steps.reduce((sum, step) => sum + step.length, JOB_BYTES);
    return this.#bounded(bytes, () => this.steps.save(group, claim, entries));
  }

  /** Sets when ids become free. An id with a non-null offset changes only if it names that job. */
  async #takeUntil(takenUntilMs: number, ids: ReadonlyMap<string, number | null>): Promise<void> {
    if (ids.size === 0) return;
    const { journal: { jobs: { entries } }, secureStream } = this.#on;
    // Make the stream durable first: an id entry must not name a record that could still be lost.
    await secureStream();
    await this.#change(
      [...ids.keys()].map((id) => PREFIX.id + id),
      JOB_BYTES,
      () =>
        allEnded([...ids].map(([id, offset]) => {
          const entry = entries.get(PREFIX.id + id);
          if (entry?.type !== "placed" || entry.offset !== (offset ?? entry.offset)) return;
          return this.ledger.put(PREFIX.id + id, { ...entry, takenUntilMs });
        })),
    );
  }

  /** Creates or updates a schedule; resolves to whether it existed. @throws {GroupRefused} */
  putSchedule(name: string, rule: TickRule, body: JobBody, group: string | null): Promise<boolean> {
    const { journal: { jobs: { schedules } }, environment: { jobs, wallMs } } = this.#on;
    const key = PREFIX.schedule + name;
    return this.#change([key], JOB_BYTES + bodyBytes(body), async () => {
      const before = schedules.get(key);
      const lastMs = before?.lastMs ?? 0;
      // Applications put schedules at every start, so an unchanged rule keeps its pending tick.
      const isSame = JSON.stringify(before?.rule) === JSON.stringify(rule);
      const afterMs = Math.max(wallMs(), lastMs);
      const nextMs = isSame ? before!.nextMs : nextTickOf(jobs, rule, afterMs, 0);
      if (nextMs === NEVER_MS && jobs.nextTick(rule, afterMs) === NEVER_MS) {
        throw invalid(`the pattern "${rule.cron}" never matches`);
      }
      // A changed rule resets the job count, but remembers the last job for `skip_overlap`.
      const isCounted = rule.count !== undefined || rule.skip_overlap === true;
      const fired = isCounted && before?.fired &&
        { fired: isSame ? before.fired : { ...before.fired, count: 0 } };
      if (before === undefined) checkCount(schedules.size, MAX_SCHEDULES, "schedules");
      const own = { ...body, payload: body.payload.slice(), block: body.block.slice() };
      const schedule: Schedule = { type: "schedule", rule, lastMs, nextMs, body: own, ...fired };
      const growth = chargeOf(schedule) - (before === undefined ? 0 : chargeOf(before));
      this.ledger.admit(Math.max(growth, 0));
      await this.enable(group);
      await this.ledger.put(key, schedule);
      this.#clock.reschedule();
      return before !== undefined;
    });
  }

  /** Deletes a schedule; resolves to whether it existed. */
  deleteSchedule(name: string): Promise<boolean> {
    const key = PREFIX.schedule + name;
    return this.#change([key], JOB_BYTES, async () => {
      if (!this.#on.journal.jobs.schedules.has(key)) return false;
      await this.ledger.put(key, null);
      this.#clock.reschedule();
      return true;
    });
  }

  /**
   * Merges `change` into a group's settings; 0 restores a default. With `areDefaults`, existing
   * settings win. @throws {GroupRefused}
   */
  configure(group: string, change: QueueSettings, areDefaults = false): Promise<void> {
    const { journal, journal: { jobs: { settings: all } } } = this.#on;
    return this.#change([PREFIX.settings], JOB_BYTES, async () => {
      if (!all.has(group)) checkCount(all.size, MAX_CONFIGURED_GROUPS, "groups with settings");
      // `retention_ms` implies `keep`; otherwise retention would remove unfinished jobs.
      const implied = change.retention_ms ? { keep: true } : {};
      const merged = Object.entries(
        areDefaults
          ? { ...implied, ...change, ...all.get(group) }
          : { ...all.get(group), ...implied, ...change },
      );
      const settings: QueueSettings = Object.fromEntries(merged.filter(([, value]) => value !== 0));
      if ((settings.rate_max === undefined) !== (settings.rate_per_ms === undefined)) {
        throw invalid("a rate needs both rate_max and rate_per_ms");
      }
      if ((settings.key_rate_max === undefined) !== (settings.key_rate_per_ms === undefined)) {
        throw invalid("a rate per key needs both key_rate_max and key_rate_per_ms");
      }
      await this.enable();
      await journal.write(PREFIX.settings + group, encodeJson(settings));
      await this.protect();
    });
  }

  /** Deletes a group's settings, so that retention no longer waits for it. */
  async forget(group: string): Promise<boolean> {
    const { journal, journal: { jobs: { settings, rates } } } = this.#on;
    if (!settings.has(group)) return false;
    await this.#change([PREFIX.settings], JOB_BYTES, async () => {
      await journal.write(PREFIX.settings + group, null);
      if (rates.has(group)) await journal.write(PREFIX.rate + group, null);
    });
    return true;
  }

  /** Journals the lowest offset that retention must spare, because it may have decreased. */
  async protect(): Promise<void> {
    if (this.#isStarted) await this.ledger.writeCheckpoint();
  }

  /**
   * Copies the few jobs that block retention below `until` into the journal, up to `maxBytes` in
   * total.
   * @throws {StorageError}
   */
  makeRoom(until: number, maxBytes: number): Promise<void> {
    const { journal, shard } = this.#on;
    const mayMove = this.#isStarted && journal.hasRecords && shard.log!.moveHoldMs === null;
    if (!mayMove || journal.jobs.checkpoint!.floor >= until) return Promise.resolve();
    return this.#moving ??= (async () => {
      await this.#mover.move(until, maxBytes);
      await this.ledger.writeCheckpoint();
    })().finally(() => this.#moving = null);
  }

  /** Stops timers and upkeep. */
  close(): void {
    this.ledger.close();
    this.#clock.wake();
    this.#cancelUpkeep?.();
  }

  #changeTimer(
    id: string,
    request: number | undefined,
    write: (key: string, timer: Timer) => Promise<void>,
  ): Promise<boolean> {
    const key = PREFIX.id + id;
    return this.#change([key], JOB_BYTES, async () => {
      if (!this.ledger.hasTimer(key)) return false;
      const timer = decodeTimer((await this.#on.journal.cache.valuesOf([key])).get(key)!);
      if (timer.request !== (request ?? timer.request)) return false;
      await write(key, timer);
      return true;
    });
  }

  #cancelled(key: string, { request }: Timer): Promise<void> {
    const offset = this.#on.log.tail;
    this.#on.changes.add(null, "cancelled", key.slice(PREFIX.id.length));
    return this.ledger.put(key, { type: "cancelled", offset, request, takenUntilMs: 0 });
  }

  /** Runs a journal write under the locks of `keys`, and makes it as durable as a publish. */
  #change<Result>(
    keys: readonly string[],
    bytes: number,
    write: () => Promise<Result>,
  ): Promise<Result> {
    return this.#bounded(bytes, () =>
      this.ledger.locks.run(keys, async () => {
        // After an append with an unknown outcome, only the next leader knows whether a job has
        // fired.
        if (this.ledger.appender.failure !== null) throw this.ledger.appender.failure;
        const result = await write();
        if (this.#on.log.isSynced) await this.#on.journal.syncLikeStream();
        return result;
      }));
  }

  async #bounded<Result>(bytes: number, work: () => Promise<Result>): Promise<Result> {
    if (this.#on.shard.log!.isStalled) throw new NotReadyError();
    if (this.#pendingBytes > MAX_PENDING_BYTES) {
      throw new GroupRefused("overloaded", "retry", "too many jobs are waiting to be committed");
    }
    this.#pendingBytes += bytes;
    try {
      return await work();
    } finally {
      this.#pendingBytes -= bytes;
    }
  }

  #planUpkeep(): void {
    if (this.ledger.appender.failure !== null) return;
    this.#cancelUpkeep = this.#on.environment.after(UPKEEP_MS, () => {
      void this.#upkeep().catch((error) => this.#failed(error)).then(() => this.#planUpkeep());
    });
  }

  async #upkeep(): Promise<void> {
    // Write nothing during a shard move, because the handover waits for the logs to stop growing.
    if (this.#on.shard.log!.moveHoldMs !== null) return;
    if (this.#clock.takeBurst() && this.#skippedUpkeeps++ < MAX_SKIPPED_UPKEEPS) return;
    this.#skippedUpkeeps = 0;
    await this.ledger.checkpoint();
    // This broker may have become a follower meanwhile.
    if (this.ledger.appender.failure !== null) return;
    await this.#sweeper.step();
    await this.#history.step();
    await this.steps.sweep();
    await this.#mover.sweep();
    if (this.ledger.appender.failure === null) await this.#onUpkeep();
  }

  #failed(error: unknown): void {
    const { shard, log, environment } = this.#on;
    if (!shard.active || String(error) === this.#lastFailure) return;
    this.#lastFailure = String(error);
    environment.warn(`${log.label}: delayed jobs and schedules may be late: ${error}`);
  }
}

function checkCount(count: number, max: number, what: string): void {
  if (count < max) return;
  throw new GroupRefused("limit_exceeded", "fatal", `a shard has at most ${max} ${what}`);
}
