// Group membership. Only voters count toward a majority, and consecutive memberships differ by at
// most one voter, so their majorities always overlap (Raft dissertation §4.1; spec/raft.md §5.9).

import { RaftError } from "../raft_error.ts";
import type { MemberId } from "./entry.ts";

/** A member and the address of its peer listener. */
export interface Member {
  readonly id: MemberId;
  /** The `host:port` of the member's peer listener. */
  readonly address: string;
}

/** A membership. The two lists are disjoint and sorted by id. */
export interface Configuration {
  /** Members that count toward elections and commits. */
  readonly voters: readonly Member[];
  /** Members that replicate the log but do not vote. */
  readonly learners: readonly Member[];
}

/** The empty membership, used until a member learns one. */
export const NO_CONFIGURATION: Configuration = { voters: [], learners: [] };

/** The quorum size. */
export function majorityOf({ voters }: Configuration): number {
  return (voters.length >> 1) + 1;
}

/** The highest value that a majority of the voters has reached; 0 without voters. */
export function reachedByMajority(
  configuration: Configuration,
  valueOf: (voter: MemberId) => number,
): number {
  const values = configuration.voters.map(({ id }) => valueOf(id)).sort((a, b) => b - a);
  return values[majorityOf(configuration) - 1] ?? 0;
}

export function isVoter({ voters }: Configuration, id: MemberId): boolean {
  return voters.some((member) => member.id === id);
}

export function membersOf({ voters, learners }: Configuration): readonly Member[] {
  return learners.length === 0 ? voters : [...voters, ...learners];
}

/** Encodes a membership deterministically, as JSON with sorted members. */
export function encodeConfiguration(configuration: Configuration): Uint8Array {
  const members = (list: readonly Member[]) =>
    [...list].sort((a, b) => a.id - b.id).map(({ id, address }) => ({ id, addr: address }));
  const { voters, learners } = configuration;
  return new TextEncoder().encode(
    JSON.stringify({ voters: members(voters), learners: members(learners) }),
  );
}

/** Inverse of `encodeConfiguration`; throws `corrupt` on any other input. */
export function decodeConfiguration(bytes: Uint8Array): Configuration {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  } catch (error) {
    throw new RaftError("corrupt", "a membership is not JSON", { cause: error });
  }
  const { voters, learners } = (value ?? {}) as { voters?: unknown; learners?: unknown };
  const configuration = { voters: membersIn(voters), learners: membersIn(learners) };
  const ids = membersOf(configuration).map(({ id }) => id);
  if (new Set(ids).size !== ids.length) {
    throw new RaftError("corrupt", "a membership names a member twice");
  }
  return configuration;
}

function membersIn(value: unknown): Member[] {
  if (!Array.isArray(value)) throw new RaftError("corrupt", "a membership without its members");
  return value.map((member: { id?: unknown; addr?: unknown } | null) => {
    const { id, addr } = member ?? {};
    if (!isMemberId(id) || typeof addr !== "string") {
      throw new RaftError("corrupt", "a membership names a member without id or address");
    }
    return { id, address: addr };
  });
}

/** Whether `value` can be a member's address: `host:port`. */
export function isAddress(value: unknown): value is string {
  return typeof value === "string" && /^[^\s/@?#]+:\d{1,5}$/.test(value);
}

/** Whether `value` can be a member's id: an integer from 1 to 2^31 - 1. */
export function isMemberId(value: unknown): value is MemberId {
  return Number.isInteger(value) && value as number >= 1 && value as number < 2 ** 31;
}
