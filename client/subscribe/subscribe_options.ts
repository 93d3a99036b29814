// Options and defaults of `subscribe` (spec/client.md §7). Invalid options are rejected before any
// request is sent.

import { InvalidArgumentError } from "../errors/classes.ts";
import { isDate } from "../internal/realm.ts";
import { requireOffset, requireTime } from "../routing/shard_choice.ts";
import type { CallOptions, Offset, StartPosition } from "../types.ts";
import type { StreamCheckpoint } from "./checkpoint.ts";
import { checkedFilters } from "./subjects.ts";

/** The behavior when a subscription's client-side buffer is full. */
export type OverflowPolicy = "block" | "dropNew" | "dropOld";

/** Settings of `StreamHandle.subscribe`. `signal` also closes the open subscription. */
export interface SubscribeOptions extends CallOptions {
  /**
   * Where to start; default `latest`, or `earliest` if `end` is set. With a `Date`, each shard of a
   * durable stream starts at its first record that was appended then or later, or else at its end.
   */
  readonly start?: StartPosition | Date;
  /**
   * Continues at a `checkpoint()` of this stream. `start` then applies only to the shards that the
   * checkpoint lacks, and is required if there are any. Excludes `last` and an offset as `start`.
   */
  readonly resume?: StreamCheckpoint | undefined;
  /**
   * Starts with the newest records, this many over all shards and merged by append time, and
   * continues with new ones. Durable streams only; excludes `start` and `end`.
   */
  readonly last?: number | undefined;
  /** End offset, exclusive: the subscription ends there. Durable streams only. */
  readonly end?: Offset;
  /**
   * Shard to read; default all. On a stream with several shards, it is required if `start` or `end`
   * is an offset.
   */
  readonly shard?: number;
  /**
   * Only records whose subject matches one of these filters, such as `orders.*.paid`. `*` stands
   * for one token between dots, and a final `>` for one or more.
   */
  readonly subjects?: readonly string[] | undefined;
  /** Asks the broker for a queue of this many batches. */
  readonly queueCapacity?: number;
  /**
   * The client's buffer: at most `maxEvents` (256) and `maxBytes` (8 MiB), divided among the
   * shards. When it is full, `block` (the default) stops reading, `dropNew` and `dropOld` lose
   * events and count them.
   */
  readonly buffer?: {
    readonly maxEvents?: number;
    readonly maxBytes?: number;
    readonly overflow?: OverflowPolicy;
  };
  /**
   * The behavior if records are missing: `resume` reads them again, `report` sets `droppedBefore`,
   * `throw` rejects. Default `resume` on a stream with offsets, else `report`.
   */
  readonly onGap?: "resume" | "report" | "throw";
  /** The behavior if the start offset cannot be read; default `throw`. */
  readonly onCursorError?: "throw" | "nearest" | "earliest" | "latest";
  /** Resume after moves and lost connections; default true. */
  readonly follow?: boolean;
  /** Timeout for resuming in milliseconds, or `Infinity`; default 30 000, unlimited in browsers. */
  readonly resumeDeadlineMs?: number;
}

/** Validated subscribe options with defaults applied. */
export interface ResolvedSubscribe {
  readonly start: StartPosition;
  /** The time to start at, which replaces `start` once each shard's offset is known. */
  readonly since?: Date;
  readonly end: Offset | undefined;
  /** The shard to read; `null` = all shards. */
  readonly shard: number | null;
  readonly subjects: readonly string[] | undefined;
  readonly queueCapacity: number | undefined;
  readonly maxEvents: number;
  readonly maxBytes: number;
  readonly overflow: OverflowPolicy;
  readonly onGap: "resume" | "report" | "throw";
  readonly onCursorError: "throw" | "nearest" | "earliest" | "latest";
  readonly follow: boolean;
  readonly resumeDeadlineMs: number;
}

export interface ShardOptions extends ResolvedSubscribe {
  readonly shard: number;
}

/** Per-shard options; the buffer limits are divided among the shards. */
export function optionsOfShards(
  options: ResolvedSubscribe,
  shards: readonly number[],
): ShardOptions[] {
  const share = (max: number): number => Math.max(1, Math.floor(max / shards.length));
  const maxEvents = share(options.maxEvents);
  const maxBytes = share(options.maxBytes);
  return shards.map((shard) => ({ ...options, shard, maxEvents, maxBytes }));
}

function refuse(message: string): never {
  throw new InvalidArgumentError({ message, operation: "subscribe" });
}

function count(value: number | undefined, name: string, fallback: number, least: number): number {
  if (value === undefined) return fallback;
  if (Number.isSafeInteger(value) && value >= least) return value;
  return refuse(`${name} must be a whole number of at least ${least}, not ${value}`);
}

function oneOf<T extends string>(value: T, words: readonly T[], name: string): T {
  if (words.includes(value)) return value;
  return refuse(`${name} must be one of ${words.join(", ")}, not ${value}`);
}

/** Checks options and fills in defaults. @throws {InvalidArgumentError} */
export function resolveSubscribe(
  options: SubscribeOptions,
  defaults: Pick<SubscribeOptions, "buffer" | "onGap" | "onCursorError" | "resumeDeadlineMs">,
): ResolvedSubscribe {
  const { end } = options;
  if (end !== undefined) requireOffset(end, "end", "subscribe");
  const given = options.start ?? (end === undefined ? "latest" : "earliest");
  const start = isDate(given) ? "earliest" : given;
  if (
    typeof start === "bigint"
      ? start < 0n || start >= 2n ** 64n
      : start !== "latest" && start !== "earliest"
  ) {
    refuse(`start must be "latest", "earliest", a Date or an offset such as 0n, not ${start}`);
  }
  const buffer = { ...defaults.buffer, ...options.buffer };
  const capacity = options.queueCapacity;
  return {
    start,
    ...isDate(given) && { since: new Date(requireTime(given, "subscribe")) },
    end,
    shard: options.shard === undefined && typeof start !== "bigint" && end === undefined
      ? null
      : count(options.shard, "shard", 0, 0),
    subjects: checkedFilters(options.subjects, "subscribe"),
    queueCapacity: capacity === undefined ? undefined : count(capacity, "queueCapacity", 1, 1),
    maxEvents: count(buffer.maxEvents, "buffer.maxEvents", 256, 1),
    maxBytes: count(buffer.maxBytes, "buffer.maxBytes", 8 * 1024 * 1024, 1),
    overflow: oneOf(buffer.overflow ?? "block", ["block", "dropNew", "dropOld"], "overflow"),
    onGap: oneOf(
      options.onGap ?? defaults.onGap ?? "resume",
      ["resume", "report", "throw"],
      "onGap",
    ),
    onCursorError: oneOf(
      options.onCursorError ?? defaults.onCursorError ?? "throw",
      ["throw", "nearest", "earliest", "latest"],
      "onCursorError",
    ),
    follow: options.follow ?? true,
    resumeDeadlineMs: options.resumeDeadlineMs === Infinity
      ? Infinity
      : count(options.resumeDeadlineMs, "resumeDeadlineMs", defaults.resumeDeadlineMs ?? 30_000, 1),
  };
}
