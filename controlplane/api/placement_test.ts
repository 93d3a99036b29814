// Operator requests about shards, over HTTP (spec/controlplane.md §9.8).

import { assertEquals, assertMatch } from "@std/assert";
import { createApp } from "./app.ts";
import { placedApi } from "./testing/placed_fixture.ts";

const SHARD = { tenant_id: "t1", namespace: "ns", shard: 0, kind: "stream" };

Deno.test("a shard move is started once, listed and cancelled", async () => {
  const { api, manager, viewer, leader, other } = await placedApi();
  const move = async (more: object) => {
    const { status, body } = await api.ask("POST /v1/shard-moves", manager, {
      ...SHARD,
      stream: "a",
      destination: other,
      ...more,
    });
    return [status, body.step ?? body.code, body.dry_run];
  };
  assertEquals(await move({ destination: leader }), [409, "already_leader", undefined]);
  assertEquals(await move({ destination: "n7" }), [404, "unknown_node", undefined]);
  assertEquals(await move({ stream: "none" }), [404, "unknown_shard", undefined]);
  assertEquals(await move({ dry_run: true }), [200, "stage", true]);
  assertEquals((await api.ask("GET /v1/shard-moves", viewer)).body, { paused: false, items: [] });
  assertEquals(await move({}), [200, "stage", undefined]);
  assertEquals(await move({}), [409, "already_moving", undefined]);
  const { body: { items: [item] } } = await api.ask("GET /v1/shard-moves", viewer);
  assertEquals([item.stream, item.leader, item.destination, item.step], [
    "a",
    leader,
    other,
    "staged",
  ]);
  const cancel = `DELETE /v1/shard-moves/t1/ns/a/0`;
  assertEquals((await api.ask(cancel, manager)).body.step, "cancel");
  assertEquals((await api.ask(cancel, manager)).body.code, "not_moving");
});

Deno.test("an in-memory shard moves immediately", async () => {
  const { api, manager, viewer, other } = await placedApi();
  const wanted = { ...SHARD, stream: "m", destination: other };
  const { body } = await api.ask("POST /v1/shard-moves", manager, wanted);
  assertEquals([body.step, body.assignment.leader, body.assignment.generation], [
    "cut_over",
    other,
    2,
  ]);
  const query = `leader=${other}`;
  const { body: { items } } = await api.ask(`GET /v1/shard-assignments?${query}`, viewer);
  assertEquals(items.length, 1);
});

Deno.test("only an unavailable shard can be abandoned", async () => {
  const { api, manager, viewer, leader, other } = await placedApi();
  const abandon = () => api.ask("POST /v1/placement/abandon/t1/ns/a/0", manager);
  assertEquals((await abandon()).body.code, "not_stranded");
  api.nowMs += 20_000;
  await api.ask(`POST /v1/nodes/${other}/heartbeat`, manager, { incarnation: 1 });
  await api.store.write({ op: "expire_nodes", nodes: [{ node_id: leader, incarnation: 1 }] });
  const planOf = async () => (await api.ask("GET /v1/placement/plan", viewer)).body.items;
  assertEquals(
    (await planOf()).map(({ stream, action }: Record<string, string>) => [stream, action]),
    [["a", "unplaceable"], ["m", "place"]],
  );
  const { body: replicaSet } = await api.ask(
    "GET /v1/placement/replication?under_replicated=true",
    viewer,
  );
  assertEquals([replicaSet.under_replicated, replicaSet.items[0].unavailable], [2, true]);
  const { body } = await abandon();
  assertEquals([body.step, body.assignment.leader], ["discard", other]);
});

Deno.test("shard moves can be paused and resumed, and the plan shows the pause", async () => {
  const { api, manager, viewer } = await placedApi();
  assertEquals((await api.ask("POST /v1/placement/pause", manager)).body, { paused: true });
  assertEquals((await api.ask("GET /v1/placement/plan", viewer)).body.paused, true);
  assertEquals((await api.ask("POST /v1/placement/resume", manager)).body, { paused: false });
});

Deno.test("the advice and the update that add replicas both lead to quorum", async () => {
  const { api, viewer } = await placedApi();
  const { body } = await api.ask("GET /v1/fleet/findings", viewer);
  assertMatch(JSON.stringify(body), /--replication-factor 3 --consistency quorum/);
  const owner = await api.token("t1", "stream.manage:stream:t1/ns/*");
  const response = await createApp(api.options).request("/v1/tenants/t1/namespaces/ns/streams/a", {
    method: "PATCH",
    headers: { authorization: `Bearer ${owner}`, "content-type": "application/json" },
    body: JSON.stringify({ replication_factor: 3 }),
  });
  assertEquals((await response.json()).consistency, "Quorum");
  assertEquals(response.headers.get("x-felix-warnings"), null);
});
