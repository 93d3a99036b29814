// A reference to one job. An id alone does not tell the shard, which a key may have chosen, so such
// a reference asks every shard. Rule: once it has found its job, it names that one, even if the id
// is used again.

import { decodeRecordBlock, type JobEntry, POSITION_ID } from "@felix/wire";
import { fromUtf8 } from "../internal/bytes.ts";
import { CallGuard } from "../call/call_guard.ts";
import { JobError, NotFoundError, StaleClaimError } from "../errors/classes.ts";
import { isPassing } from "../groups/worker/worker_plan.ts";
import * as known from "../internal/known_options.ts";
import type { CallOptions } from "../types.ts";
import { decoded } from "./job_content.ts";
import type { PlacedJob } from "./jobs.ts";
import type { QueueLink } from "./queue_link.ts";
import type { AddedJob, JobCodec, JobInfo } from "./queue_types.ts";
import type { JobReference } from "./result_waits.ts";

/** The pause after a failed wait. */
const RETRY_MS = 250;
/** The `ref` of a job that has no offset: shard, nonce and id. */
const TIMER_REF = /^(\d{1,4})@~([0-9a-f]{8})~(.+)$/s;
const NO_RESULT = {
  dead: "failed",
  cancelled: "was cancelled",
  expired: "has finished, and its result is no longer stored",
  unknown: "is unknown",
} as const;

/** The id of a job that was added without one. */
export function positionId(shard: number, offset: bigint): string {
  return `${shard}@${offset}`;
}

/** A job as the application sees it. */
export function infoOf<Data, Result>(
  codec: JobCodec,
  shard: number,
  entry: JobEntry,
): JobInfo<Data, Result> {
  const { id, state, offset, nonce, superseded, priority, attempts, errors = [] } = entry;
  const key = entry.block && decodeRecordBlock(entry.block).key;
  const ref = offset !== undefined
    ? positionId(shard, offset)
    : nonce === undefined
    ? id!
    : `${shard}@~${nonce.toString(16).padStart(8, "0")}~${id}`;
  const failures = errors.map(({ attempt, at_ms, text }) => (
    { attempt, at: new Date(Number(at_ms)), message: summaryOf(text), stack: text }
  ));
  const error = entry.reason ?? (state === "retrying" ? failures.at(-1)?.message : undefined);
  const time = (name: string, ms: bigint | undefined): object =>
    ms === undefined ? {} : { [name]: new Date(Number(ms)) };
  return {
    id: id === undefined || superseded ? ref : id,
    ref,
    ...superseded && { formerId: id! },
    state,
    ...decoded(codec, "data", entry.payload),
    ...key && { key: fromUtf8(key) },
    priority,
    attempts,
    ...time("dueAt", entry.due_ms),
    ...time("addedAt", entry.added_ms),
    ...time("startedAt", entry.started_ms),
    ...time("finishedAt", entry.finished_ms),
    ...decoded(codec, "result", entry.result),
    ...entry.result_error !== undefined && { resultError: entry.result_error },
    ...error !== undefined && { error },
    ...failures.length > 0 && { errors: failures },
  };
}

/** The job's record was lost in a failover, or its queue was recreated: the job is unknown. */
function ifGone(error: unknown): undefined {
  if (!(error instanceof StaleClaimError)) throw error;
  return undefined;
}

/** What precedes the stack and the causes. */
function summaryOf(text: string): string {
  return text.split(/\n(?:\s+at |Caused by: )/, 1)[0]!;
}

/** The handle behind the interface. */
export class FelixJob<Data, Result> implements AddedJob<Data, Result> {
  readonly id: string;
  readonly duplicate: boolean;
  readonly #link: QueueLink;
  #shard: number | undefined;
  #reference: JobReference;
  readonly #followsId: boolean;

  /** Needs an id or a `ref`, a place, or both. `followsId`: a replacement is the same job. */
  constructor(link: QueueLink, id: string | undefined, placed?: PlacedJob, followsId = false) {
    const parsed = placed === undefined ? POSITION_ID.exec(id!) ?? TIMER_REF.exec(id!) : null;
    const [, shard, number, name] = parsed ?? [];
    this.#link = link;
    this.#followsId = followsId;
    this.#shard = parsed === null ? placed?.shard : Number(shard);
    this.id = name ?? id ?? positionId(this.#shard!, placed!.receipt.offset!);
    this.duplicate = placed?.receipt.duplicate ?? false;
    this.#reference = parsed === null
      ? { id: this.id }
      : name === undefined
      ? { offset: BigInt(number!) }
      : { id: name, nonce: parseInt(number!, 16) };
    if (placed === undefined) return;
    const { receipt, receipt: { offset }, logId: log_id } = placed;
    if (offset !== undefined && log_id !== undefined) this.#reference = { offset, log_id };
    else this.#pin(receipt, !followsId);
  }

  async info(options: CallOptions = {}): Promise<JobInfo<Data, Result> | null> {
    const entry = await this.#get({}, options);
    return entry ? infoOf(this.#link.codec, this.#shard!, { id: this.id, ...entry }) : null;
  }

  async result(options: CallOptions = {}): Promise<Result> {
    const operation = "job.result";
    const { jobs, codec, scope: { route: { resource } } } = this.#link;
    jobs.groups.context.core.hooks.optionNames.check(operation, options, known.CALL);
    const guard = new CallGuard(operation, options, Infinity);
    try {
      for (;;) {
        const { state = "unknown", result, result_error, reason } = await this.#wait(guard) ?? {};
        if (result_error !== undefined) {
          const message = `job ${this.id} completed with an unusable result: ${result_error}`;
          throw new JobError("result_unusable", { message, operation, resource });
        }
        if (state === "completed") {
          return (result?.length ? codec.decode(result) : undefined) as Result;
        }
        if (!(state in NO_RESULT)) continue;
        const why = state as keyof typeof NO_RESULT;
        const message = `job ${this.id} ${NO_RESULT[why]}${reason ? `: ${reason}` : ""}`;
        throw new JobError(why, { message, operation, resource });
      }
    } finally {
      guard.dispose();
    }
  }

  async cancel(options: CallOptions = {}): Promise<boolean> {
    return await this.#change("deno.job_cancel", options);
  }

  async promote(options: CallOptions = {}): Promise<boolean> {
    return await this.#change("deno.job_promote", options);
  }

  async retry(options: CallOptions = {}): Promise<boolean> {
    const entry = await this.#get({ wait_ms: 0 }, options);
    if (entry?.state !== "dead") return false;
    await this.#link.group.redrive({ shard: this.#shard!, offset: entry.offset! }, options);
    return true;
  }

  async #change(
    type: "deno.job_cancel" | "deno.job_promote",
    options: CallOptions,
  ): Promise<boolean> {
    if (this.#shard === undefined && !await this.#get({ wait_ms: 0 }, options)) return false;
    const answer = await this.#link.ask(this.#shard!, type, this.#reference, options).catch(ifGone);
    return answer?.found ?? false;
  }

  /** From now on it names the job that a broker has described. */
  #pin({ offset, nonce }: Pick<JobEntry, "offset" | "nonce">, evenIfDelayed: boolean): void {
    if ("offset" in this.#reference) return;
    if (offset !== undefined) this.#reference = { offset };
    else if (nonce !== undefined && evenIfDelayed) this.#reference = { id: this.id, nonce };
  }

  /** One answered wait; outages are waited out. */
  async #wait(guard: CallGuard): Promise<JobEntry | undefined> {
    const [link, job] = [this.#link, this.#reference];
    const ask = (shard: number) => link.jobs.results.wait(link, shard, job, guard.signal);
    for (;;) {
      try {
        return await guard.wait(this.#find(ask, { signal: guard.signal }));
      } catch (error) {
        guard.check();
        if (error instanceof NotFoundError || !isPassing(error)) throw error;
        await guard.delay(RETRY_MS);
      }
    }
  }

  #get(wait: { wait_ms?: number }, options: CallOptions): Promise<JobEntry | undefined> {
    const body = { ...this.#reference, ...wait };
    const ask = async (shard: number) =>
      (await this.#link.ask(shard, "deno.job_get", body, options)).jobs[0];
    return this.#find(ask, options);
  }

  /** Asks the job's shard, or all shards if that is not known yet. */
  async #find(
    ask: (shard: number) => Promise<JobEntry | undefined>,
    options: CallOptions,
  ): Promise<JobEntry | undefined> {
    const shards = this.#shard === undefined ? await this.#link.shards(options) : [this.#shard];
    const entries = await Promise.all(shards.map((shard) => ask(shard).catch(ifGone)));
    const at = entries.findIndex((entry) => entry !== undefined);
    if (at < 0) return undefined;
    this.#shard = shards[at];
    this.#pin(entries[at]!, !this.#followsId);
    return entries[at];
  }
}
