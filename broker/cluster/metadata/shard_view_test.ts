// The reason reported for not serving a shard, in states that are hard to reproduce in a cluster.

import { assertEquals } from "@std/assert";
import type { ReplicaStatus } from "../../replication/mod.ts";
import { shardView } from "./shard_view.ts";
import type { KnownShard } from "./shard_view.ts";

const KNOWN: KnownShard = {
  self: "a",
  assignment: {
    ...{ kind: "stream", tenant_id: "t1", namespace: "ns", stream: "s", shard: 0 },
    ...{ leader: "a", replicas: ["b"], generation: 3, state: "active" },
  },
  isHeld: true,
  isServed: false,
  replica: null,
  leaseMs: 100,
};
const LEAD = { generation: 3, isDraining: false, isQuiesced: false, kept: 9, mark: 4 };

const replica = (given: Partial<ReplicaStatus>) => ({
  replica: { phase: null, failure: null, lead: null, ends: null, ...given },
});

Deno.test("a shard view gives the broker's role, the shard's phase and why it is unserved", () => {
  const lead = { ...LEAD, followers: [] };
  const rows: [Partial<KnownShard>, string][] = [
    [{ isServed: true }, "leader"],
    [{}, "leader opening opening"],
    [{ self: "b" }, "follower unassigned not_assigned_here"],
    [{ self: "b", ...replica({ failure: "damaged" }) }, "follower failed not_assigned_here"],
    [{ self: "c" }, "none unassigned not_assigned_here"],
    [{ isHeld: false }, "leader failed failed"],
    [replica({ phase: "failed", failure: "damaged" }), "leader failed failed"],
    [replica({ phase: "fencing" }), "leader fencing fencing"],
    [{ isServed: true, ...replica({ phase: "draining" }) }, "leader draining draining"],
    [{ leaseMs: 0, ...replica({ phase: "fencing", lead }) }, "leader active lease_lapsed"],
  ];
  for (const [given, expected] of rows) {
    const { role, phase, reason } = shardView({ ...KNOWN, ...given });
    assertEquals([role, phase, reason].join(" ").trim(), expected);
  }
});

Deno.test("a shard view distinguishes learners and halted replicas from followers", () => {
  const cursor = { next: 4, confirmed: 4, halted: null };
  const followers = [
    { node: "b", isVoter: false, isReached: true, cursor },
    { node: "c", isVoter: true, isReached: true, cursor: { ...cursor, halted: "diverged" } },
  ] as const;
  const { replicas } = shardView({ ...KNOWN, ...replica({ lead: { ...LEAD, followers } }) });
  assertEquals(replicas!.map(({ role, state, lag, halted }) => [role, state, lag, halted]), [
    ["learner", "copying", 5n, undefined],
    ["follower", "halted", 5n, "diverged"],
  ]);
});
