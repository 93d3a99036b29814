// Stores and serves the output of jobs (spec/jobs.md §14): bytes that the broker does not
// interpret. Rules: only a job's latest claim appends, and only at the end that it knows, so a
// repeat changes nothing. A reader whose bytes are not the start of the output begins again.

import type { Group } from "../group/group.ts";
import { decodeOutputPage, encodeOutputPage, isSameMark } from "../journal/stored_outputs.ts";
import { markAfter, MAX_OUTPUT_BYTES, OUTPUT_START, pageKey } from "../journal/stored_outputs.ts";
import type { OutputMark, OutputPage, StoredOutput } from "../journal/stored_outputs.ts";
import type { Delivery } from "../shared/claim.ts";
import { GroupRefused, stale } from "../shared/group_refused.ts";
import type { GroupShard, JobStatus } from "../shared/group_types.ts";
import { CHARGES, SHARES } from "../shared/job_memory.ts";
import { allEnded, type KeyLocks } from "./key_locks.ts";

/** The last page is rewritten until it has this size, so that small appends leave few entries. */
const PAGE_BYTES = 512;
/** How much of the end of a growing output stays in memory for its readers. */
const RECENT_BYTES = 4096;
/** The most bytes of output in one response. */
export const OUTPUT_ANSWER_BYTES = 384 * 1024;
const NO_BYTES = new Uint8Array(0);

/** A job, and how much of its output a reader has. */
export interface OutputReader extends OutputMark {
  readonly offset: number;
}

/** What a reader gets of one job. */
export interface OutputPart {
  /** The reader's index in the request. */
  readonly index: number;
  readonly data: Uint8Array;
  /** Whether the output does not begin with the reader's bytes, so that it must start again. */
  readonly reset?: true;
  /** Set once the reader has all output of a job that has ended. */
  readonly state?: "completed" | "dead" | "cancelled" | "expired";
}

/** The latest appends to one output, oldest first. The last one may be uncommitted. */
interface Recent {
  readonly appends: OutputPage[];
  /** The bytes of `appends`; at most `RECENT_BYTES`. */
  bytes: number;
  /** Whether there was an append since the last `dropCache`. */
  isFresh: boolean;
}

export class JobOutputs {
  readonly #on: GroupShard;
  /** See `ShardJobs.locks`. */
  readonly #locks: KeyLocks<number>;
  /** By the key of an output's first page. */
  readonly #recent = new Map<string, Recent>();

  constructor(on: GroupShard, locks: KeyLocks<number>) {
    this.#on = on;
    this.#locks = locks;
  }

  /** Appends `data` to an output that ends at `from`. @throws {GroupRefused | StorageError} */
  append(group: Group, claim: Delivery, from: OutputMark, data: Uint8Array): Promise<void> {
    const { journal, log, memory, watchers } = this.#on;
    const { offset } = claim;
    return this.#locks.run([offset], async () => {
      const owner = group.checkClaim(claim);
      const output = this.#stored(owner, offset);
      const end = output?.end ?? OUTPUT_START;
      const to = markAfter(from, data);
      if (isSameMark(to, end)) return;
      if (!isSameMark(from, end)) throw stale(claim);
      if (to.position > MAX_OUTPUT_BYTES) {
        const message = `a job has at most ${MAX_OUTPUT_BYTES} bytes of output`;
        throw new GroupRefused("limit_exceeded", "fatal", message, "step_limit");
      }
      log.checkSpace(data.length);
      if (output === undefined) {
        memory.admitToFinish(CHARGES.output, SHARES.firstStep.store);
        // An interrupted deletion may have left later pages.
        if (journal.jobs.outputs.of(owner, offset)) await this.delete(owner, offset);
      }
      const lastStart = output?.starts.at(-1) ?? 0;
      const before = output === undefined || to.position - lastStart > PAGE_BYTES
        ? []
        : this.#recentFrom(owner, offset, lastStart, end.position) ??
          [await this.#load(owner, offset, output, lastStart, end.position)];
      group.checkClaim(claim);
      const start = before[0]?.from ?? from;
      const page = encodeOutputPage(start, to, [...before.map(({ data }) => data), data]);
      // Readers are woken before the other appends of a request have returned.
      this.#remember(owner, offset, { from, data });
      await journal.write(pageKey(owner, offset, start.position), page).catch((error) => {
        this.#recent.delete(pageKey(owner, offset, 0));
        throw error;
      });
      watchers.notify(watchedKey(offset));
    });
  }

  /** Deletes a job's output, under the job's lock. @throws {StorageError} */
  async delete(owner: string, offset: number): Promise<void> {
    const { journal, watchers } = this.#on;
    const starts = journal.jobs.outputs.of(owner, offset)?.starts;
    if (starts === undefined) return;
    this.#recent.delete(pageKey(owner, offset, 0));
    await allEnded(starts.map((start) => journal.write(pageKey(owner, offset, start), null)));
    watchers.notify(watchedKey(offset));
  }

  /** Replaces the pages of a finished job's output with one. @throws {StorageError} */
  async merge(owner: string, offset: number): Promise<void> {
    const { journal, log } = this.#on;
    const output = this.#stored(owner, offset);
    if (output === undefined || output.starts.length === 1) return;
    const { end, starts: [, ...others] } = output;
    log.checkSpace(end.position);
    const { data } = await this.#load(owner, offset, output, 0, end.position);
    await journal.write(pageKey(owner, offset, 0), encodeOutputPage(OUTPUT_START, end, [data]));
    await allEnded(others.map((start) => journal.write(pageKey(owner, offset, start), null)));
  }

  /**
   * Waits until one of the jobs has output that its reader lacks, or has ended.
   * @throws {StorageError}
   */
  async read(
    group: Group,
    readers: readonly OutputReader[],
    waitMs: number,
    stopWaiting: AbortSignal,
  ): Promise<OutputPart[]> {
    const { watchers, environment: { nowMs, settings } } = this.#on;
    const endMs = nowMs() + Math.min(waitMs, settings.maxWaitMs);
    for (let mayWait = true;;) {
      const jobs = group.refreshJobs();
      const owner = group.stepOwner;
      const budget = { bytes: OUTPUT_ANSWER_BYTES };
      const parts: (OutputPart | null | Promise<OutputPart | null>)[] = [];
      for (const [index, reader] of readers.entries()) {
        const { offset } = reader;
        const state = jobs.stateOf(offset);
        if (state === "dead" || state === "finished") {
          // The status comes first, so that all output is committed when it is read.
          const status = jobs.statusOf(offset);
          parts.push(status.then((status) => this.#last(owner, index, reader, budget, status)));
        } else if (!isSameMark(reader, this.#stored(owner, offset)?.end ?? OUTPUT_START)) {
          parts.push(this.#next(owner, index, reader, budget));
        }
      }
      if (parts.length > 0 || !mayWait) {
        return (await Promise.all(parts)).filter((part) => part !== null);
      }
      const keys = readers.flatMap(({ offset }) => [offset, watchedKey(offset)]);
      mayWait = await watchers.waitForAny(keys, endMs - nowMs(), stopWaiting);
    }
  }

  /** Forgets the ends of the outputs that have not grown since the last call. */
  dropCache(): void {
    for (const [key, recent] of this.#recent) {
      if (recent.isFresh) recent.isFresh = false;
      else this.#recent.delete(key);
    }
  }

  /** The output of a job, unless its deletion has begun. */
  #stored(owner: string, offset: number): StoredOutput | undefined {
    const output = this.#on.journal.jobs.outputs.of(owner, offset);
    return output?.starts[0] === 0 ? output : undefined;
  }

  /** Like `#next`, for a job that had ended when its `status` was asked for. */
  async #last(
    owner: string,
    index: number,
    reader: OutputReader,
    budget: { bytes: number },
    { state, removed, finishedMs = Infinity }: JobStatus,
  ): Promise<OutputPart | null> {
    const end = this.#stored(owner, reader.offset)?.end;
    const isLost = end === undefined && state !== "dead" &&
      finishedMs <= this.#on.journal.jobs.outputs.horizonMs;
    if (state === "expired" || removed || isLost) {
      return { index, data: NO_BYTES, state: "expired" };
    }
    const part = await this.#next(owner, index, reader, budget);
    const position = (part?.reset ? 0 : reader.position) + (part?.data.length ?? 0);
    const hasEnded = state === "completed" || state === "dead" || state === "cancelled";
    const isWhole = part !== null && position === (end?.position ?? 0);
    return hasEnded && isWhole ? { ...part, state } : part;
  }

  /** The bytes that follow those of a reader; `null` if the response has no space for any. */
  #next(
    owner: string,
    index: number,
    reader: OutputReader,
    budget: { bytes: number },
  ): OutputPart | null | Promise<OutputPart> {
    const { offset, position } = reader;
    const output = this.#stored(owner, offset);
    const end = output?.end ?? OUTPUT_START;
    if (isSameMark(reader, end)) return { index, data: NO_BYTES };
    const reset = { index, data: NO_BYTES, reset: true } as const;
    if (output === undefined || position >= end.position) return reset;
    if (budget.bytes === 0) return null;
    const until = Math.min(end.position, position + budget.bytes);
    budget.bytes -= until - position;
    const recent = this.#recentFrom(owner, offset, position, until);
    if (recent !== null) {
      return isSameMark(recent[0]!.from, reader) ? { index, data: joined(recent, until) } : reset;
    }
    return this.#load(owner, offset, output, position, until)
      .then(({ from, data }) => isSameMark(from, reader) ? { index, data } : reset);
  }

  /** The appends from the position `from` up to `to`, if one begins there and all are in memory. */
  #recentFrom(owner: string, offset: number, from: number, to: number): OutputPage[] | null {
    const appends = this.#recent.get(pageKey(owner, offset, 0))?.appends ?? [];
    const first = appends.findLastIndex((append) => append.from.position === from);
    if (first < 0) return null;
    return appends.slice(first).filter((append) => append.from.position < to);
  }

  #remember(owner: string, offset: number, { from, data }: OutputPage): void {
    const key = pageKey(owner, offset, 0);
    if (data.length > RECENT_BYTES) {
      this.#recent.delete(key);
      return;
    }
    const recent = this.#recent.get(key) ?? { appends: [], bytes: 0, isFresh: true };
    this.#recent.set(key, recent);
    recent.isFresh = true;
    recent.appends.push({ from, data: data.slice() });
    recent.bytes += data.length;
    while (recent.bytes > RECENT_BYTES) recent.bytes -= recent.appends.shift()!.data.length;
  }

  /** Reads the bytes from the position `from` up to `to`. @throws {StorageError} */
  async #load(
    owner: string,
    offset: number,
    { starts }: StoredOutput,
    from: number,
    to: number,
  ): Promise<OutputPage> {
    const first = starts.findLastIndex((start) => start <= from);
    const wanted = starts.slice(first).filter((start) => start < to);
    const keys = wanted.map((start) => pageKey(owner, offset, start));
    const values = await this.#on.journal.cache.valuesOf(keys);
    const pages = wanted.map((start, at) => decodeOutputPage(start, values.get(keys[at]!)!));
    const { from: mark, data } = pages[0]!;
    const skipped = from - mark.position;
    return {
      from: markAfter(mark, data.subarray(0, skipped)),
      data: joined(pages, to).subarray(skipped),
    };
  }
}

/** What the watchers of a job's output wait for, besides the job's end. */
function watchedKey(offset: number): string {
  return `output ${offset}`;
}

/** The bytes of pages without gaps, up to the position `to`. */
function joined(pages: readonly OutputPage[], to: number): Uint8Array {
  const start = pages[0]!.from.position;
  const bytes = new Uint8Array(to - start);
  for (const { from: { position }, data } of pages) {
    bytes.set(data.subarray(0, to - position), position - start);
  }
  return bytes;
}
