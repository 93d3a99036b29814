// Assignments and a `Quorum` stream for tests.

import type { Assignment, AssignmentChange } from "../metadata/assignment.ts";

/** Stream `orders`, of one shard, as the control plane lists it. */
export const QUORUM_STREAM = {
  tenant_id: "t1",
  namespace: "ns",
  stream: "orders",
  shards: 1,
  durable: true,
  incarnation: 4,
  consistency: "Quorum",
  retention: { max_age_seconds: null, max_size_bytes: null },
} as const;

/** An assignment of shard 0 of stream `name` to `a` at generation 1, with `changes` applied. */
export function assignmentOf(name: string, changes: Partial<Assignment> = {}): Assignment {
  return {
    tenant_id: "t1",
    namespace: "ns",
    stream: name,
    shard: 0,
    kind: "stream",
    leader: "a",
    replicas: [],
    generation: 1,
    state: "assigning",
    ...changes,
  };
}

/** The entry of the feed that announces an assignment. */
export function changeOf(seq: number, assignment: Assignment): AssignmentChange {
  return { seq, op: "updated", key: assignment, assignment };
}
