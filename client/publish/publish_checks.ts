// Turns the options `id`, `dedupeMs` and `ifUnchanged` into the members of a checked publish
// (spec/client.md §5.10). Rule: a check that cannot be made fails the call, and is never left out.

import type { PublishIds, UnchangedSubjects } from "@felix/wire";
import { filtersProblem, idsProblem, MAX_RECORDS_WITH_IDS } from "@felix/wire/internal";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { AckMode } from "../types.ts";
import { FRAME_TOO_LARGE, type FrameChecks } from "./publish_frame.ts";
import type { IfUnchanged, PublishOptions } from "./publish_options.ts";
import { hasFields, type RecordLike } from "./record_blocks.ts";

/** One call of `publish` or `publishBatch`, or one frame of `publishMany`. */
export interface CheckedCall {
  readonly operation: string;
  readonly stream: string;
  readonly records: readonly RecordLike[];
  readonly ack: AckMode;
  /** One id for all records, or one for each. */
  readonly ids: readonly unknown[];
}

/** How long the option `id` deduplicates by default. */
const DEDUPE_MS = 300_000;

/** How long the call's ids stay taken; `undefined` if it has none. */
export function dedupeMsOf({ id, dedupeMs }: PublishOptions): number | undefined {
  return dedupeMs ?? (id === undefined ? undefined : DEDUPE_MS);
}

/** The checks that `options` ask for. @throws {InvalidArgumentError} */
export function checksOf(
  call: CheckedCall,
  options: PublishOptions,
): FrameChecks {
  const { ifUnchanged, shard } = options;
  const dedupeMs = dedupeMsOf(options);
  const conflicts = {
    spread: options.spread,
    expectedOffset: options.expectedOffset !== undefined,
    delayMs: !((options.delayMs ?? 0) <= 0),
    'ack "none"': call.ack === "none",
  };
  const ids = options.dedupeMs === undefined ? "id" : "dedupeMs";
  const asked = dedupeMs === undefined ? "ifUnchanged" : ids;
  for (const [name, isGiven] of Object.entries(conflicts)) {
    if (isGiven) refuse(`${asked} cannot be combined with ${name}`, call);
  }
  return {
    ...dedupeMs !== undefined && { once: onceOf(call, dedupeMs) },
    ...ifUnchanged !== undefined && { unchanged: unchangedOf(call, ifUnchanged) },
    ...shard !== undefined && { shard },
  };
}

/**
 * Whether the call's routing key leads to the shard that has all subjects of its condition. If not,
 * the call is sent without a key, which a broker accepts only for a stream with one shard.
 */
export function routesCondition(first: RecordLike, options: PublishOptions): boolean {
  if (options.key !== undefined || options.ifUnchanged === undefined) return true;
  const subject = hasFields(first) ? first.subject ?? options.subject : options.subject;
  return options.ifUnchanged.subjects.every((filter) => filter === subject);
}

function onceOf(call: CheckedCall, dedupeMs: number): PublishIds {
  const { operation, records } = call;
  if (!Number.isFinite(dedupeMs)) refuse("dedupeMs must be a finite number", call);
  const ids = call.ids.map((id) => {
    if (typeof id === "string" && id.isWellFormed()) return id;
    if (typeof id === "bigint" || Number.isSafeInteger(id)) return String(id);
    const place = operation === "publishMany" ? "an id in each record" : "the option id";
    return refuse(`deduplication needs ${place}: a string or a whole number`, call);
  });
  const once = { ids, dedupe_ms: BigInt(Math.ceil(dedupeMs)) };
  const message = idsProblem(once, records.length);
  if (message === null) return once;
  const detail = records.length > MAX_RECORDS_WITH_IDS ? { reason: FRAME_TOO_LARGE } : undefined;
  throw new InvalidArgumentError({ message, operation, detail });
}

function unchangedOf(call: CheckedCall, condition: IfUnchanged): UnchangedSubjects {
  const { subjects, since }: IfUnchanged = Object(condition);
  const problem = filtersProblem(subjects);
  if (problem !== null) refuse(problem, call);
  const needed = "ifUnchanged needs since: the checkpoint of a page that was read with last";
  if (since?.v !== 1) refuse(needed, call);
  if (since.stream !== call.stream) {
    refuse(`since is a checkpoint of ${since.stream}, not of ${call.stream}`, call);
  }
  if (since.isPartial) {
    const message = "since is of a page that asked for all records and may lack some, because of " +
      "retention, a trim or maxBytes: if the newest records suffice, read with a finite last";
    refuse(message, call);
  }
  const positions = Object.entries(since.next ?? {}).map(([shard, next]) => {
    const log_id = since.logIds?.[shard] ?? "";
    const isValid = /^\d{1,9}$/.test(shard) && /^\d{1,16}$/.test(next) &&
      typeof log_id === "string";
    if (!isValid) refuse(needed, call);
    return { shard: Number(shard), offset: BigInt(next), log_id };
  });
  return { subjects: [...subjects], since: positions };
}

function refuse(message: string, { operation }: CheckedCall): never {
  throw new InvalidArgumentError({ message, operation });
}
