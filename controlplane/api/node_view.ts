// Computes whether a broker is eligible for shards and routable (spec/controlplane.md §7.5). Pure.

import type { NodeHealth } from "../model/node_schemas.ts";
import type { Node } from "../model/records.ts";
import { isServing } from "../state/commands/node_commands.ts";

export interface NodeCondition {
  /** Whether new shards may be placed on it. */
  readonly eligible: boolean;
  /** Whether other brokers may forward to it. */
  readonly routable: boolean;
  /** Human-readable reasons why it is not eligible; empty if it is. */
  readonly reasons: string[];
  readonly heartbeat_age_ms: number;
}

/** Times used to decide whether a broker's heartbeat has expired. */
export interface NodeClock {
  readonly nowMs: number;
  readonly lastHeardMs: number;
  readonly expiryTimeoutMs: number;
}

/** Computes a broker's status at `nowMs`. */
export function conditionOf(
  node: Node,
  { nowMs, lastHeardMs, expiryTimeoutMs }: NodeClock,
  health?: NodeHealth,
): NodeCondition {
  const { spec: { capacity }, status: { lifecycle } } = node;
  const heartbeat_age_ms = Math.max(0, nowMs - lastHeardMs);
  const isFresh = heartbeat_age_ms <= expiryTimeoutMs;
  const reasons = [
    lifecycle === "draining" ? "it is draining" : null,
    lifecycle === "down" ? "it is down: it sent no heartbeat in time" : null,
    lifecycle === "left" ? "it has left" : null,
    !isFresh && isServing(node)
      ? `its last heartbeat is ${heartbeat_age_ms} ms old; ${expiryTimeoutMs} ms are allowed`
      : null,
    health?.clock?.is_wrong && isServing(node) ? "its clock is wrong" : null,
    health?.disk?.is_low && isServing(node) ? "its disk is full" : null,
    capacity.weight === 0 ? "its weight is 0" : null,
  ].filter((reason) => reason !== null);
  return {
    eligible: reasons.length === 0,
    routable: isFresh && isServing(node),
    reasons,
    heartbeat_age_ms,
  };
}
