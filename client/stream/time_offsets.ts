// Finds offsets by append time (spec/client.md §7.5). Rule: a reader that starts at a time misses
// no record that is appended while its start is being looked up.

import { CursorError } from "../errors/classes.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Route } from "../routing/route.ts";
import { namedShard, requireTime } from "../routing/shard_choice.ts";
import type { CallOptions, Offset } from "../types.ts";

const BEYOND_ANY_END = BigInt(Number.MAX_SAFE_INTEGER);

/** The first record that was appended at `time` or later; `null`: there is none yet. */
export async function offsetAt(
  context: LeaderContext,
  route: Route,
  time: Date,
  options: CallOptions & { readonly shard?: number },
  operation = "offsetAt",
): Promise<Offset | null> {
  const ms = requireTime(time, operation);
  const { answer } = await askShard(context, route, namedShard(options, operation), {
    operation,
    feature: "recordTimes",
    answers: ["offset_value"],
    effect: "read",
    message: (fields) => ({ type: "offset_for_time", ...fields, at_micros: BigInt(ms) * 1000n }),
  }, options);
  return answer.offset ?? null;
}

/** Where a reader of one shard starts so that it gets every record from `time` on. */
export async function startAt(
  context: LeaderContext,
  route: Route,
  time: Date,
  options: CallOptions & { readonly shard: number },
  operation: string,
  fetchEnd: () => Promise<Offset> = () => endOfShard(context, route, options, operation),
): Promise<Offset> {
  const found = await offsetAt(context, route, time, options, operation);
  if (found !== null) return found;
  // Search again after fetching the end, which may be past a record that has arrived meanwhile.
  const end = await fetchEnd();
  return await offsetAt(context, route, time, options, operation) ?? end;
}

/** The offset that a shard's next record will have. */
export function endOfShard(
  context: LeaderContext,
  route: Route,
  options: CallOptions & { readonly shard: number },
  operation: string,
): Promise<Offset> {
  return nearestOffset(context, route, BEYOND_ANY_END, options, operation);
}

/** The offset nearest to `from` in a shard's range, which the refusal of an empty read names. */
export async function nearestOffset(
  context: LeaderContext,
  route: Route,
  from: Offset,
  options: CallOptions & { readonly shard: number },
  operation: string,
): Promise<Offset> {
  const page = { from, end: from, max_records: 1, max_bytes: 1n };
  try {
    await askShard(context, route, options.shard, {
      operation,
      feature: "streamRead",
      answers: ["stream_records"],
      effect: "read",
      message: (fields) => ({ type: "stream_read", ...fields, ...page }),
    }, options);
    return from;
  } catch (error) {
    if (error instanceof CursorError) return error.available;
    throw error;
  }
}
