// The position of a subscription in every shard, as a plain value that an application can store
// (spec/client.md §8). Rule: a checkpoint that does not fit is refused, never guessed at.

import { InvalidArgumentError } from "../errors/classes.ts";

/** The next offset to read per shard, serializable as JSON. */
export interface StreamCheckpoint {
  /** Version of the checkpoint format. */
  readonly v: 1;
  /** Name of the stream. */
  readonly stream: string;
  /** The next offset to read by shard number, as decimal text. Empty for an in-memory stream. */
  readonly next: Readonly<Record<string, string>>;
  /**
   * The log that each offset belongs to, by shard number. Resuming fails with `NotFoundError` if
   * the stream was recreated, and with `CursorError` if a failover lost records that were read.
   */
  readonly logIds?: Readonly<Record<string, string>>;
  /**
   * Set if the checkpoint is of a page that was read with `last: Infinity` and has `mayHaveOlder`.
   * `ifUnchanged` refuses such a checkpoint; `resume` accepts it.
   */
  readonly isPartial?: true;
}

/** The options of `subscribe` that decide whether a checkpoint applies. */
interface ResumeOptions {
  readonly resume?: StreamCheckpoint | undefined;
  readonly start?: unknown;
  readonly last?: unknown;
  readonly end?: unknown;
  readonly shard?: unknown;
}

const DECIMAL = /^(?:0|[1-9]\d*)$/;

function refuse(message: string): never {
  throw new InvalidArgumentError({ message, operation: "subscribe" });
}

/** Whether `table` is an object of texts by shard number, which all pass `isValid`. */
function isByShard(table: unknown, isValid: (text: string) => boolean): boolean {
  if (Object.prototype.toString.call(table) !== "[object Object]") return false;
  return Object.entries(table as object).every(([shard, text]) =>
    DECIMAL.test(shard) && typeof text === "string" && isValid(text)
  );
}

function isCheckpoint(value: unknown): boolean {
  const { v, next, logIds = {} } = Object(value);
  const isOffset = (text: string): boolean => DECIMAL.test(text) && BigInt(text) < 2n ** 64n;
  return v === 1 && isByShard(next, isOffset) && isByShard(logIds, () => true);
}

/**
 * Checks the option `resume`, if it is given.
 * @throws {InvalidArgumentError} it is no checkpoint of `stream`, or conflicts with another option
 */
export function checkResume(options: ResumeOptions, stream: string): void {
  const { resume, start, last, end, shard } = options;
  if (resume === undefined) return;
  if (!isCheckpoint(resume)) {
    refuse("resume must be a checkpoint() of a subscription, or the checkpoint of a page");
  }
  if (resume.stream !== stream) {
    refuse(`resume is a checkpoint of ${resume.stream}, not of ${stream}`);
  }
  if (last !== undefined) refuse("resume excludes last: pass last only if there is no checkpoint");
  if (typeof start === "bigint") refuse("resume excludes an offset as start");
  if (end !== undefined && shard === undefined) refuse("end belongs to one shard: give shard");
}

/**
 * Checks that `resume` or `start` gives each of `shards` a position.
 * @throws {InvalidArgumentError} a shard has none, or the stream lacks a shard of the checkpoint
 */
export function checkResumeCovers(options: ResumeOptions, shards: readonly number[]): void {
  const { resume, start, shard: named } = options;
  if (resume === undefined) return;
  const { stream, next } = resume;
  const surplus = Object.keys(next).find((shard) => Number(shard) >= shards.length);
  if (named === undefined && surplus !== undefined) {
    const own = `the shards of ${stream} are 0 to ${shards.length - 1}`;
    refuse(`resume has a position in shard ${surplus}, but ${own}`);
  }
  const missing = shards.find((shard) => next[shard] === undefined);
  if (missing === undefined || start !== undefined) return;
  const why = "it is from a subscription to other shards, or to an in-memory stream";
  refuse(`resume has no position in shard ${missing}: ${why}; pass start for such shards`);
}

/**
 * Checks that a shard which has resumed has offsets. A broker accepts an offset for an
 * in-memory stream too, but the offset then names some other record.
 * @throws {InvalidArgumentError} the stream is in memory
 */
export function checkResumed(
  resume: StreamCheckpoint | undefined,
  shard: number,
  startOffset: bigint | null,
): void {
  if (resume?.next[shard] === undefined || startOffset !== null) return;
  refuse(`${resume.stream} is an in-memory stream, which has no offsets to resume from`);
}
