// Converts forwarded requests and responses to and from peer messages (spec/replication.md §3,
// §11). An unexpected response is never treated as a success.

import { forwardError, Kind } from "../../peers/mod.ts";
import type {
  ErrorName,
  ForwardMessage,
  PeerMessage,
  PeerOutcome,
  ShardRef,
} from "../../peers/mod.ts";
import type { NamedShard } from "../../server/cluster_view.ts";
import type {
  CacheForward,
  ForwardAnswer,
  ForwardDone,
  ForwardRefusal,
  ForwardRefused,
  ForwardRequest,
} from "../../server/forwarding/types.ts";

/** Builds the inter-broker message that forwards `request`, with the client's own token. */
export function forwardMessage(
  { tenant, namespace, name, shard }: NamedShard,
  generation: number,
  token: string,
  request: ForwardRequest,
): ForwardMessage {
  const ref = { tenant, namespace, name, shard, generation };
  if (request.kind === "publish") {
    const { blocks } = request;
    return {
      kind: blocks ? Kind.extendedForwardPublish : Kind.authorizedForwardPublish,
      shard: ref,
      ack: request.isAcked ? "on_commit" : "none",
      payloads: { count: request.count, parts: request.bodies },
      credential: token,
      ...(blocks ? { blocks } : {}),
    };
  }
  const { operation, key, ttlMs, value, condition } = request;
  return {
    kind: condition === null ? Kind.authorizedForwardCacheOp : Kind.conditionalForwardCacheOp,
    shard: ref,
    operation,
    key,
    // On the wire 0 means no expiry, but to clients it means immediate expiry.
    ttlMs: ttlMs === null ? 0n : BigInt(Math.max(1, ttlMs)),
    value,
    credential: token,
    condition: condition === null || condition === "told" ? "none" : condition,
  };
}

export function shardIn(message: ForwardMessage): NamedShard {
  const { tenant, namespace, name, shard }: ShardRef = message.shard;
  return { kind: "payloads" in message ? "stream" : "cache", tenant, namespace, name, shard };
}

export function requestIn(message: ForwardMessage): ForwardRequest {
  if ("payloads" in message) {
    const { ack, payloads: { count, parts: bodies }, blocks } = message;
    return {
      kind: "publish",
      isAcked: ack !== "none",
      count,
      bodies,
      ...(blocks ? { blocks } : {}),
    };
  }
  const { operation, key, ttlMs, value } = message;
  return {
    kind: "cache",
    operation,
    key,
    ttlMs: ttlMs === 0n ? null : Number(ttlMs),
    value,
    condition: conditionIn(message),
  };
}

function conditionIn(
  { kind, condition }: Exclude<ForwardMessage, { readonly payloads: unknown }>,
): CacheForward["condition"] {
  if (condition !== "none") return condition;
  return kind === Kind.conditionalForwardCacheOp ? "told" : null;
}

/** Builds the response message for the forwarded request `to`. */
export function answerMessage(
  to: ForwardMessage,
  answer: ForwardDone | ForwardRefused,
): PeerMessage {
  if (answer.kind === "refused") {
    const { code, detail } = answer;
    return forwardError(to, code === "unsupported" ? "unsupported_kind" : code, detail);
  }
  if (answer.kind === "published") {
    const { first } = answer;
    const count = "payloads" in to ? to.payloads.count : 0;
    // For an in-memory stream, or if nothing was written, report an empty offset range.
    if (first === null || count === 0) return { kind: Kind.forwardPublishOk, first: 1, last: 0 };
    return { kind: Kind.forwardPublishOk, first, last: first + count - 1 };
  }
  const { isApplied: applied, version, value } = answer;
  return to.kind === Kind.conditionalForwardCacheOp
    ? { kind: Kind.conditionalForwardCacheOk, applied, version, value }
    : { kind: Kind.forwardCacheOk, value };
}

/** Converts a peer's response, or the failure to get one, into a `ForwardAnswer`. */
export function answerIn(outcome: PeerOutcome): ForwardAnswer {
  if (typeof outcome === "string") {
    if (outcome === "shed" || outcome === "unreachable") return { kind: "unsent" };
    if (outcome === "disconnected" || outcome === "timed_out") return { kind: "lost" };
    return refused("malformed", "the request cannot be sent to the shard's broker");
  }
  switch (outcome.kind) {
    case Kind.forwardPublishOk: {
      const { first, last } = outcome;
      return { kind: "published", first: last < first ? null : first };
    }
    case Kind.forwardCacheOk:
      return { kind: "cached", isApplied: true, version: null, value: outcome.value };
    case Kind.conditionalForwardCacheOk: {
      const { applied: isApplied, version, value } = outcome;
      return { kind: "cached", isApplied, version, value };
    }
    case Kind.notLeader: {
      const { node, generation } = outcome;
      return { kind: "not_leader", leader: { node, generation } };
    }
    case Kind.forwardPublishError:
    case Kind.forwardCacheError:
      return refused(refusalIn(outcome.code), outcome.detail);
    default:
      return { kind: "lost" };
  }
}

function refused(code: ForwardRefusal, detail: string): ForwardRefused {
  return { kind: "refused", code, detail };
}

function refusalIn(code: ErrorName): ForwardRefusal {
  switch (code) {
    case "stale_route":
    case "unavailable":
    case "overload":
    case "unauthorized":
    case "malformed":
    case "storage_failed":
      return code;
    case "unsupported_kind":
    case "protocol_version":
      return "unsupported";
    default:
      // No broker returns the other codes for a forwarded request.
      return "storage_failed";
  }
}
