// Shard assignment routes (spec/controlplane.md §4, §6). Responses include the stream's routing,
// which is not stored with the assignment.

import type { OpenAPIHono } from "@hono/zod-openapi";
import { z } from "@hono/zod-openapi";
import type { HaltedCopy, Routing, ShardAssignment } from "../../model/records.ts";
import { shardKey } from "../../state/metadata.ts";
import type { AssignmentChange, Metadata } from "../../state/metadata.ts";
import { keyOf } from "../../state/table.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { AssignmentBody } from "../../model/feed_schemas.ts";
import { overCluster } from "../guards.ts";
import { afterOf, pageFrom, pageOf, PageQuery } from "../paging.ts";
import { json, routesOf } from "../route.ts";

/** An assignment as it is sent to brokers. */
export interface RoutedAssignment extends ShardAssignment {
  /** Absent for `modulo` routing and for caches. */
  readonly routing?: Routing;
  /** The leader registered with a different data directory than the one holding its replica. */
  readonly copy_missing?: true;
  /** Each replica as the leader last reported it; absent if this assignment has no report. */
  readonly copies?: readonly ReplicaStatus[];
}

interface ReplicaStatus {
  readonly node_id: string;
  /** One past the replica's last record on disk; absent if the leader has not reached it. */
  readonly durable_offset?: number;
  readonly halted?: HaltedCopy["reason"];
}

/** `assignment` with its stream's routing. */
export function routed(state: Metadata, assignment: ShardAssignment): RoutedAssignment {
  const { kind, tenant_id, namespace, stream } = assignment;
  if (kind === "cache") return assignment;
  const routing = state.streams.get(keyOf(tenant_id, namespace, stream))?.routing;
  return routing === undefined ? assignment : { ...assignment, routing };
}

/** Sets `copy_missing` if the leader's data directory has changed. */
function withReplicaStatus(state: Metadata, assignment: RoutedAssignment): RoutedAssignment {
  const { leader, stores } = assignment;
  const store = stores?.[leader];
  const isMissing = store !== undefined && store !== state.nodes.get(leader)?.status.store_id;
  return isMissing ? { ...assignment, copy_missing: true } : assignment;
}

/** Adds the reported progress of each replica to `assignment`, the leader first. */
export function reported(state: Metadata, assignment: RoutedAssignment): RoutedAssignment {
  const { leader, replicas, generation } = assignment;
  const report = state.reports.get(shardKey(assignment));
  if (report?.generation !== generation) return assignment;
  // Leaders report an unreplicated shard only when it is damaged, so ignore an empty report.
  const isSilent = Object.keys({ ...report.offsets, ...report.halted }).length === 0;
  if (replicas.length === 0 && isSilent) return assignment;
  const replicaSet = [leader, ...replicas].map((node_id): ReplicaStatus => {
    const durable_offset = report.offsets[node_id];
    const halted = report.halted[node_id]?.reason;
    return {
      node_id,
      ...(durable_offset === undefined ? {} : { durable_offset }),
      ...(halted === undefined ? {} : { halted }),
    };
  });
  return { ...assignment, copies: replicaSet };
}

/** Adds the stream's current routing to `change`. */
export function routedChange(state: Metadata, change: AssignmentChange): AssignmentChange {
  const { assignment } = change;
  return assignment === null ? change : { ...change, assignment: routed(state, assignment) };
}

export function addAssignmentRoute(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  routesOf(app, context, "Shards")("GET /v1/shard-assignments", {
    summary: "List shard assignments",
    guard: overCluster("node.view"),
    query: PageQuery.extend({ leader: z.string().optional() }),
    answers: { 200: json(pageOf(AssignmentBody), "Assignments by shard") },
  }, ({ query }) => {
    const { state } = context.store;
    const rows = state.assignments.under([], afterOf(query))
      .filter(({ leader }) => query.leader === undefined || leader === query.leader)
      .map((assignment) => reported(state, withReplicaStatus(state, routed(state, assignment))));
    return pageFrom(rows, query, shardKey);
  });
}
