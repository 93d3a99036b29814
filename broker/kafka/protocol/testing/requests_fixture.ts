// Limits and request bodies for tests of a group.

import type { GroupLimits, Request } from "../mod.ts";

export const SESSION_MS = 1000;
export const REBALANCE_MS = 3000;

export const LIMITS: GroupLimits = {
  maxMembers: 100,
  maxBytes: 100_000,
  minSessionTimeoutMs: 100,
  maxSessionTimeoutMs: 10_000,
  initialRebalanceDelayMs: 0,
};

/** Protocols whose metadata is their name. */
export function protocols(...names: string[]): Request<"JoinGroup">["protocols"] {
  return names.map((name) => ({ name, metadata: new TextEncoder().encode(name) }));
}

/** A consumer's first JoinGroup request, with `fields` changed. */
export function joinBody(fields: Partial<Request<"JoinGroup">>): Request<"JoinGroup"> {
  return {
    groupId: "g",
    sessionTimeoutMs: SESSION_MS,
    rebalanceTimeoutMs: REBALANCE_MS,
    memberId: "",
    groupInstanceId: null,
    protocolType: "consumer",
    protocols: protocols("range"),
    reason: null,
    ...fields,
  };
}

/** A SyncGroup request, which also serves as a Heartbeat request. */
export function syncBody(
  memberId: string,
  generationId: number,
  fields: Partial<Request<"SyncGroup">> = {},
): Request<"SyncGroup"> {
  return {
    groupId: "g",
    generationId,
    memberId,
    groupInstanceId: null,
    protocolType: null,
    protocolName: null,
    assignments: [],
    ...fields,
  };
}
