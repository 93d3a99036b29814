// A model cluster for placement tests. It numbers and checks writes like the state machine, and its
// leaders report every live replica as in sync. It contains no placement rules.

import { BASELINE_FEATURES } from "@felix/service/internal";
import { assert, assertEquals } from "@std/assert";
import type {
  Cache,
  Lifecycle,
  Node,
  ReplicaReport,
  ShardAssignment,
  Stream,
} from "../../model/records.ts";
import { streamOf } from "../../state/testing/machine_fixture.ts";
import {
  DEFAULT_PLACEMENT_POLICY,
  type Impairment,
  type PlacementInput,
  type PlacementPolicy,
  type PlannedStep,
} from "../input.ts";
import { keepReport } from "../stored_report.ts";
import { plan } from "../plan.ts";
import { carrySettled } from "../settled.ts";
import { keyText } from "../shard.ts";

export { streamOf };

/** The settings of a stream with three replicas and Quorum consistency. */
export const QUORUM: Partial<Stream> = { consistency: "Quorum", replication_factor: 3 };

export interface BrokerOptions {
  readonly zone?: string;
  readonly region?: string;
  readonly maxShards?: number;
  readonly weight?: number;
  /** Whether the broker has a data directory; default true. */
  readonly hasStorage?: boolean;
}

/** A cache; by default with one shard and one replica. */
export function cacheOf(name: string, changes: Partial<Cache> = {}): Cache {
  return {
    tenant_id: "t1",
    namespace: "ns",
    cache: name,
    display_name: name,
    shards: 1,
    replication_factor: 1,
    consistency: "Leader",
    ...changes,
  };
}

/** The cluster; tests change it between passes. */
export class Cluster {
  nowMillis = 1_000_000_000;
  paused = false;
  policy: PlacementPolicy = { ...DEFAULT_PLACEMENT_POLICY };
  suspects: Record<string, string[]> = {};
  streams: Stream[] = [];
  caches: Cache[] = [];
  readonly drained = new Set<string>();
  readonly impaired = new Map<string, Impairment>();
  readonly backgroundFsync = new Map<string, Set<string>>();
  readonly nodes = new Map<string, Node>();
  readonly assignments = new Map<string, ShardAssignment>();
  readonly reports = new Map<string, ReplicaReport>();

  constructor(brokers: readonly string[] = []) {
    for (const id of brokers) this.join(id);
  }

  /** A broker registers, for the first time or again. */
  join(id: string, options: BrokerOptions = {}): void {
    const { zone, region = "local", maxShards, weight = 1, hasStorage = true } = options;
    this.nodes.set(id, {
      node_id: id,
      spec: {
        advertise_addr: "10.0.0.1:5001",
        region,
        ...(zone === undefined ? {} : { zone }),
        labels: {},
        capacity: { max_shards: maxShards ?? null, weight },
      },
      status: {
        features: BASELINE_FEATURES,
        lifecycle: "live",
        last_heartbeat_at_millis: this.nowMillis,
        registered_at_millis: this.nowMillis,
        incarnation: 1,
        ...(hasStorage ? { store_id: id } : {}),
      },
    });
  }

  /** Sets the brokers' lifecycle state, and `silentMs` since their last heartbeat. */
  set(lifecycle: Lifecycle, ids: readonly string[], silentMs = 0): void {
    for (const id of ids) {
      const node = this.nodes.get(id)!;
      const last_heartbeat_at_millis = this.nowMillis - silentMs;
      const status = { ...node.status, lifecycle, last_heartbeat_at_millis };
      this.nodes.set(id, { ...node, status });
    }
  }

  /** Marks brokers as down, with expired heartbeats. */
  kill(...ids: string[]): void {
    this.set("down", ids, 20_000);
  }

  /** Advances the clock; serving brokers send heartbeats. */
  wait(ms: number): void {
    this.nowMillis += ms;
    for (const [id, { status }] of this.nodes) {
      if (["live", "draining"].includes(status.lifecycle)) this.set(status.lifecycle, [id]);
    }
  }

  /** The planner input for the current state. */
  input(): PlacementInput {
    return {
      streams: this.streams,
      caches: this.caches,
      nodes: [...this.nodes.values()],
      assignments: [...this.assignments.values()],
      reports: [...this.reports.values()],
      policy: this.policy,
      paused: this.paused,
      nowMillis: this.nowMillis,
      drained: this.drained,
      impaired: this.impaired,
      backgroundFsync: this.backgroundFsync,
      suspects: this.suspects,
    };
  }

  /** Applies steps, checking that each was planned from the current generation. */
  apply(steps: readonly PlannedStep[]): void {
    for (const { key, assignment, expected_generation } of steps) {
      if (assignment === undefined) continue;
      const before = this.assignments.get(keyText(key));
      assertEquals(expected_generation, before?.generation ?? null);
      assertEquals(assignment.generation, (before?.generation ?? 0) + 1);
      checkShape(assignment);
      this.assignments.set(keyText(key), assignment);
      const report = this.reports.get(keyText(key));
      if (before === undefined || report === undefined) continue;
      this.reports.set(keyText(key), carrySettled(report, before, assignment));
    }
  }

  /** Runs one pass and applies it. Returns each step's action and reason, by `name/shard`. */
  pass(): Record<string, string> {
    const steps = plan(this.input());
    this.apply(steps);
    return Object.fromEntries(
      steps.map(({ key, action, reason }) => [
        `${key.stream}/${key.shard}`,
        reason === undefined ? action : `${action}: ${reason}`,
      ]),
    );
  }

  /**
   * Stores a leader's report on stream `name`. By default, live followers are in sync, and a leader
   * that has stopped writes for a move has replicated everything.
   */
  report(name: string, changes: Partial<ReplicaReport> = {}): void {
    for (const [text, assignment] of this.assignments) {
      const { leader, replicas, generation, state, ...rest } = assignment;
      if (rest.stream !== name) continue;
      const { tenant_id, namespace, stream, shard, kind } = rest;
      const isLive = (id: string) =>
        ["live", "draining"].includes(this.nodes.get(id)?.status.lifecycle ?? "left");
      if (!isLive(leader)) continue;
      const caught_up = replicas.filter(isLive).sort();
      const report: ReplicaReport = {
        key: { tenant_id, namespace, stream, shard, kind },
        generation,
        caught_up,
        offsets: Object.fromEntries(caught_up.map((id) => [id, 5000])),
        leader_offset: 5000,
        drained: state === "draining",
        halted: {},
        reported_at_millis: this.nowMillis,
        ...changes,
      };
      this.reports.set(text, keepReport(this.reports.get(text), report, assignment));
    }
  }

  /** Alternates passes and reports until convergence; returns how many passes wrote. */
  settle(maxPasses = 1000): number {
    for (let passes = 0; passes < maxPasses; passes++) {
      const steps = plan(this.input());
      if (steps.every(({ assignment }) => assignment === undefined)) return passes;
      this.apply(steps);
      this.wait(1000);
      for (const { stream } of this.streams) this.report(stream);
      for (const { cache } of this.caches) this.report(cache);
    }
    throw new Error(`no rest after ${maxPasses} passes`);
  }

  at(name: string, shard = 0): ShardAssignment {
    const found = [...this.assignments.values()].find((entry) =>
      entry.stream === name && entry.shard === shard
    );
    assert(found !== undefined, `${name}/${shard} has no assignment`);
    return found;
  }

  /** How many shards each broker leads. */
  leads(): Record<string, number> {
    const counts = Object.fromEntries([...this.nodes.keys()].map((id) => [id, 0]));
    for (const { leader } of this.assignments.values()) counts[leader]!++;
    return counts;
  }

  /** How many shards each broker leads or follows. */
  roles(): Record<string, number> {
    const counts = Object.fromEntries([...this.nodes.keys()].map((id) => [id, 0]));
    for (const { leader, replicas } of this.assignments.values()) {
      for (const id of [leader, ...replicas]) counts[id]!++;
    }
    return counts;
  }
}

/** Creates a cluster of `brokers` with one stream, `s`, and runs the planner once to place it. */
export function placed(brokers: readonly string[], changes: Partial<Stream> = {}): Cluster {
  const cluster = new Cluster(brokers);
  cluster.streams = [streamOf("s", changes)];
  cluster.pass();
  return cluster;
}

/** The leader and then the followers of the first shard of `s`. */
export function replicasOf(cluster: Cluster): string[] {
  return [cluster.at("s").leader, ...cluster.at("s").replicas];
}

/** Checks the state machine's invariants for an assignment (spec/controlplane.md §3). */
function checkShape(assignment: ShardAssignment): void {
  const { leader, replicas, successor, joining, replacing } = assignment;
  const about = JSON.stringify(assignment);
  assertEquals(new Set([leader, ...replicas]).size, replicas.length + 1, about);
  for (const id of [successor, joining, replacing]) {
    assert(id === undefined || replicas.includes(id), about);
  }
  assert(successor === undefined || joining === undefined, about);
  assert(replacing === undefined || joining !== undefined, about);
}
