// A member of a consumer group, its size, and the choice of a protocol that all members support.

import { KafkaError } from "../errors.ts";
import { parseFields } from "../messages/fields.ts";
import { MessageReader } from "../messages/reader.ts";
import type { Response } from "../messages/apis.ts";
import type { GroupProtocol, MemberSnapshot } from "./stored.ts";

/** Answers a JoinGroup request. */
export type JoinResponder = (response: Response<"JoinGroup">) => void;

/** Answers a SyncGroup request. */
export type SyncResponder = (response: Response<"SyncGroup">) => void;

export interface Member {
  /**
   * The member's persisted fields. Replaced, never mutated, so that snapshots can share the object.
   */
  stored: MemberSnapshot;
  joinWaiter: JoinResponder | null;
  syncWaiter: SyncResponder | null;
  /** When the session timer last restarted. The timer is paused while a join or sync is waiting. */
  lastSeenMs: number;
  /** Whether the member has sent SyncGroup in this generation. */
  hasSynced: boolean;
  /** False for a member restored from a snapshot, until its first request. */
  isConfirmed: boolean;
}

/** When the member's session expires; `Infinity` while it waits for the coordinator. */
export function sessionDeadlineMs(member: Member): number {
  if (member.joinWaiter !== null || member.syncWaiter !== null) return Infinity;
  return member.lastSeenMs + member.stored.sessionTimeoutMs;
}

/** The member's share of the group's size: its names, metadata and assignment. */
export function memberBytes(member: MemberSnapshot): number {
  const { memberId, groupInstanceId, clientId, clientHost, protocols, assignment } = member;
  return protocols.reduce(
    (sum, { name, metadata }) => sum + name.length + metadata.length,
    memberId.length + (groupInstanceId?.length ?? 0) + clientId.length + clientHost.length +
      assignment.length,
  );
}

/** Copies the metadata, which would otherwise keep a whole frame in memory. */
export function copyProtocols(protocols: readonly GroupProtocol[]): GroupProtocol[] {
  return protocols.map(({ name, metadata }) => ({ name, metadata: new Uint8Array(metadata) }));
}

/** Whether both lists have the same names and metadata in the same order. */
export function sameProtocols(a: readonly GroupProtocol[], b: readonly GroupProtocol[]): boolean {
  return a.length === b.length && a.every(({ name, metadata }, index) => {
    const other = b[index]!;
    return name === other.name && metadata.length === other.metadata.length &&
      metadata.every((byte, at) => byte === other.metadata[at]);
  });
}

/**
 * Each member votes for its first choice among the protocols that all support. Returns the one with
 * the most votes, or null if they have none in common.
 */
export function selectProtocol(
  members: readonly Pick<MemberSnapshot, "protocols">[],
): string | null {
  const common = members.map(({ protocols }) => new Set(protocols.map(({ name }) => name)))
    .reduce((a, b) => a.intersection(b));
  if (common.size === 0) return null;
  const votes = Map.groupBy(
    members,
    ({ protocols }) => protocols.find(({ name }) => common.has(name))!.name,
  );
  return [...votes].reduce((best, next) => next[1].length > best[1].length ? next : best)[0];
}

/** The fields with which every version of a consumer's protocol metadata begins. */
const SUBSCRIPTION = parseFields({ version: "int16", topics: "string[]" });

/** The topics in a consumer's protocol metadata; `null` if it is malformed. */
export function subscribedTopics(metadata: Uint8Array): readonly string[] | null {
  try {
    return new MessageReader(metadata, 0, false).structure(SUBSCRIPTION)["topics"] as string[];
  } catch (error) {
    if (error instanceof KafkaError) return null;
    throw error;
  }
}
