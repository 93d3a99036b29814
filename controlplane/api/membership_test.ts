// Broker registration, heartbeats and reports over HTTP (spec/controlplane.md §7, §8).

import { BASELINE_FEATURES } from "@felix/service/internal";
import { assertEquals } from "@std/assert";
import { shardKey } from "../state/metadata.ts";
import { placedApi } from "./testing/placed_fixture.ts";

const NODE = { node_id: "n9", region: "local" };

Deno.test("a broker registers, heartbeats and receives the cluster's settings", async () => {
  const { api, manager } = await placedApi([]);
  const broker = await api.token("ops", "node.manage:node:n9");
  const register = (advertise_addr: string, more = {}) =>
    api.ask("POST /v1/nodes", broker, { ...NODE, advertise_addr, ...more });
  const { body } = await register("10.0.0.9:5001", { features: ["b", "a"], store_id: "s1" });
  const { lifecycle, incarnation, features, store_id } = body.node.status;
  assertEquals([lifecycle, incarnation, features, store_id], ["live", 1, ["a", "b"], "s1"]);
  assertEquals([body.heartbeat_interval_ms, body.expiry_timeout_ms], [5000, 15_000]);
  assertEquals(body.node.spec.capacity, { max_shards: null, weight: 1 });
  assertEquals((await register("10.0.0.9:5001")).body.node.status.incarnation, 2);
  const beat = (incarnation: number) =>
    api.ask("POST /v1/nodes/n9/heartbeat", broker, { incarnation });
  assertEquals((await beat(2)).body.lifecycle, "live");
  assertEquals((await beat(1)).status, 409);
  await api.ask("POST /v1/nodes/n9/drain", manager);
  assertEquals((await beat(2)).body.lifecycle, "draining");
});

Deno.test("a broker may register only itself, and with valid addresses", async () => {
  const { api } = await placedApi([]);
  const broker = await api.token("ops", "node.manage:node:n9");
  const register = async (body: object) => {
    const answer = await api.ask("POST /v1/nodes", broker, { ...NODE, ...body });
    return [answer.status, answer.body.code];
  };
  const own = "10.0.0.9:5001";
  assertEquals(await register({ advertise_addr: own, node_id: "n8" }), [403, "forbidden"]);
  assertEquals(await register({ advertise_addr: own, node_id: "N 9" }), [400, "validation_error"]);
  for (
    const address of ["broker:5001", "10.0.0.9", "10.0.0.9:0", "[10.0.0.9]:1", "10.0.0.1:5001"]
  ) {
    assertEquals(await register({ advertise_addr: address }), [409, "conflict"], address);
  }
  assertEquals(await register({ advertise_addr: own, client_addr: "-x:1" }), [409, "conflict"]);
  const named = { advertise_addr: "[::1]:5001", client_addr: "broker-9.example:5000" };
  assertEquals(await register(named), [200, undefined]);
});

Deno.test("brokers that come back with each other's addresses are registered", async () => {
  const { api, manager } = await placedApi([]);
  const register = async (node_id: string, host: number) => {
    const body = { ...NODE, node_id, advertise_addr: `10.0.0.${host}:5001` };
    return (await api.ask("POST /v1/nodes", manager, body)).status;
  };
  assertEquals([await register("n8", 8), await register("n9", 9)], [200, 200]);
  assertEquals(await register("n8", 9), 503, "n9 may still be there");
  const nodes = ["n8", "n9"].map((node_id) => ({ node_id, incarnation: 1 }));
  await api.store.write({ op: "expire_nodes", nodes });
  assertEquals([await register("n8", 9), await register("n9", 8)], [200, 200]);
});

Deno.test("replica reports are accepted or rejected individually", async () => {
  const { api, manager, leader } = await placedApi([]);
  const shard = { tenant_id: "t1", namespace: "ns", stream: "a", shard: 0, kind: "stream" };
  const report = async (node: string, ...shards: object[]) => {
    const answer = await api.ask(`POST /v1/nodes/${node}/replica-status`, manager, { shards });
    return [answer.status, ...answer.body.shards.map((each: { outcome: string }) => each.outcome)];
  };
  const first = { ...shard, generation: 1, leader_offset: 7 };
  assertEquals(await report(leader, first), [200, "accepted"]);
  assertEquals(await report(leader, { ...first, leader_offset: 6 }), [409, "stale"]);
  assertEquals(await report("n9", first), [409, "not_leader"]);
  const others = [{ ...first, generation: 2 ** 60 }, { ...first, stream: "none" }, first];
  assertEquals(await report(leader, ...others), [
    409,
    "future_generation",
    "unassigned",
    "accepted",
  ]);
});

Deno.test("the listing shows replica progress only from the current generation", async () => {
  const { api, manager, viewer, leader } = await placedApi([]);
  const { state } = api.store;
  const held = [...state.assignments.values()].find(({ stream }) => stream === "a")!;
  state.assignments.set(shardKey(held), { ...held, replicas: ["n2", "n3", "n4"] });
  const replicaSet = async () => {
    const { body: { items } } = await api.ask("GET /v1/shard-assignments", viewer);
    return items.find(({ stream }: { readonly stream: string }) => stream === "a").copies;
  };
  assertEquals(await replicaSet(), undefined);
  const offsets = { [leader]: 9, n2: 7, n5: 1 };
  const { tenant_id, namespace, stream, shard, kind, generation } = held;
  const report = {
    ...{ tenant_id, namespace, stream, shard, kind, generation, leader_offset: 9 },
    replica_offsets: Object.entries(offsets).map(([node_id, durable_offset]) => ({
      node_id,
      durable_offset,
    })),
    halted: [{ node_id: "n3", reason: "diverged" }],
  };
  await api.ask(`POST /v1/nodes/${leader}/replica-status`, manager, { shards: [report] });
  assertEquals(await replicaSet(), [
    { node_id: leader, durable_offset: 9 },
    { node_id: "n2", durable_offset: 7 },
    { node_id: "n3", halted: "diverged" },
    { node_id: "n4" },
  ]);
  const next = { ...state.assignments.get(shardKey(held))!, generation: generation + 1 };
  state.assignments.set(shardKey(held), next);
  assertEquals(await replicaSet(), undefined);
});

Deno.test("a deregistration sent before a broker registered again is refused", async () => {
  const { api } = await placedApi([]);
  const broker = await api.token("ops", "node.manage:node:n9");
  const register = { ...NODE, advertise_addr: "10.0.0.9:5001" };
  for (let life = 0; life < 2; life++) await api.ask("POST /v1/nodes", broker, register);
  const leave = (incarnation: number) =>
    api.ask(`POST /v1/nodes/n9/deregister?incarnation=${incarnation}`, broker);
  assertEquals((await leave(1)).status, 409);
  assertEquals(api.store.state.nodes.get("n9")!.status.lifecycle, "live");
  assertEquals((await leave(2)).body.status.lifecycle, "left");
});

Deno.test("a machine's permission and its drain apply to all its workers", async () => {
  const { api, manager } = await placedApi([]);
  const machine = await api.token("ops", "node.manage:node:node-1");
  const ids = ["node-1", "node-1.worker-2", "node-2.worker-2"];
  const status = async (request: string, body?: object) =>
    (await api.ask(request, machine, body)).status;
  const registered = ids.map((node_id, at) =>
    status("POST /v1/nodes", { ...NODE, node_id, advertise_addr: `127.0.0.1:${5001 + 10 * at}` })
  );
  assertEquals(await Promise.all(registered), [200, 200, 403]);
  const states = () => ids.slice(0, 2).map((id) => api.store.state.nodes.get(id)!.status.lifecycle);
  await api.ask("POST /v1/nodes/node-1/drain", manager);
  assertEquals(states(), ["draining", "draining"]);
  await api.ask("PATCH /v1/nodes/node-1", manager, { lifecycle: "live" });
  await status("POST /v1/nodes/node-1/deregister");
  assertEquals(states(), ["left", "live"]);
  await status("POST /v1/nodes/node-1.worker-2/deregister");
  assertEquals(await Promise.all(ids.map((id) => status(`DELETE /v1/nodes/${id}`))), [
    403,
    204,
    403,
  ]);
});

Deno.test("a drain or removal outlasts restarts until an activation or deletion", async () => {
  const { api, manager, viewer } = await placedApi([]);
  const restart = async () => {
    await api.ask("POST /v1/nodes/n9/deregister", manager);
    await api.ask("POST /v1/nodes", manager, {
      ...NODE,
      advertise_addr: "10.0.0.9:5001",
      capacity: { weight: 0 },
    });
    await api.placement.pass();
    const { lifecycle } = api.store.state.nodes.get("n9")!.status;
    const isLastResort = lifecycle === "live" && api.placement.input().drained?.has("n9");
    const listed = isLastResort ? "draining" : lifecycle;
    const { body } = await api.ask(`GET /v1/nodes?lifecycle=${listed}`, viewer);
    assertEquals(body.items.at(-1).node.node_id, "n9");
    assertEquals((await api.ask("GET /v1/nodes/n9", viewer)).body.node.status.lifecycle, listed);
    return isLastResort ? "last resort" : lifecycle;
  };
  await restart();
  await api.ask("POST /v1/nodes/n9/drain?incarnation=1", manager);
  assertEquals(await restart(), "live");
  await api.ask("POST /v1/nodes/n9/drain", manager);
  await api.ask("POST /v1/nodes/n9/evict?dry_run=true", manager);
  assertEquals(await restart(), "last resort");
  await api.ask("POST /v1/nodes/n9/evict", manager);
  assertEquals(await restart(), "draining");
  await api.ask("POST /v1/nodes/n9/drain", manager);
  assertEquals(await restart(), "draining");
  await api.ask("PATCH /v1/nodes/n9", manager, { lifecycle: "live" });
  assertEquals(await restart(), "live");
  await api.ask("PATCH /v1/nodes/n9", manager, { lifecycle: "draining" });
  assertEquals(await restart(), "last resort");
  await api.ask("POST /v1/nodes/n9/evict", manager);
  await api.ask("POST /v1/nodes/n9/deregister", manager);
  await api.ask("DELETE /v1/nodes/n9", manager);
  assertEquals(await restart(), "live");
});

Deno.test("an upgraded cluster enables the baseline once all its brokers have it", async () => {
  const { api, manager, viewer } = await placedApi([]);
  const outdated = async () =>
    (await api.ask("GET /v1/fleet/findings", viewer)).body.items
      .filter(({ code }: { code: string }) => code === "broker_outdated").length;
  const enabled = () => [...api.store.state.features.entries()].map(([name]) => name);
  const nodes = [...api.store.state.nodes.values()];
  for (const [upgraded, { node_id, spec, status: { store_id } }] of nodes.entries()) {
    assertEquals([enabled(), await outdated()], [[], nodes.length - upgraded]);
    const features = [...BASELINE_FEATURES, "deno_0_12"];
    await api.ask("POST /v1/nodes", manager, { node_id, ...spec, store_id, features });
    await api.placement.pass();
  }
  assertEquals([enabled(), await outdated()], [BASELINE_FEATURES.toSorted(), 0]);
});
