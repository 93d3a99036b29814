// Stored reports retain halt times, lost volumes and whether the replica set may change.

import { assertEquals } from "@std/assert";
import type { ReplicaReport } from "../model/records.ts";
import { keepReport, markLostReplica } from "./stored_report.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";

const { now, at } = (() => {
  const cluster = new Cluster(["a", "b"]);
  cluster.streams = [streamOf("s", { consistency: "Quorum", replication_factor: 2 })];
  cluster.pass();
  return { now: cluster.nowMillis, at: cluster.at("s") };
})();
const follower = at.replicas[0]!;

function reportOf(offset: number | null, changes: Partial<ReplicaReport> = {}): ReplicaReport {
  return {
    key: { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" },
    generation: 1,
    caught_up: [],
    offsets: offset === null ? {} : { [follower]: offset },
    leader_offset: 100,
    drained: false,
    halted: {},
    reported_at_millis: now,
    ...changes,
  };
}

Deno.test("stored report: a replica's first failure time is kept until it recovers [SH4]", () => {
  const halt = (since_millis: number) => ({
    halted: { [follower]: { reason: "diverged" as const, generation: 1, since_millis } },
  });
  const first = keepReport(undefined, reportOf(null, halt(5)), at);
  const second = keepReport(first, reportOf(null, halt(9)), at);
  const silent = keepReport(second, reportOf(null, { generation: 2 }), { ...at, generation: 2 });
  assertEquals([second.halted, silent.halted], [halt(5).halted, halt(5).halted]);
  assertEquals(keepReport(silent, reportOf(1), at).halted, {});
});

Deno.test("stored report: a replica that lost its volume needs a rebuild and has no offset", () => {
  const halted = { [follower]: { reason: "needs_bootstrap", generation: 1, since_millis: 7 } };
  const held = reportOf(100, { caught_up: [follower] });
  const marked = markLostReplica(held, at, follower, 7);
  assertEquals<unknown>([marked.caught_up, marked.offsets, marked.halted], [[], {}, halted]);
  const reached = keepReport(marked, reportOf(0, { caught_up: [follower] }), at, [follower]);
  assertEquals<unknown>([reached.caught_up, reached.offsets, reached.halted], [[], {}, halted]);
  const fresh = markLostReplica(undefined, at, follower, 7);
  assertEquals<unknown>([fresh.halted, fresh.reported_at_millis], [halted, 0]);
});

Deno.test("stored report: `settled` (a majority caught up) stays set within a generation", () => {
  const behind = keepReport(undefined, reportOf(99), at);
  const later = keepReport(behind, reportOf(100, { leader_offset: 500 }), at);
  const without = keepReport(later, reportOf(null, { leader_offset: 900 }), at);
  assertEquals([behind, later, without].map(({ settled }) => settled), [false, true, true]);
  const next = keepReport(without, reportOf(null, { generation: 2 }), at);
  assertEquals([next.settled, next.settling_offset], [false, 100]);
});
