// Handles the records of a run in parallel where their entities differ, for `orderBy`
// (spec/client.md §11.2). Rule: all handlers of a run end within the turn of its first record. The
// worker then takes their results in order, so it acks only up to the first failure, and no retry
// overlaps a running handler.

import { InvalidArgumentError } from "../../errors/classes.ts";
import { Deque } from "../../internal/deque.ts";
import { typeOf } from "../../internal/option_names.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { Claim, HeldClaim } from "../claim_types.ts";
import { recordOf } from "./consume_batch.ts";
import type { Handler } from "./record_runner.ts";
import { RUN_MS } from "./run_length.ts";
import type { WorkerJob } from "./worker_job.ts";
import { isVerdict, RunOutcome } from "./worker_verdict.ts";

const operation = "group.consume";
const NOT_STARTED = new RunOutcome({ kind: "release" });

/** The option with which a typed group decodes a record for `orderBy` and its handler. */
export const DECODE: unique symbol = Symbol("decode");

/** What a worker with `orderBy` calls. */
export interface EntityConsumer {
  readonly handler: Handler<Claim>;
  readonly orderBy: (record: Claim) => unknown;
  /** Resolves to the record that the other two get. */
  readonly decode: Handler<Claim> | undefined;
  /** The most handlers at once, over all shards. */
  readonly concurrency: number;
}

/** A record of a run, with its entity. */
interface Entry {
  readonly index: number;
  readonly claim: HeldClaim;
  readonly record: Claim;
  readonly entity: string;
}

/** The progress of one run. */
interface Progress {
  readonly job: WorkerJob;
  readonly entries: readonly Entry[];
  /** For each entity whose handler is running, its records that wait for that handler. */
  readonly busy: Map<string, Deque<Entry>>;
  /** The first record that neither has started nor waits in `busy`. */
  next: number;
  /** The index after the last record that has started. */
  startedBelow: number;
  /** No record starts from this index on. */
  end: number;
  /** When its first handler started. */
  startMs: number | null;
}

export class EntityRuns {
  readonly #consumer: EntityConsumer;
  readonly #results = new WeakMap<Claim, PromiseSettledResult<unknown>>();
  /** The records whose handlers have tried to settle them, and so fail. */
  readonly #refusals = new WeakMap<Claim, Error>();
  readonly #waiting = new Deque<() => void>();
  #freeSlots: number;

  constructor(consumer: EntityConsumer) {
    this.#consumer = consumer;
    this.#freeSlots = consumer.concurrency;
  }

  /** Whether a follower has had its turn, so that only its result is left. */
  readonly wasHandled = (follower: Claim): boolean => this.#results.has(follower);

  /** The worker's handler: the first record of a run runs them all. */
  readonly handle = async (claim: Claim, job: WorkerJob): Promise<unknown> => {
    if (!this.#results.has(claim)) await this.#handleRun(job);
    const result = this.#results.get(claim);
    if (result === undefined) return NOT_STARTED;
    if (result.status === "rejected") throw result.reason;
    return result.value;
  };

  async #handleRun(job: WorkerJob): Promise<void> {
    const entries = await this.#entriesOf(job.claim.run?.records ?? [job.claim], job);
    const end = entries.length;
    const run = { job, entries, busy: new Map(), next: 0, startedBelow: 0, end, startMs: null };
    const slots = Math.min(this.#consumer.concurrency, entries.length);
    await Promise.all(Array.from({ length: slots }, () => this.#useSlot(run)));
  }

  /** The records before the first whose entity cannot be named, which fails. */
  async #entriesOf(claims: readonly HeldClaim[], job: WorkerJob): Promise<Entry[]> {
    const { decode, orderBy } = this.#consumer;
    const entries: Entry[] = [];
    for (const [index, claim] of claims.entries()) {
      try {
        const plain = withoutControl(claim, (error) => this.#refusals.set(claim, error));
        const record = decode === undefined ? plain : await decode(plain, job) as Claim;
        entries.push({ index, claim, record, entity: entityOf(orderBy(record)) });
      } catch (reason) {
        this.#results.set(claim, { status: "rejected", reason });
        break;
      }
    }
    return entries;
  }

  /** Takes a slot, and in it the run's records in order, as far as their entities are free. */
  async #useSlot(run: Progress): Promise<void> {
    if (this.#freeSlots > 0) this.#freeSlots--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    while (run.next < run.end) {
      const entry = run.entries[run.next++]!;
      const backlog = run.busy.get(entry.entity);
      if (backlog === undefined) await this.#handleEntity(run, entry);
      else backlog.push(entry);
    }
    const waiting = this.#waiting.shift();
    if (waiting === undefined) this.#freeSlots++;
    else waiting();
  }

  /** Handles a record, and those of its entity that other slots meet meanwhile. */
  async #handleEntity(run: Progress, first: Entry): Promise<void> {
    const backlog = new Deque<Entry>();
    run.busy.set(first.entity, backlog);
    for (let entry: Entry | undefined = first; entry !== undefined; entry = backlog.shift()) {
      if (!mayStart(run, entry)) break;
      let result: PromiseSettledResult<unknown>;
      try {
        const value = await this.#consumer.handler(entry.record, run.job);
        if (this.#refusals.has(entry.claim)) throw this.#refusals.get(entry.claim);
        result = { status: "fulfilled", value };
      } catch (reason) {
        result = { status: "rejected", reason };
      }
      this.#results.set(entry.claim, result);
      if (!isSuccess(result)) run.end = Math.min(run.end, entry.index);
    }
    run.busy.delete(first.entity);
  }
}

/** Whether a record starts now. Once one may not, no later one may. */
function mayStart(run: Progress, { index }: Entry): boolean {
  const { job } = run;
  const nowMs = monotonicMs();
  run.startMs ??= nowMs;
  if (job.isStopping || job.interruption !== undefined || job.isStale(nowMs)) run.end = 0;
  // An old run only fills its gaps, since the records after a gap would be repeated.
  if (nowMs - run.startMs >= RUN_MS) run.end = Math.min(run.end, run.startedBelow);
  if (index >= run.end) return false;
  run.startedBelow = Math.max(run.startedBelow, index + 1);
  return true;
}

function isSuccess(result: PromiseSettledResult<unknown>): boolean {
  return result.status === "fulfilled" && (result.value === "ack" || !isVerdict(result.value));
}

/** @throws {InvalidArgumentError} */
function entityOf(result: unknown): string {
  if (typeof result === "string" || Number.isFinite(result)) return String(result);
  const given = typeof result === "number" ? result : typeOf(result);
  const message = `orderBy must return a string or a number, not ${given}`;
  throw new InvalidArgumentError({ message, operation });
}

/** A record whose methods reject, and call `onRefusal`. */
function withoutControl(claim: HeldClaim, onRefusal: (error: Error) => void): Claim {
  const refuse = (): Promise<never> => {
    const message = "with orderBy, a handler cannot settle or extend its record, because earlier " +
      'records may still be running: return, throw, or return a verdict such as "deadLetter"';
    const error = new InvalidArgumentError({ message, operation });
    onRefusal(error);
    const refusal = Promise.reject(error);
    // A call that is not awaited must not end the process.
    refusal.catch(() => {});
    return refusal;
  };
  return Object.assign(recordOf(claim), {
    deadline: claim.deadline,
    settled: false,
    ack: refuse,
    nack: refuse,
    extend: refuse,
    deadLetter: refuse,
    [Symbol.asyncDispose]: () => Promise.resolve(),
  });
}
