// Gives up the oldest records of a shard (spec/client.md §5.9). A trim is a write at one offset:
// like one it is never sent again when its outcome is unknown.

import { toBytes } from "../internal/bytes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import { namedShard, requireOffset } from "../routing/shard_choice.ts";
import type { BytesLike, CallOptions, Offset } from "../types.ts";
import { conditionError } from "./publish_if.ts";

/** Settings of `StreamHandle.trim`. */
export interface TrimOptions extends CallOptions {
  /** Default 0. */
  readonly shard?: number;
  /** The shard's next offset; with another one nothing is trimmed. */
  readonly expectedOffset: Offset;
  /** For whoever asks for a trimmed record, as `CursorError.trimHeaders`: where a snapshot is. */
  readonly headers?: BytesLike;
}

/** What a trim did. */
export interface TrimResult {
  /** The offset that the trim itself took; `null`: there was nothing to trim. */
  readonly offset: Offset | null;
  /** Where reads begin now. */
  readonly oldest: Offset;
}

/** @throws {OffsetMismatchError} the shard's next offset is another one */
export async function trim(
  context: LeaderContext,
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
    ...(options.headers === undefined ? {} : { headers: toBytes(options.headers, operation) }),
  };
  const { answer, ...by } = await askShard(context, route, shard, {
    operation,
    feature: "headTrim",
    answers: ["trim_ok", "publish_refused"],
    idempotent: false,
    message: (fields) => ({ type: "trim_before", ...fields, ...members }),
  }, options);
  if (answer.type === "trim_ok") return { offset: answer.offset ?? null, oldest: answer.oldest };
  throw conditionError(answer, { operation, resource: `${route.resource}/${shard}`, ...by });
}
