// Events that trigger the leader's tasks immediately (spec/controlplane.md §9).

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { DEFAULT_PLACEMENT_POLICY } from "../placement/input.ts";
import { specOf, streamOf } from "../state/testing/machine_fixture.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { Heartbeats } from "./heartbeats.ts";
import { LeaderRequests } from "./leader_requests.ts";
import { LeaderLoops } from "./leader_loops.ts";
import { ShardPlacement } from "./shard_placement.ts";

/** An interval so long that no periodic run happens during a test. */
const NEVER_MS = 1_000_000;

async function open(nowMs = () => performance.now(), sweepIntervalMs = NEVER_MS) {
  const clocks = { nowMs, wallMs: () => Date.now() };
  const store = new MemoryStore(clocks.wallMs);
  const heartbeats = new Heartbeats(
    store,
    new LeaderRequests(store),
    DEFAULT_PLACEMENT_POLICY,
    clocks,
  );
  const placement = new ShardPlacement({
    ...clocks,
    store,
    policy: DEFAULT_PLACEMENT_POLICY,
    holder: "1",
    liveness: () => heartbeats.liveness,
  });
  const tenant = { tenant_id: "t1", display_name: "" };
  const signing_key = { kid: "k", private_key: "", public_key: "" };
  await store.write({ op: "create_tenant", tenant, signing_key });
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await store.write({ op: "create_namespace", namespace });
  for (const at of [1, 2, 3]) {
    const node_id = `n${at}`;
    const spec = specOf(`10.0.0.${at}:1`);
    const features = ["replicated_streams"];
    await store.write({ op: "register_node", node_id, features, spec, store_id: `${at}` });
  }
  const streams = [streamOf("a", { replication_factor: 3, consistency: "Quorum" })];
  await store.write({ op: "create_resources", streams, caches: [] });
  await placement.pass();
  const loops = new LeaderLoops({
    ...clocks,
    store,
    heartbeats,
    placement,
    defaultReplicationFactor: 1,
    initialBrokers: 0,
    sweepIntervalMs,
    reconcileIntervalMs: NEVER_MS,
    failed: (task, error) => {
      throw new Error(task, { cause: error });
    },
  });
  return { store, heartbeats, loops };
}

Deno.test("a shard leader that its followers cannot reach is replaced at once [FO5]", async () => {
  const { store, heartbeats, loops } = await open();
  const assignment = () => [...store.state.assignments.values()][0]!;
  const { leader, replicas } = assignment();
  for (const node_id of replicas) {
    await heartbeats.take({ node_id, incarnation: 1, suspects: [leader] });
  }
  await poll(() => assignment().leader !== leader);
  assertEquals([assignment().generation, assignment().replicas.includes(leader)], [2, true]);
  await loops.stop();
});

Deno.test("a shard fails over as soon as its leader's heartbeat expires [FO5]", async () => {
  let nowMs = 0;
  const { store, heartbeats, loops } = await open(() => nowMs, 1);
  const assignment = () => [...store.state.assignments.values()][0]!;
  const { leader, replicas } = assignment();
  await heartbeats.take({ node_id: leader, incarnation: 1, suspects: [] });
  // Advance the clock by the heartbeat timeout plus the extra wait before shards are reassigned.
  nowMs = 18_750;
  for (const node_id of replicas) await heartbeats.take({ node_id, incarnation: 1, suspects: [] });
  nowMs++;
  await poll(() => replicas.includes(assignment().leader));
  await loops.stop();
});

Deno.test("the next shard move starts as soon as the previous one ends", async () => {
  const { store, loops } = await open();
  const [assignment] = [...store.state.assignments.values()];
  const { generation, leader, replicas, stores: _, ...key } = assignment!;
  const put = (expected_generation: number, changes: object) =>
    store.write({
      op: "put_shard_assignments",
      writes: [{ assignment: { ...key, leader, replicas, ...changes }, expected_generation }],
      fence: store.state.placement.token,
    });
  const news = () => store.state.placementNews;
  const before = news();
  await put(generation, { successor: replicas[0], state: "draining" });
  assertEquals(news(), before);
  await put(generation + 1, { state: "assigning" });
  assertEquals(news(), before + 1);
  await loops.stop();
});

Deno.test("brokers do not expire because the control plane itself was stalled", async () => {
  let [nowMs, checks] = [0, 0];
  const { store, loops } = await open(() => (checks++, nowMs), 1);
  const liveAfter = async (ms: number) => {
    [nowMs, checks] = [nowMs + ms, 0];
    await poll(() => checks > 20, { what: "some sweeps" });
    return [...store.state.nodes.values()].filter(({ status }) => status.lifecycle === "live");
  };
  for (const ms of [0, 60_000, 5000, 5000, 5000]) assertEquals((await liveAfter(ms)).length, 3);
  assertEquals(await liveAfter(5000), []);
  await loops.stop();
});
