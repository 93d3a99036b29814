// Atomic commits, which write an event and changes to keyed state as one record, and reads of that
// state (spec/client.md §5.8). A commit whose outcome is unknown is never retried.

import { fromUtf8, requireText, routingKey, toBytes } from "../internal/bytes.ts";
import type { FeatureName } from "../config/features.ts";
import { logField } from "../groups/settle_request.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { askShard } from "../routing/ask_shard.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import { namedShard, requireOffset } from "../routing/shard_choice.ts";
import type { ShardChoice } from "../routing/shard_choice.ts";
import { shardOfKey } from "../routing/stream_routing.ts";
import type { Bytes, BytesLike, CallOptions, Offset } from "../types.ts";
import { conditionError } from "./publish_if.ts";

/** Settings of `StreamHandle.state`; `key` is the routing key that the commit was written with. */
export interface StateOptions extends CallOptions, ShardChoice {}

/** Settings of `StreamHandle.commit`; `key` selects the shard for the event and the state. */
export interface CommitOptions extends StateOptions {
  /** The state to change: new values by state key; `null` removes a key. */
  readonly changes?:
    | Readonly<Record<string, BytesLike | null>>
    | ReadonlyMap<string, BytesLike | null>;
  /** Write only if the shard's next offset equals this. Every write to the shard advances it. */
  readonly expectedOffset?: Offset;
  /** The `logId` of the page that `expectedOffset` is from; the write fails in another log. */
  readonly logId?: string | undefined;
}

/** Where a commit was written. */
export interface CommitResult {
  /**
   * Offset of the commit's event, which is also the version of every value that the commit wrote.
   */
  readonly offset: Offset;
  /** The shard that the commit was written to. */
  readonly shard: number;
}

/** A state value written by a commit. */
export interface StateValue {
  /** The value's bytes; `null` if there is no value. */
  readonly value: Bytes | null;
  /** Offset of the commit that wrote the value. */
  readonly version: Offset | null;
  /** Offset of the last commit that the response reflects; `null` if the shard has no commits. */
  readonly asOf: Offset | null;
  /** The value as UTF-8 text. */
  text(): string | null;
}

type Context = LeaderContext & { readonly queries: Queries };

/** Resolves `key` or `shard` to a shard, the request fields for it and the features they need. */
async function placeOf(context: Context, route: Route, options: StateOptions, operation: string) {
  const named = namedShard(options, operation);
  const key = routingKey(options.key, operation);
  const needs: FeatureName[] = key === null ? ["explicitShard"] : [];
  if (key === null) {
    return { shard: named, needs, members: { entity_key: new Uint8Array(0), shard: named } };
  }
  const shard = await shardOfKey(context, route, key, options);
  return { shard, needs, members: { entity_key: key } };
}

/**
 * Writes an event and state changes as one record.
 * @throws {OffsetMismatchError} the shard's next offset differs from `expectedOffset`
 */
export async function commit(
  context: Context,
  route: Route,
  payload: BytesLike,
  options: CommitOptions,
): Promise<CommitResult> {
  const operation = "commit";
  const { changes: given = {}, expectedOffset } = options;
  const event = toBytes(payload, operation);
  const pairs = Symbol.iterator in given ? [...given] : Object.entries(given);
  const changes = pairs.map(([name, value]) => {
    const key = requireText(name, "a state key", operation);
    return value === null
      ? { op: "delete" as const, key }
      : { op: "put" as const, key, value: toBytes(value, operation) };
  });
  const condition = expectedOffset === undefined
    ? null
    : { expected_offset: requireOffset(expectedOffset, "expectedOffset", operation) };
  const { shard, needs, members } = await placeOf(context, route, options, operation);
  const { answer, ...by } = await askShard(context, route, shard, {
    operation,
    feature: "atomicCommit",
    alsoNeeds: condition === null ? needs : [...needs, "publishConditional"],
    answers: ["commit_ok", "publish_refused"],
    effect: "once",
    message: ({ shard: _, ...names }) => ({
      type: "commit",
      ...names,
      ...members,
      event,
      changes,
      ...condition,
      ...logField(options.logId),
    }),
  }, options);
  if (answer.type === "commit_ok") return { offset: answer.offset, shard };
  throw conditionError(answer, { operation, resource: `${route.resource}/${shard}`, ...by });
}

/** Reads the value that commits have stored under one state key. */
export async function readState(
  context: Context,
  route: Route,
  name: string,
  options: StateOptions,
): Promise<StateValue> {
  const operation = "state";
  const key = requireText(name, "a state key", operation);
  const { shard, needs, members } = await placeOf(context, route, options, operation);
  const { answer } = await askShard(context, route, shard, {
    operation,
    feature: "atomicCommit",
    alsoNeeds: needs,
    answers: ["state_value"],
    effect: "read",
    message: ({ shard: _, ...names }) => ({ type: "state_get", ...names, ...members, key }),
  }, options);
  const { value, version = null, as_of: asOf = null } = answer;
  return { value, version, asOf, text: () => value === null ? null : fromUtf8(value) };
}
