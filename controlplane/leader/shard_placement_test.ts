// Placement passes over real state: shards are placed, move as brokers change, and converge
// (spec/controlplane.md §9).

import { STANDARD_FEATURES } from "@felix/service/internal";
import { assertEquals } from "@std/assert";
import type { Stream } from "../model/records.ts";
import { DEFAULT_PLACEMENT_POLICY } from "../placement/input.ts";
import { countLacking, listReplication } from "../placement/listings.ts";
import { cacheOf } from "../placement/testing/placement_fixture.ts";
import type { Command } from "../state/command.ts";
import { specOf, streamOf } from "../state/testing/machine_fixture.ts";
import { MemoryStore } from "../store/memory_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { NodeLiveness } from "./node_liveness.ts";
import { ShardPlacement } from "./shard_placement.ts";

const LIVENESS = { heartbeatIntervalMs: 5000, expiryTimeoutMs: 15_000, regrantMarginMs: 3750 };

async function fleet(...nodes: readonly string[]): Promise<MemoryStore> {
  const store = new MemoryStore(() => 1_000_000);
  const tenant = { tenant_id: "t1", display_name: "" };
  const signing_key = { kid: "k", private_key: "", public_key: "" };
  await store.write({ op: "create_tenant", tenant, signing_key });
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await store.write({ op: "create_namespace", namespace });
  for (const node of nodes) await register(store, node);
  return store;
}

async function register(
  store: MemoryStore,
  node_id: string,
  features: readonly string[] = [],
): Promise<void> {
  const spec = specOf(`10.0.0.${node_id.slice(1)}:5001`);
  await store.write({ op: "register_node", node_id, features, spec, store_id: node_id });
}

async function create(store: MemoryStore, ...streams: Stream[]): Promise<void> {
  await store.write({ op: "create_resources", streams, caches: [] });
}

function passes(store: MetadataStore) {
  const liveness = new NodeLiveness(LIVENESS);
  const placement = new ShardPlacement({
    store,
    policy: DEFAULT_PLACEMENT_POLICY,
    holder: "1",
    liveness: () => liveness,
    nowMs: () => 50_000,
    wallMs: () => 1_000_000,
  });
  const lacking = () => Object.values(countLacking(listReplication(placement.input()).items));
  return { counters: placement.counters, pass: () => placement.pass(), lacking };
}

const leadersOf = (store: MemoryStore) =>
  [...store.state.assignments.values()].map(({ leader }) => leader);

Deno.test("new shards are spread over the fleet, then placement is idle", async () => {
  const store = await fleet("n1", "n2", "n3");
  await create(store, streamOf("a", { shards: 600, durable: false }));
  const { pass, counters } = passes(store);
  await pass();
  assertEquals([counters.written, store.state.placement.holder], [600, "1"]);
  const counts = Map.groupBy(leadersOf(store), (leader) => leader);
  assertEquals([...counts.values()].map(({ length }) => length), [200, 200, 200]);
  await pass();
  assertEquals([counters.written, counters.unplaceable], [600, 0]);
});

Deno.test("in-memory shards move off an expired broker; durable ones wait for it", async () => {
  const store = await fleet("n1");
  await create(store, streamOf("kept"), streamOf("memory", { durable: false }));
  const { pass, counters } = passes(store);
  await pass();
  assertEquals(leadersOf(store), ["n1", "n1"]);
  await register(store, "n2");
  await store.write({ op: "expire_nodes", nodes: [{ node_id: "n1", incarnation: 1 }] });
  await pass();
  assertEquals([leadersOf(store), counters.unplaceable + counters.waiting], [["n1", "n2"], 1]);
});

Deno.test("a placement pass without brokers places nothing", async () => {
  const store = await fleet();
  await create(store, streamOf("a"));
  const { pass, counters } = passes(store);
  await pass();
  assertEquals([counters.written, counters.unplaceable], [0, 1]);
});

Deno.test("without replication support, shards get no followers and do not move", async () => {
  const store = await fleet("n1");
  await create(store, streamOf("a", { shards: 4, replication_factor: 3 }));
  const { pass, counters } = passes(store);
  await pass();
  await register(store, "n2");
  await pass();
  assertEquals(leadersOf(store), ["n1", "n1", "n1", "n1"]);
  assertEquals([...store.state.assignments.values()].flatMap(({ replicas }) => replicas), []);
  assertEquals(counters.written, 4);
});

Deno.test("placement is idle until the state changes", async () => {
  const store = await fleet("n1");
  await create(store, streamOf("a"));
  const { pass, counters } = passes(store);
  await pass();
  await pass();
  const key = { tenant_id: "t1", namespace: "ns", stream: "a" };
  await store.write({ op: "delete_stream", key });
  await create(store, streamOf("a"));
  await pass();
  assertEquals([leadersOf(store), counters.written], [["n1"], 2]);
});

Deno.test("a placement plan is discarded on a Raft leader change or a pause", async () => {
  const store = await fleet("n1");
  await create(store, streamOf("a", { shards: 600, durable: false }));
  const { state } = store;
  const seen = {
    state,
    leads: true,
    reign: 1,
    barrier: () => Promise.resolve(),
    async write(command: Command) {
      const answer = await store.write(command);
      // Leadership changes after the first batch of 500 shards.
      if (command.op === "put_shard_assignments") Object.assign(seen, { reign: 2 });
      return answer;
    },
  };
  await passes(seen as unknown as MetadataStore).pass();
  assertEquals(state.assignments.size, 500);
  const pausing = {
    ...seen,
    reign: 3,
    async write(command: Command) {
      const answer = await store.write(command);
      await store.write({ op: "set_moves_paused", paused: true });
      return answer;
    },
  };
  await create(store, streamOf("b", { shards: 600, durable: false }));
  await passes(pausing as unknown as MetadataStore).pass();
  assertEquals(state.assignments.size, 1000);
});

Deno.test("replication is enabled by default only if all brokers support it", async () => {
  const store = await fleet();
  const [streams, caches] = ["replicated_streams", "replicated_caches"];
  for (const node of ["n1", "n2"]) await register(store, node, [streams!, "other"]);
  const { pass, counters, lacking } = passes(store);
  await pass();
  assertEquals([...store.state.features.entries()], [], "nothing is to be placed yet");
  const cache = cacheOf("c", { replication_factor: 2 });
  const stream = streamOf("a", { replication_factor: 3 });
  await store.write({ op: "create_resources", streams: [stream], caches: [cache] });
  await pass();
  assertEquals([...store.state.features.entries()], [[streams, true]]);
  const replicaSet = () =>
    [...store.state.assignments.values()].map(({ kind, replicas }) => [kind, replicas.length]);
  assertEquals(replicaSet(), [["cache", 0], ["stream", 1]]);

  for (const node of ["n1", "n2"]) await register(store, node, [streams!, caches!]);
  await pass();
  assertEquals(replicaSet(), [["cache", 0], ["stream", 1]], "that all could is not enough");
  await store.write({ op: "finalize_fleet_feature", feature: caches! });
  await pass();
  assertEquals(replicaSet(), [["cache", 1], ["stream", 1]]);
  assertEquals(counters.steps, { place: 2, restore: 1 });
  assertEquals(lacking(), [2, 2, 0], "the cache's copy is being made, the stream's has no broker");
});

Deno.test("a first stream gets its replicas, whenever in a pass it is created", async () => {
  for (let writes = 1, isCreated = true; isCreated; writes++) {
    const store = await fleet();
    for (const node of ["n1", "n2", "n3"]) await register(store, node, STANDARD_FEATURES);
    const write = store.write.bind(store);
    let left = writes;
    store.write = (async (command: Command) => {
      const result = await write(command);
      if (--left === 0) await create(store, streamOf("a", { replication_factor: 3 }));
      return result;
    }) as typeof store.write;
    await passes(store).pass();
    isCreated = left <= 0;
    const followers = [...store.state.assignments.values()].map(({ replicas }) => replicas.length);
    assertEquals(followers, isCreated ? [2] : [], `created after write ${writes}`);
  }
});
