// Feeds over HTTP: literal paths, pages, long polls and lagging instances. See spec/controlplane.md
// §6, §17.

import { assert, assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { NOW } from "../auth/testing/token_lab.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import { shardOf, specOf, streamOf } from "../state/testing/machine_fixture.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { createApp } from "./app.ts";
import { StateWaiters } from "./state_waiters.ts";

/** A store that lags behind the other members until it is asked to catch up. */
class LaggingStore extends MemoryStore {
  onBarrier: () => Promise<void> = () => Promise.resolve();

  override barrier(): Promise<void> {
    return this.onBarrier();
  }
}

async function open(): Promise<{ api: TestApi; store: LaggingStore; viewer: string }> {
  const store = new LaggingStore(() => NOW * 1000);
  const api = await TestApi.open(store);
  return { api, store, viewer: await api.token("ops", "node.view:cluster:*") };
}

/** Assigns shard 0 of a stream that uses jump-hash routing to a broker. */
async function assign({ store }: TestApi): Promise<void> {
  const spec = specOf("10.0.0.1:5001");
  const features = ["jump_hash_routing"];
  await store.write({ op: "register_node", node_id: "n1", spec, features });
  await store.write({ op: "finalize_fleet_feature", feature: "jump_hash_routing" });
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await store.write({ op: "create_namespace", namespace });
  await store.write({ op: "create_resources", streams: [streamOf("a")], caches: [] });
  await store.write({
    op: "put_shard_assignments",
    writes: [{
      assignment: { ...shardOf("a"), leader: "n1", replicas: [], state: "assigning" },
      expected_generation: null,
    }],
    fence: store.state.placement.token,
  });
}

Deno.test("a change feed continues from the sequence number of its snapshot", async () => {
  const { api, viewer } = await open();
  const { body } = await api.ask("GET /v1/tenants/snapshot", viewer);
  assertEquals([body.items.length, body.next_seq], [2, 2]);
  const changes = async (feed: string, query: string) =>
    (await api.ask(`GET /v1/${feed}/changes?${query}`, viewer)).body;
  assertEquals((await changes("tenants", "since=1")).items.map(({ seq }: { seq: number }) => seq), [
    1,
  ]);
  for (const query of ["", "since=x", "since=-1"]) {
    assertEquals((await changes("tenants", query)).items.length, 2, query);
  }
  for (const feed of ["namespaces", "streams", "caches", "shard-assignments"]) {
    assertEquals(await changes(feed, ""), { items: [], next_seq: 0 });
    assertEquals((await api.ask(`GET /v1/${feed}/snapshot`, viewer)).body, {
      items: [],
      next_seq: 0,
    });
  }
});

Deno.test("a change feed page is size-limited and gives the next sequence number", async () => {
  const { api, viewer } = await open();
  const create = async (from: number, to: number) => {
    for (let at = from; at < to; at++) {
      const namespace = { tenant_id: "t1", namespace: `n${at}`, display_name: "" };
      await api.store.write({ op: "create_namespace", namespace });
    }
  };
  const page = async (since: number) => {
    const { body } = await api.ask(`GET /v1/namespaces/changes?since=${since}`, viewer);
    return [body.items.length, body.next_seq];
  };
  await create(0, 1000);
  assertEquals([await page(0), await page(1000)], [[1000, 1000], [0, 1000]]);
  await create(1000, 1001);
  assertEquals([await page(0), await page(1000)], [[1000, 1000], [1, 1001]]);
});

Deno.test("the assignment feed includes stream routing and supports long polls", async () => {
  const { api, viewer } = await open();
  const waiting = api.ask("GET /v1/shard-assignments/changes?since=0&wait_ms=20000", viewer);
  await assign(api);
  const { body } = await waiting;
  assertEquals([body.items[0].assignment.routing, body.next_seq], ["jump_hash", 1]);
  const listed = async (query: string) =>
    (await api.ask(`GET /v1/shard-assignments${query}`, viewer)).body.items;
  assertEquals([(await listed("?leader=n1"))[0].routing, await listed("?leader=n2")], [
    "jump_hash",
    [],
  ]);
  assertEquals((await listed("/snapshot")).length, 1);
  const empty = await api.ask("GET /v1/shard-assignments/changes?since=1&wait_ms=5", viewer);
  assertEquals(empty.body, { items: [], next_seq: 1 }, "time was up");
  const last = api.ask("GET /v1/shard-assignments/changes?since=1&wait_ms=20000", viewer);
  api.closing.abort();
  assertEquals((await last).body, { items: [], next_seq: 1 }, "the instance goes");
});

Deno.test("a member that is behind the requested feed position catches up first", async () => {
  const { api, store, viewer } = await open();
  store.onBarrier = async () => {
    const tenant = { tenant_id: "t3", display_name: "" };
    const signing_key = { kid: "k", private_key: "", public_key: "" };
    await store.write({ op: "create_tenant", tenant, signing_key });
  };
  const ask = (query: string) => api.ask(`GET /v1/tenants/${query}`, viewer);
  assertEquals((await ask("changes?since=3")).body, { items: [], next_seq: 3 });
  store.onBarrier = () => Promise.resolve();
  assertEquals((await ask("changes?since=9")).body, { items: [], next_seq: 3 }, "a reset");
  store.onBarrier = () => Promise.reject(new StoreUnavailable("nobody leads"));
  const { status, body } = await ask("changes?since=9");
  assertEquals([status, body.code], [503, "unavailable"]);
  assertEquals((await ask("snapshot?min_seq=3")).status, 200);
  const snapshot = ask("snapshot?min_seq=4");
  await store.write({ op: "delete_tenant", tenant_id: "t3" });
  assertEquals((await snapshot).body.next_seq, 4);
  api.closing.abort();
  assertEquals((await ask("snapshot?min_seq=5")).status, 503);
});

Deno.test("long polls are counted, and released when their client disconnects", async () => {
  const store = new MemoryStore(() => 0);
  const waiters = new StateWaiters(store, new AbortController().signal);
  const client = new AbortController();
  const never = (): boolean => false;
  const all = Array.from({ length: 1024 }, () => waiters.until(never, 60_000, client.signal));
  assertEquals(waiters.waiting, 1024);
  await waiters.until(never, 60_000, new AbortController().signal);
  client.abort();
  await Promise.all(all);
  assertEquals(waiters.waiting, 0);
  await waiters.until(never, 60_000, client.signal);
});

Deno.test("a client that disconnects ends its long poll", async () => {
  const { api, viewer } = await open();
  const app = createApp(api.options);
  const waiting: AbortSignal[] = [];
  const server = Deno.serve({ port: 0, onListen() {} }, (request) => {
    waiting.push(request.signal);
    return app.fetch(request);
  });
  const client = new AbortController();
  const url = `http://127.0.0.1:${server.addr.port}/v1/shard-assignments/changes?wait_ms=25000`;
  const headers = { authorization: `Bearer ${viewer}` };
  const answer = fetch(url, { headers, signal: client.signal }).catch(() => null);
  await poll(() => waiting.length === 1);
  client.abort();
  assertEquals(await answer, null);
  await poll(() => waiting[0]!.aborted);
  // Shutdown waits for all requests, so a leaked long poll would block it.
  await server.shutdown();
  assert(waiting.length === 1);
});
