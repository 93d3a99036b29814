// Commands for shard assignments and replica reports (spec/controlplane.md §8, §9). A write needs
// the newest fencing token and the current generation. Generations are never reused, even if a
// stream is deleted and recreated.

import type { ReplicaReport, ShardAssignment, ShardKey } from "../../model/records.ts";
import type { AssignmentWrite, Moment, ShardCommand } from "../command.ts";
import { bareShardKey, shardKey } from "../metadata.ts";
import type { Metadata } from "../metadata.ts";
import { learnerOf } from "../../placement/evidence.ts";
import { keepReport } from "../../placement/stored_report.ts";
import { carrySettled } from "../../placement/settled.ts";
import { CommandRefused } from "../command_refused.ts";
import type { RefusalCode } from "../command_refused.ts";
import { keyOf } from "../table.ts";

/** The outcome of one report (spec/controlplane.md §8). */
export type ReportOutcome =
  | "accepted"
  | "stale"
  | "not_leader"
  | "unassigned"
  | "future_generation";

/** The written assignment, or the reason it was refused. */
export type WriteOutcome =
  | ShardAssignment
  | { readonly code: RefusalCode; readonly message: string };

/** Allowed transitions of an assignment's state. */
const STATES = {
  assigning: ["assigning", "active", "draining"],
  active: ["active", "draining"],
  draining: ["draining", "assigning"],
};

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyShard(
  state: Metadata,
  command: ShardCommand,
  { nowMs, level }: Moment,
): unknown {
  const { placement } = state;
  switch (command.op) {
    case "take_placement_lease": {
      const { holder } = command;
      if (holder !== placement.holder) {
        state.placement = { ...placement, holder, token: placement.token + 1 };
      }
      return { token: state.placement.token };
    }
    case "set_moves_paused":
      state.placement = { ...placement, paused: command.paused };
      state.placementNews++;
      return { paused: command.paused };
    case "put_shard_assignments":
      return putAll(state, command, level);
    case "delete_shard_assignment": {
      const held = state.assignments.get(shardKey(command.key));
      if (held?.generation !== command.expected_generation) {
        throw new CommandRefused("stale_assignment", "the shard has been reassigned");
      }
      state.dropAssignment(held);
      return null;
    }
    case "record_replica_reports":
      return command.reports.map((report) =>
        record(state, command.node_id, stamped(report, nowMs))
      );
  }
}

/** Applies each write whose expected generation still matches; returns the outcomes. */
function putAll(
  state: Metadata,
  { writes, fence }: Extract<ShardCommand, { op: "put_shard_assignments" }>,
  level: number,
): WriteOutcome[] {
  const { placement } = state;
  if (fence !== placement.token) {
    throw new CommandRefused("fenced", `placement's token is ${placement.token}, not ${fence}`);
  }
  state.placement = { ...placement, token: placement.token + 1 };
  return writes.map((write) => {
    try {
      return putAssignment(state, write, level);
    } catch (error) {
      if (!(error instanceof CommandRefused)) throw error;
      return { code: error.code, message: error.message };
    }
  });
}

/** Writes one assignment at the shard's next generation. @throws {CommandRefused} */
export function putAssignment(
  state: Metadata,
  write: AssignmentWrite,
  level: number,
): ShardAssignment {
  const { assignment: { stores: _, ...wanted }, expected_generation } = write;
  const at = shardKey(wanted);
  const held = state.assignments.get(at);
  if ((held?.generation ?? null) !== expected_generation) {
    const generation = held?.generation ?? 0;
    throw new CommandRefused("stale_assignment", `the shard is at generation ${generation}`);
  }
  checkShape(state, wanted, held);
  const generation = (state.generations.get(at) ?? 0) + 1;
  const isPersistent = level >= 2 && isStoredOnDisk(state, wanted);
  const stores = isPersistent ? storesOf(state, wanted, write.is_anew ? undefined : held) : {};
  const assignment = { ...wanted, generation, ...stores };
  state.generations.set(at, generation);
  state.assignments.set(at, assignment);
  const report = state.reports.get(at);
  if (held !== undefined && report !== undefined && level >= 2) {
    state.reports.set(at, carrySettled(report, held, assignment));
  }
  // A move has ended, so wake placement: another may start.
  if (held !== undefined && isInProgress(held) && !isInProgress(assignment)) state.placementNews++;
  const key = bareShardKey(wanted);
  const op = held === undefined ? "assigned" : "updated";
  state.assignmentFeed.add((seq) => ({ seq, op, key, assignment }));
  return assignment;
}

/** Whether the shard's data is stored on disk. */
export function isStoredOnDisk(state: Metadata, key: ShardKey): boolean {
  const { kind, tenant_id, namespace, stream } = key;
  return kind === "cache" ||
    state.streams.get(keyOf(tenant_id, namespace, stream))?.durable === true;
}

/**
 * The id of each replica's data directory: the one in the stored assignment, else its broker's
 * current one. A new learner always gets the current one, even if it was already a member.
 */
function storesOf(
  state: Metadata,
  wanted: Omit<ShardAssignment, "generation">,
  held: ShardAssignment | undefined,
): Pick<ShardAssignment, "stores"> {
  const learner = learnerOf(wanted);
  const isNew = held !== undefined && learnerOf(held) !== learner;
  const stores = Object.fromEntries(
    [wanted.leader, ...wanted.replicas].sort().flatMap((node) => {
      const known = isNew && node === learner ? undefined : held?.stores?.[node];
      const store = known ?? state.nodes.get(node)?.status.store_id;
      return store === undefined ? [] : [[node, store]];
    }),
  );
  return Object.keys(stores).length === 0 ? {} : { stores };
}

function checkShape(
  state: Metadata,
  wanted: Omit<ShardAssignment, "generation">,
  held: ShardAssignment | undefined,
): void {
  const { leader, replicas, successor, joining, joining_is_learner, shard } = wanted;
  const isWhole = new Set(replicas).size === replicas.length && !replicas.includes(leader) &&
    (successor === undefined || replicas.includes(successor)) &&
    (joining === undefined ? !joining_is_learner : replicas.includes(joining));
  if (!isWhole) {
    const message = "an assignment repeats a node, or moves to one that is not among its replicas";
    throw new CommandRefused("invalid", message);
  }
  for (const node of [leader, ...replicas]) {
    if (!state.nodes.has(node)) throw new CommandRefused("not_found", `there is no node ${node}`);
  }
  if (shard >= shardsOf(state, wanted)) {
    throw new CommandRefused("not_found", `there is no shard ${shard} of ${wanted.stream}`);
  }
  if (held !== undefined && !STATES[held.state].includes(wanted.state)) {
    throw new CommandRefused("invalid", `a shard cannot go from ${held.state} to ${wanted.state}`);
  }
}

function shardsOf(state: Metadata, { tenant_id, namespace, stream, kind }: ShardKey): number {
  const table = kind === "stream" ? state.streams : state.caches;
  return table.get(keyOf(tenant_id, namespace, stream))?.shards ?? 0;
}

function stamped(
  report: Omit<ReplicaReport, "reported_at_millis">,
  nowMs: number,
): ReplicaReport {
  const halted = Object.entries(report.halted)
    .map(([node, replica]) => [node, { ...replica, since_millis: nowMs }]);
  return { ...report, halted: Object.fromEntries(halted), reported_at_millis: nowMs };
}

/** Brokers whose current data directory is not the one that holds their replica. */
function lostReplicas(state: Metadata, { stores = {} }: ShardAssignment): string[] {
  return Object.keys(stores).filter((node) =>
    state.nodes.get(node)?.status.store_id !== stores[node]
  );
}

function record(state: Metadata, node_id: string, report: ReplicaReport): ReportOutcome {
  const at = shardKey(report.key);
  const assignment = state.assignments.get(at);
  if (assignment === undefined) return "unassigned";
  if (assignment.leader !== node_id) return "not_leader";
  if (report.generation > assignment.generation) return "future_generation";
  if (report.generation < assignment.generation) return "stale";
  const held = state.reports.get(at);
  if (held !== undefined && held.generation === report.generation) {
    const before = held.leader_offset;
    const now = report.leader_offset;
    if (before !== undefined && now !== undefined && now < before) return "stale";
  }
  state.reports.set(at, keepReport(held, report, assignment, lostReplicas(state, assignment)));
  const cannotLead = Object.hasOwn(report.halted, node_id);
  if (isInProgress(assignment) || cannotLead) state.placementNews++;
  return "accepted";
}

/** Whether a leader move or replica set change is in progress. */
function isInProgress({ successor, joining, state }: ShardAssignment): boolean {
  return successor !== undefined || joining !== undefined || state === "draining";
}
