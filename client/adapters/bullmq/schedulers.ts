// BullMQ's job schedulers as native schedules, which the broker advances (spec/jobs.md §11).

import { cronProblem, JOB_LIMITS, jobProblem, type ScheduleEntry } from "@felix/wire";
import { fromUtf8 } from "../../internal/bytes.ts";
import { refuse } from "../../jobs/job_content.ts";
import { jobContent } from "./adds.ts";
import { type JobOpts, rangeOf, unsupported } from "./bullmq_types.ts";
import { felixId, headerOf, idOf } from "./job_format.ts";
import type { SharedQueue } from "./shared_queue.ts";

const OPERATION = "queue.schedule";

/** When a scheduler adds its job. */
export interface RepeatOpts {
  readonly name: string;
  readonly pattern?: string;
  readonly tz?: string;
  readonly every?: number;
  readonly offset?: number | null;
  readonly limit?: number;
  readonly startDate?: number;
  readonly endDate?: number;
}

interface Scheduler {
  readonly id: string;
  readonly nextMs: number;
  /** Its fields, as Redis would store them. */
  readonly fields: Record<string, string>;
}

export class Schedulers {
  readonly #queue: SharedQueue;
  /** BullMQ asks for each scheduler of a list by itself, so calls of one moment share a read. */
  #reading: Promise<Scheduler[]> | null = null;

  constructor(queue: SharedQueue) {
    this.#queue = queue;
  }

  /** Resolves to the id of the next job, and its delay. `isDue`: a pattern runs at once. */
  async put(
    id: string,
    { name, offset, ...repeat }: RepeatOpts,
    data: string,
    opts: JobOpts,
    isDue: boolean,
  ): Promise<[string, number]> {
    const { pattern, tz, every, limit, startDate, endDate } = repeat;
    if (every && (offset || (startDate ?? 0) % every !== 0)) {
      unsupported("`every` with an offset, or a startDate between its ticks", "use a `pattern`");
    }
    const [queue, link, schedule] = [this.#queue, await this.#queue.link(), await felixId(id)];
    const header = { name, opts: { ...opts, repeat }, scheduler: id };
    const job = jobContent(queue, link, data, header);
    refuse(jobProblem(job, JOB_LIMITS.scheduledBytes) ?? cronProblem(pattern), OPERATION);
    const before = await this.get(id);
    const startsNow = every ? !(startDate! > Date.now()) : isDue;
    const isSame = every !== undefined && before?.fields["every"] === `${every}`;
    // A run at once is one of the `limit`, and an unchanged scheduler must keep its rule.
    const count = limit && limit - Number(every ? startDate === undefined : isDue);
    const rule = {
      ...every ? { every_ms: BigInt(Math.ceil(every)) } : {
        cron: pattern!,
        time_zone: tz ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
      },
      ...startDate !== undefined && { start_ms: BigInt(startDate) },
      ...endDate !== undefined && { end_ms: BigInt(endDate) },
      ...count === 0 ? { end_ms: 1n } : count !== undefined && { count: Math.min(count, 2 ** 31) },
      skip_overlap: true,
    };
    const { found } = await queue.ask("deno.schedule_set", { name: schedule, rule, job }).catch(
      (error) => {
        if (error.code !== "invalid_request") throw error;
        const reason = error.message.replace(/^.*not served: /, "");
        return unsupported(`this schedule (${reason})`, "see the native queues' cron patterns");
      },
    );
    // Of several processes that create one scheduler at a time, only the first runs its job.
    if (startsNow && !isSame && (!found || before !== undefined)) {
      const run = [{ job: { ...job, schedule }, to: 0 }];
      const [placed] = await link.jobs.add(link.scope, run, OPERATION, queue.call);
      return [idOf(placed!.receipt, header), 0];
    }
    const { nextMs = 0 } = await this.get(id) ?? {};
    return [`repeat:${id}:${nextMs}`, Math.max(0, nextMs - Date.now())];
  }

  async remove(id: string): Promise<boolean> {
    return (await this.#queue.ask("deno.schedule_delete", { name: await felixId(id) })).found;
  }

  async get(id: string): Promise<Scheduler | undefined> {
    return (await this.all()).find((each) => each.id === id);
  }

  /** Ids, each followed by the time of its next job. */
  async range(start: number, end: number, isAscending: boolean): Promise<string[]> {
    const sorted = (await this.all()).toSorted((one, other) => one.nextMs - other.nextMs);
    return rangeOf(isAscending ? sorted : sorted.reverse(), start, end)
      .flatMap(({ id, nextMs }) => [id, `${nextMs}`]);
  }

  all(): Promise<Scheduler[]> {
    if (this.#reading === null) queueMicrotask(() => this.#reading = null);
    return this.#reading ??= this.#read();
  }

  async #read(): Promise<Scheduler[]> {
    const all: Scheduler[] = [];
    for (let after: string | undefined = ""; after !== undefined;) {
      const body: { after: string } = { after };
      const { schedules, next } = await this.#queue.ask("deno.schedule_list", body);
      all.push(...schedules.map(schedulerOf));
      after = next;
    }
    return all;
  }
}

function schedulerOf({ name: schedule, rule, payload, block, next_ms }: ScheduleEntry): Scheduler {
  const { name, scheduler: id = schedule, opts: { repeat, ...opts } } = headerOf(block);
  const native = { pattern: rule.cron, tz: rule.time_zone, every: rule.every_ms };
  const job = { name, data: fromUtf8(payload), opts: JSON.stringify(opts) };
  const all = { ...job, ...repeat ?? native, offset: 0 };
  const fields = Object.entries(all).filter(([, value]) =>
    ![undefined, "{}", ""].includes(value as string)
  );
  return {
    id,
    nextMs: Number(next_ms ?? 0),
    fields: Object.fromEntries(fields.map(([field, value]) => [field, `${value}`])),
  };
}
