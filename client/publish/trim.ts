// Removes a shard's oldest records (spec/client.md §5.9). A trim is a conditional write, so it is
// never retried when its outcome is unknown.

import { toBytes } from "../internal/bytes.ts";
import { logField } from "../groups/settle_request.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import { requireOneShard } from "../routing/implied_shard.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import { namedShard, requireOffset } from "../routing/shard_choice.ts";
import type { BytesLike, CallOptions, Offset } from "../types.ts";
import { conditionError } from "./publish_if.ts";

/** Settings of `StreamHandle.trim`. */
export interface TrimOptions extends CallOptions {
  /** The shard to trim; required if the stream has several. */
  readonly shard?: number;
  /** The shard's next offset; if it differs, nothing is trimmed. */
  readonly expectedOffset: Offset;
  /** The `logId` of the page that `expectedOffset` is from; the write fails in another log. */
  readonly logId?: string | undefined;
  /** Sent to readers of a trimmed offset as `CursorError.trimHeaders`, e.g. a snapshot location. */
  readonly headers?: BytesLike;
}

/** The result of a trim. */
export interface TrimResult {
  /** The offset of the trim's own log entry; `null` if there was nothing to trim. */
  readonly offset: Offset | null;
  /** The oldest readable offset after the trim. */
  readonly oldest: Offset;
}

/** Trims a shard. @throws {OffsetMismatchError} the shard's next offset differs */
export async function trim(
  context: LeaderContext & { readonly queries: Queries },
  route: Route,
  before: Offset,
  options: TrimOptions,
): Promise<TrimResult> {
  const operation = "trim";
  // JavaScript callers may omit the options.
  const expected_offset = requireOffset(options?.expectedOffset, "expectedOffset", operation);
  const shard = namedShard(options, operation);
  const members = {
    before: requireOffset(before, "before", operation),
    expected_offset,
    ...logField(options.logId),
    ...(options.headers === undefined ? {} : { headers: toBytes(options.headers, operation) }),
  };
  if (options.shard === undefined) await requireOneShard(context, route, operation, options);
  const { answer, ...by } = await askShard(context, route, shard, {
    operation,
    feature: "headTrim",
    answers: ["trim_ok", "publish_refused"],
    effect: "once",
    message: (fields) => ({ type: "trim_before", ...fields, ...members }),
  }, options);
  if (answer.type === "trim_ok") return { offset: answer.offset ?? null, oldest: answer.oldest };
  throw conditionError(answer, { operation, resource: `${route.resource}/${shard}`, ...by });
}
