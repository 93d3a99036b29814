// A reference to one job. An id alone does not tell the shard, which a key may have chosen, so such
// a reference asks every shard.

import { decodeRecordBlock, type JobEntry, POSITION_ID } from "@felix/wire";
import { fromUtf8 } from "../bytes.ts";
import { CallGuard } from "../call_guard.ts";
import { JobError, NotFoundError } from "../failure/classes.ts";
import { isPassing } from "../groups/worker_plan.ts";
import * as known from "../known_options.ts";
import type { CallOptions } from "../types.ts";
import { decoded } from "./job_content.ts";
import type { PlacedJob } from "./jobs.ts";
import type { QueueLink } from "./queue_link.ts";
import type { AddedJob, JobCodec, JobInfo } from "./queue_types.ts";

/** The pause after a failed wait. */
const RETRY_MS = 250;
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
  const { state, priority, attempts, due_ms, reason } = entry;
  const key = entry.block && decodeRecordBlock(entry.block).key;
  return {
    id: entry.id ?? positionId(shard, entry.offset!),
    state,
    ...decoded(codec, "data", entry.payload),
    ...key && { key: fromUtf8(key) },
    priority,
    attempts,
    ...due_ms !== undefined && { dueAt: new Date(Number(due_ms)) },
    ...decoded(codec, "result", entry.result),
    ...reason !== undefined && { error: reason },
  };
}

/** The handle behind the interface. */
export class FelixJob<Data, Result> implements AddedJob<Data, Result> {
  readonly id: string;
  readonly duplicate: boolean;
  readonly #link: QueueLink;
  readonly #offset: bigint | undefined;
  #shard: number | undefined;

  /** Needs an id, a place, or both. */
  constructor(link: QueueLink, id: string | undefined, placed?: PlacedJob) {
    const position = placed === undefined ? POSITION_ID.exec(id!) : null;
    this.#link = link;
    this.#shard = position === null ? placed?.shard : Number(position[1]);
    this.#offset = position === null ? placed?.receipt.offset : BigInt(position[2]!);
    this.id = id ?? positionId(this.#shard!, this.#offset!);
    this.duplicate = placed?.receipt.duplicate ?? false;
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
        const { state = "unknown", result, reason } = await this.#wait(guard) ?? {};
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
    if (this.#shard === undefined && !await this.#get({ wait_ms: 0 }, options)) return false;
    return (await this.#link.ask(this.#shard!, "deno.job_cancel", this.#reference, options)).found;
  }

  async retry(options: CallOptions = {}): Promise<boolean> {
    const entry = await this.#get({ wait_ms: 0 }, options);
    if (entry?.state !== "dead") return false;
    await this.#link.group.redrive({ shard: this.#shard!, offset: entry.offset! }, options);
    return true;
  }

  get #reference(): { id: string } | { offset: bigint } {
    return this.#offset === undefined ? { id: this.id } : { offset: this.#offset };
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
    if (this.#shard !== undefined) return await ask(this.#shard);
    const entries = await Promise.all((await this.#link.shards(options)).map(ask));
    const shard = entries.findIndex((entry) => entry !== undefined);
    return shard < 0 ? undefined : entries[this.#shard = shard];
  }
}
