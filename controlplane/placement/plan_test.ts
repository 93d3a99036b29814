// Where shards are placed, and how that changes when brokers join, leave, drain and return. The
// individual steps of a move are tested in `moves_test.ts`.

import { assert, assertEquals } from "@std/assert";
import { cacheOf, Cluster, placed, streamOf } from "./testing/placement_fixture.ts";
import { plan } from "./plan.ts";

const names = (count: number) => Array.from({ length: count }, (_, index) => `s${index}`);

Deno.test("plan: a new shard goes to the broker with the best rendezvous hash score", () => {
  const cluster = new Cluster(["broker-0", "broker-1", "broker-2"]);
  cluster.streams = [streamOf("orders", { shards: 3 })];
  cluster.caches = [cacheOf("users")];
  assertEquals(cluster.pass(), {
    "orders/0": "place",
    "orders/1": "place",
    "orders/2": "place",
    "users/0": "place",
  });
  const leaders = [0, 1, 2].map((shard) => cluster.at("orders", shard).leader);
  assertEquals(leaders, ["broker-2", "broker-0", "broker-0"]);
  assertEquals(cluster.at("users").leader, "broker-1");
  assertEquals(cluster.at("orders"), {
    tenant_id: "t1",
    namespace: "ns",
    stream: "orders",
    shard: 0,
    kind: "stream",
    leader: "broker-2",
    replicas: [],
    generation: 1,
    state: "assigning",
  });
  assertEquals(cluster.pass(), {});
});

Deno.test("plan: leaders are balanced, and followers are in other zones", () => {
  const cluster = new Cluster();
  for (const id of ["a1", "a2", "b1", "b2", "c1", "c2"]) cluster.join(id, { zone: id[0]! });
  cluster.streams = names(60).map((name) => streamOf(name, { replication_factor: 3 }));
  cluster.settle();
  assert(Object.values(cluster.leads()).every((count) => count === 10), `${cluster.leads()}`);
  for (const { leader, replicas } of cluster.assignments.values()) {
    assertEquals([leader, ...replicas].map((id) => id[0]).sort(), ["a", "b", "c"]);
  }
});

Deno.test("plan: a shard that cannot be placed is reported with the reason", () => {
  const cluster = new Cluster();
  cluster.streams = [streamOf("s")];
  assertEquals(cluster.pass(), { "s/0": "unplaceable: no live node" });
  cluster.join("a", { maxShards: 1, region: "east" });
  cluster.join("idle", { weight: 0 });
  cluster.streams = [streamOf("r", { region: "west" }), streamOf("s"), streamOf("t")];
  const full = "unplaceable: all nodes at max_shards";
  assertEquals(cluster.pass(), {
    "r/0": "unplaceable: no node in region west",
    "s/0": "place",
    "t/0": full,
  });
  cluster.policy = {
    ...cluster.policy,
    bridges: [{ source: "west", destination: "east" }],
  };
  assertEquals(cluster.pass(), { "r/0": full, "t/0": full });
  cluster.join("b", { region: "east" });
  assertEquals(cluster.pass(), { "r/0": "place", "t/0": "place" });
});

Deno.test("plan: durable shards go only to brokers with storage", () => {
  const cluster = new Cluster();
  for (const id of ["a", "b"]) cluster.join(id, { hasStorage: false });
  cluster.streams = [streamOf("kept"), streamOf("memory", { durable: false })];
  cluster.caches = [cacheOf("first")];
  const none = "unplaceable: no node with storage";
  assertEquals(cluster.pass(), { "first/0": "place", "kept/0": none, "memory/0": "place" });
  cluster.join("disk");
  cluster.streams = names(6).map((name) => streamOf(name, { replication_factor: 3 }));
  cluster.caches = [...cluster.caches, cacheOf("second")];
  cluster.pass();
  for (const { stream, leader, replicas } of cluster.assignments.values()) {
    if (!["first", "memory"].includes(stream)) assertEquals([leader, replicas], ["disk", []]);
  }
});

Deno.test("plan: a stream gains followers even while leader moves are disabled", () => {
  const cluster = new Cluster(["a"]);
  cluster.streams = names(4).map((name) => streamOf(name));
  cluster.pass();
  cluster.join("b");
  const steps = () => plan({ ...cluster.input(), movesLeaders: false });
  const waits = steps().map(({ action, reason }) => `${action}: ${reason}`);
  assertEquals([...new Set(waits)], ["waiting: moves not enabled"]);
  cluster.streams = cluster.streams.map((stream) => ({ ...stream, replication_factor: 2 }));
  for (const { stream } of cluster.streams) cluster.report(stream);
  assertEquals(steps().filter(({ action }) => action === "restore").length, 1);
});

Deno.test("plan: an in-memory shard moves at once off a draining or stopped broker", () => {
  for (const lifecycle of ["draining", "left", "down"] as const) {
    const cluster = placed(["a", "b", "c"], { durable: false, replication_factor: 2 });
    const { leader } = cluster.at("s");
    cluster.set(lifecycle, [leader]);
    assertEquals(cluster.pass(), { "s/0": "place" });
    const after = cluster.at("s");
    assert(![after.leader, ...after.replicas].includes(leader));
    assertEquals([after.replicas.length, after.generation], [1, 2]);
    assertEquals(cluster.pass(), {});
  }
});

Deno.test("plan: an in-memory shard stays on a draining broker when there is no other", () => {
  const cluster = placed(["a"], { durable: false });
  cluster.set("draining", ["a"]);
  assertEquals(cluster.pass(), { "s/0": "waiting: no destination" });
  cluster.kill("a");
  assertEquals(cluster.pass(), { "s/0": "unplaceable: no live node" });
});

Deno.test("plan: a single-replica durable shard waits for its broker [FO8]", () => {
  const cluster = new Cluster(["a", "b"]);
  cluster.streams = [streamOf("s")];
  cluster.caches = [cacheOf("c")];
  cluster.pass();
  const before = [cluster.at("s"), cluster.at("c")];
  cluster.set("left", ["a", "b"], 18_750);
  cluster.join("new");
  assertEquals(cluster.pass(), {
    "c/0": "waiting: leader stopping",
    "s/0": "waiting: leader stopping",
  });
  cluster.wait(1);
  const gone = "unplaceable: owner unavailable";
  assertEquals(cluster.pass(), { "c/0": gone, "s/0": gone });
  cluster.set("live", ["a", "b"]);
  assertEquals(cluster.pass(), {});
  assertEquals([cluster.at("s"), cluster.at("c")], before);
});

Deno.test("plan: a draining broker gives every shard away and takes none", () => {
  const cluster = new Cluster(["a", "b", "c", "d"]);
  cluster.streams = names(12).map((name, index) =>
    streamOf(name, {
      replication_factor: 1 + index % 3,
      consistency: index % 2 ? "Quorum" : "Leader",
      durable: index % 4 !== 0,
    })
  );
  cluster.settle();
  cluster.set("draining", ["b"]);
  cluster.settle();
  assertEquals(cluster.roles()["b"], 0);
});

Deno.test("plan: a new broker gets its share, and nothing else moves", () => {
  const cluster = new Cluster(["a", "b", "c"]);
  cluster.streams = names(30).map((name) => streamOf(name));
  cluster.settle();
  const before = new Map([...cluster.assignments].map(([text, { leader }]) => [text, leader]));
  cluster.join("d");
  cluster.settle();
  const moved = [...cluster.assignments].filter(([text, { leader }]) =>
    leader !== before.get(text)
  );
  assert(moved.every(([, { leader }]) => leader === "d"));
  assertEquals(moved.length, 6);
});

Deno.test("plan: a shard moves out of a region that it may no longer use", () => {
  const cluster = new Cluster();
  cluster.join("east", { region: "east" });
  cluster.policy = { ...cluster.policy, bridges: [{ source: "west", destination: "east" }] };
  cluster.streams = [streamOf("s", { region: "west" })];
  cluster.settle();
  cluster.join("west", { region: "west" });
  assertEquals(cluster.pass(), {});
  cluster.policy = { ...cluster.policy, bridges: [] };
  cluster.settle();
  assertEquals(cluster.at("s").leader, "west");
});

Deno.test("plan: scales to 100,000 placed or new shards", () => {
  const cluster = new Cluster(Array.from({ length: 10 }, (_, index) => `broker-${index}`));
  cluster.streams = names(100).map((name) => streamOf(name, { shards: 1000 }));
  cluster.pass();
  assertEquals(cluster.assignments.size, 100_000);
  assertEquals(cluster.pass(), {});
});
