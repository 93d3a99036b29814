// Loads and stores the steps and progress of one running job (spec/jobs.md §8). Only one request is
// in flight, and entries saved meanwhile share the next. Requests are retried through outages for
// as long as this worker holds the job.

import { JOB_LIMITS } from "@felix/wire";
import type { JobParkMessage, JobSavedMessage, JobSaveMessage } from "@felix/wire";
import { FelixError } from "../errors/felix_error.ts";
import { NotFoundError, StaleClaimError } from "../errors/classes.ts";
import type { FelixClaim } from "../groups/claim.ts";
import type { HeldClaim } from "../groups/claim_types.ts";
import { groupFields } from "../groups/group_scope.ts";
import { logField } from "../groups/settle_request.ts";
import type { WorkerJob } from "../groups/worker/worker_job.ts";
import { isPassing } from "../groups/worker/worker_plan.ts";
import { Park } from "../groups/worker/worker_verdict.ts";
import { backgroundTimeout, monotonicMs } from "../runtime/runtime.ts";
import type { QueueLink } from "./queue_link.ts";
import { tooOld } from "./queue_settings.ts";
import { decodeProgress, decodeSteps, encodeProgress, encodeStep } from "./step_format.ts";
import type { ProgressEntry, StepEntry } from "./step_format.ts";

const OPERATION = "job.step";
/** The pause before a failed request is repeated. */
const RETRY_MS = 250;
/**
 * Initial size limit for loading steps. A broker reserves that much memory per load, so small
 * limits let it serve more loads at once.
 */
export const USUAL_BYTES = 8192;

type SaveBody = Pick<JobSaveMessage, "steps" | "progress" | "load_bytes">;

/** The error for steps or children beyond a limit; the job becomes dead at once. */
export function stepLimit(message: string): FelixError {
  const detail = { reason: "step_limit" };
  return new FelixError("limit_exceeded", { message, operation: OPERATION, detail });
}

/** The stored steps and progress of one job, loaded under its current claim. */
export class StepStore {
  readonly #link: QueueLink;
  readonly #job: WorkerJob;
  readonly #entries = new Map<string, StepEntry[]>();
  #progress: ProgressEntry | null = null;
  #isProgressDirty = false;
  /** The claim that the entries were loaded under. */
  #loadedBy: HeldClaim | null = null;
  /** The broker's Unix time minus the monotonic clock. */
  #clockOffsetMs = 0;
  #unsent: Uint8Array[] = [];
  /**
   * The save request that is queued and has not started yet. `#last` resolves when the latest
   * request ends.
   */
  #next: Promise<void> | null = null;
  #last: Promise<unknown> = Promise.resolve();
  #stopReason: unknown;

  constructor(link: QueueLink, job: WorkerJob) {
    this.#link = link;
    this.#job = job;
  }

  /** The broker's Unix time. Needs `load`. */
  get nowMs(): number {
    return Math.floor(monotonicMs() + this.#clockOffsetMs);
  }

  /** Resolves when nothing is being saved; never rejects. */
  get idle(): Promise<unknown> {
    return this.#last;
  }

  /** Why this run may no longer load or save steps; `undefined` while it may. */
  get interruption(): unknown {
    return this.#stopReason ?? this.#job.interruption;
  }

  /** Makes `load` and `save` throw `reason` from now on. */
  stop(reason: unknown): void {
    this.#stopReason ??= reason;
  }

  /** The stored entries of one step, oldest first. Needs `load`. */
  entriesOf(name: string): readonly StepEntry[] {
    return this.#entries.get(name) ?? [];
  }

  /** Renews the job's claim if it has expired, and loads its stored steps. @throws {FelixError} */
  async load(): Promise<void> {
    // Check the claim after loading too: it expires if this process stalls during the load.
    for (;; await this.#flush()) {
      this.#check();
      await this.retrying(() => this.#job.renewIfLapsed());
      // Reload if the job's claim has changed: another worker may have stored steps in between.
      if (this.#loadedBy === this.#job.claim) return;
    }
  }

  /** Stores an entry. @throws {FelixError} */
  async save(fields: Omit<StepEntry, "at">): Promise<void> {
    this.#check();
    const entry = { ...fields, at: this.nowMs };
    const bytes = encodeStep(entry);
    if (
      this.#unsent.reduce((sum, { length }) => sum + length, bytes.length) > JOB_LIMITS.stepBytes
    ) {
      throw stepLimit(`a job has at most ${JOB_LIMITS.stepBytes} bytes of steps`);
    }
    this.#unsent.push(bytes);
    await this.#flush();
    this.#add(entry);
  }

  /** Changes and stores the progress entry. @throws {FelixError} */
  async report(change: (entry: ProgressEntry) => void): Promise<void> {
    if (this.#progress === null) await this.#flush();
    change(this.#progress!);
    this.#isProgressDirty = true;
    await this.#flush();
  }

  /** Builds the settlement that releases the job until `untilMs` without using an attempt. */
  park(untilMs: number, how: Pick<JobParkMessage, "wakes" | "whole_key">): Park {
    return new Park((claim) => {
      const delay_ms = BigInt(Math.max(0, Math.ceil(untilMs - this.nowMs)));
      return this.#link.jobs.groups.settles.settle({
        ...this.#request(claim),
        answer: "cache_ok",
        message: (id) => ({ type: "deno.job_park", ...this.#fields(claim, id), delay_ms, ...how }),
      });
    });
  }

  /** Retries `work` after transient failures, for as long as the handler is running. */
  async retrying<Result>(work: () => Promise<Result>): Promise<Result> {
    for (const job = this.#job;;) {
      const { claim } = job;
      try {
        return await work();
      } catch (error) {
        if (error instanceof StaleClaimError && claim !== job.claim) continue;
        if (error instanceof StaleClaimError) {
          job.abort(error);
          this.stop(error);
        }
        const isOver = job.state !== "running" || this.interruption !== undefined;
        const isFinal = !(error instanceof FelixError) || error instanceof NotFoundError;
        if (isOver || isFinal || !isPassing(error)) throw error;
      }
      await new Promise<void>((resolve) => backgroundTimeout(resolve, RETRY_MS));
    }
  }

  #check(): void {
    if (this.interruption !== undefined) throw this.interruption;
  }

  #flush(): Promise<void> {
    if (this.#next !== null) return this.#next;
    const next = this.#next = this.#last.then(() => {
      const steps = this.#unsent;
      const progress = this.#isProgressDirty && { progress: encodeProgress(this.#progress!) };
      [this.#next, this.#unsent, this.#isProgressDirty] = [null, [], false];
      return this.retrying(() => this.#send({ steps, ...progress }));
    });
    this.#last = next.catch(() => {});
    return next;
  }

  async #send(body: SaveBody): Promise<void> {
    const { claim } = this.#job;
    if (claim.token === undefined) throw tooOld("a job with steps or progress", OPERATION);
    const loads = this.#loadedBy !== claim;
    if (!loads && body.steps.length === 0 && body.progress === undefined) return;
    let saved = await this.#ask(claim, { ...body, ...loads && { load_bytes: USUAL_BYTES } });
    if (!loads) return;
    if (!saved.steps) saved = await this.#ask(claim, { steps: [], load_bytes: 2 ** 32 - 1 });
    this.#entries.clear();
    for (const entry of decodeSteps(saved.steps)) this.#add(entry);
    this.#progress ??= decodeProgress(saved.progress);
    this.#loadedBy = claim;
  }

  async #ask(claim: HeldClaim, body: SaveBody): Promise<JobSavedMessage> {
    const saved = await this.#link.jobs.groups.settles.settle({
      ...this.#request(claim),
      answer: "deno.job_saved",
      message: (id) => ({ type: "deno.job_save", ...this.#fields(claim, id), ...body }),
    }) as JobSavedMessage;
    this.#clockOffsetMs = Number(saved.now_ms) - monotonicMs();
    return saved;
  }

  #add(entry: StepEntry): void {
    this.#entries.set(entry.name, [...this.entriesOf(entry.name), entry]);
  }

  #request({ shard }: HeldClaim) {
    const { scope } = this.#link;
    return { operation: OPERATION, scope, shard, feature: "consumerGroup" } as const;
  }

  #fields(claim: HeldClaim, request_id: bigint) {
    const { shard, offset, attempts, token, logId } = claim as FelixClaim;
    const delivery = { offset, attempts, token: token!, ...logField(logId) };
    return { ...groupFields(this.#link.scope, shard), request_id, ...delivery };
  }
}
