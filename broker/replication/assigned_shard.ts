// Converts a control plane assignment into a replica set (spec/controlplane.md §3). Pure. Rule:
// learners do not count towards a majority.

import type { ShardKey } from "@felix/storage";
import type { ReplicaSet } from "./rules/check_sender.ts";

/** The fields of an assignment that replication uses. */
export interface ShardAssignment {
  readonly generation: number;
  readonly leader: string;
  readonly replicas: readonly string[];
  readonly state: string;
  readonly successor?: string;
  readonly successor_is_learner?: boolean;
  readonly joining?: string;
  readonly joining_is_learner?: boolean;
  readonly stores?: Readonly<Record<string, string>>;
  /** Only in a metadata snapshot: each replica's offset, as last reported by the leader. */
  readonly copies?: readonly { readonly node_id: string; readonly durable_offset?: number }[];
}

/** A shard, its replica set, and the data directory of each replica. */
export interface AssignedShard {
  readonly shard: ShardKey;
  readonly set: ReplicaSet;
  /** The destination of a move in progress; `null`: there is none. */
  readonly successor: string | null;
  /** The replica that is being added or rebuilt, if any. */
  readonly joining?: string;
  /** The id of the data directory that holds each replica, by broker. */
  readonly stores: Readonly<Record<string, string>>;
  /** By broker, the end offset of its main log as last reported to the control plane. */
  readonly reported?: Readonly<Record<string, number | undefined>>;
}

/** Builds the replica set of `shard` from its assignment. `isQuorum`: writes need a majority. */
export function assignedShard(
  shard: ShardKey,
  assignment: ShardAssignment,
  isQuorum: boolean,
): AssignedShard {
  const { generation, leader, replicas, state, successor, joining, stores, copies } = assignment;
  const learners = [
    assignment.successor_is_learner === true ? successor : undefined,
    assignment.joining_is_learner === true ? joining : undefined,
  ].filter((node) => node !== undefined);
  return {
    shard,
    set: {
      generation,
      leader,
      followers: replicas,
      learners,
      isQuorum,
      isDraining: state === "draining",
    },
    successor: successor ?? null,
    ...joining !== undefined && { joining },
    stores: stores ?? {},
    ...copies && {
      reported: Object.fromEntries(copies.map((each) => [each.node_id, each.durable_offset])),
    },
  };
}
