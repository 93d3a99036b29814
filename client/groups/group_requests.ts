// Infrequent group requests: dead letters, positions and state.

import type { Message } from "@felix/wire";
import type { Effect } from "../call/retry_policy.ts";
import type { FeatureName } from "../config/features.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Answered, ShardRequest } from "../routing/ask_shard.ts";
import type { CallOptions } from "../types.ts";
import { groupFields } from "./group_scope.ts";
import type { GroupFields, GroupScope } from "./group_scope.ts";

/** A request about one shard of a group. */
export interface GroupRequest<T extends Message["type"]> extends Pick<ShardRequest<T>, "check"> {
  /** Operation name for errors and hooks. */
  readonly operation: string;
  /** Feature that the broker must support. */
  readonly feature: FeatureName;
  /** Type of the response. */
  readonly answer: T;
  readonly effect: Effect;
  message(fields: GroupFields, requestId: bigint): Message;
}

/** Sends the request to the leader of one shard. */
export async function askGroup<T extends Message["type"]>(
  context: LeaderContext,
  scope: GroupScope,
  shard: number,
  request: GroupRequest<T>,
  options: CallOptions,
): Promise<Answered<T>> {
  const { operation, feature, effect } = request;
  return await askShard(context, scope.route, shard, {
    operation,
    feature,
    effect,
    check: (negotiated) => request.check?.(negotiated),
    answers: [request.answer],
    message: ({ request_id }) => request.message(groupFields(scope, shard), request_id),
  }, options);
}
