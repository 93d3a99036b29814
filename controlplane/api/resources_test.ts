// Streams and caches over HTTP: idempotent creation, batches and visibility. See
// spec/controlplane.md §4.2, §4.3.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { TestApi } from "./testing/api_fixture.ts";
import { STREAM } from "./testing/contract_rows_fixture.ts";

const PATH = "/v1/tenants/t1/namespaces/ns";

async function open(): Promise<{ api: TestApi; all: string }> {
  const api = await TestApi.open();
  const namespace = { tenant_id: "t1", namespace: "ns", display_name: "" };
  await api.store.write({ op: "create_namespace", namespace });
  const all = await api.token("t1", "stream.manage:tenant:t1", "cache.manage:tenant:t1");
  return { api, all };
}

Deno.test("creating a stream is idempotent for identical settings", async () => {
  const { api, all } = await open();
  const retention = { max_age_seconds: null, max_size_bytes: null };
  const made = await api.ask(`POST ${PATH}/streams`, all, STREAM);
  const { incarnation } = made.body;
  assertEquals(Number.isSafeInteger(incarnation) && incarnation > 0, true);
  const place = { tenant_id: "t1", namespace: "ns", replication_factor: 1, retention };
  const stream = { ...place, ...STREAM, as_created: true, incarnation };
  assertEquals(made, { status: 201, body: stream });
  assertEquals(await api.ask(`POST ${PATH}/streams`, all, STREAM), { status: 200, body: stream });
  const other = await api.ask(`POST ${PATH}/streams`, all, { ...STREAM, shards: 2 });
  assertEquals([other.status, other.body.code], [409, "conflict"]);
  assertStringIncludes(other.body.message, "shards");
  const jump = await api.ask(`POST ${PATH}/streams`, all, { ...STREAM, routing: "jump_hash" });
  assertEquals(jump.body.code, "not_finalized");
  for (
    const fixed of [{ shards: 9 }, { routing: "jump_hash" }, { region: "eu" }, { kind: "Queue" }]
  ) {
    const asked = { consistency: "Quorum", ...fixed };
    const refused = await api.ask(`PATCH ${PATH}/streams/orders`, all, asked);
    assertEquals([refused.status, refused.body.code], [409, "conflict"]);
  }
  const unchanged = { shards: STREAM.shards, routing: "modulo", region: null };
  const patch = { retention: { max_age_seconds: 60 }, ...unchanged };
  const patched = await api.ask(`PATCH ${PATH}/streams/orders`, all, patch);
  const longer = { ...retention, max_age_seconds: 60 };
  const changed = { ...stream, as_created: false, retention: longer };
  assertEquals(patched, { status: 200, body: changed });
  assertEquals((await api.ask(`GET ${PATH}/streams`, all)).body, { items: [changed] });
  assertEquals((await api.ask(`DELETE ${PATH}/streams/orders`, all)).status, 204);
  assertEquals((await api.ask(`GET ${PATH}/streams/orders`, all)).status, 404);
  assertEquals(api.store.state.streamFeed.nextSeq, 3);
  const logged = api.audited.filter(({ outcome }) => outcome === "ok");
  assertEquals(logged.map(({ event, object }) => [event, object]), [
    ["stream.create", "stream:t1/ns/orders"],
    ["stream.create", "stream:t1/ns/orders"],
    ["stream.patch", "stream:t1/ns/orders"],
    ["stream.delete", "stream:t1/ns/orders"],
  ]);
});

Deno.test("a batch of streams and caches is created atomically", async () => {
  const { api, all } = await open();
  const send = (streams: unknown[], caches: unknown[], token = all) =>
    api.ask(`POST ${PATH}/resources`, token, { streams, caches });
  const first = await send([STREAM], [{ cache: "a" }]);
  assertEquals([first.status, first.body.caches[0].status], [201, "created"]);
  const again = await send([STREAM], [{ cache: "a" }]);
  assertEquals([again.status, again.body.streams[0].status], [200, "unchanged"]);
  const clash = await send([{ ...STREAM, durable: false }], [{ cache: "b" }, {
    cache: "a",
    shards: 2,
  }]);
  assertEquals(clash.status, 409);
  assertStringIncludes(clash.body.message, "stream t1/ns/orders exists with another durable");
  assertStringIncludes(clash.body.message, "cache t1/ns/a exists with another shards");
  assertEquals(api.store.state.caches.size, 1);
  const many = Array.from({ length: 257 }, (_, at) => ({ cache: `c${at}` }));
  for (const caches of [[], many, [{ cache: "x" }, { cache: "x" }]]) {
    assertEquals((await send([], caches)).status, 400);
  }
  const one = await api.token("t1", "stream.manage:stream:t1/ns/orders");
  assertEquals((await send([STREAM], [], one)).status, 200);
  assertEquals((await send([STREAM], [{ cache: "a" }], one)).status, 403);
});

Deno.test("a caller sees only the resources that its permissions cover", async () => {
  const { api, all } = await open();
  for (const stream of ["a", "b", "c"]) {
    await api.ask(`POST ${PATH}/streams`, all, { ...STREAM, stream });
  }
  const one = await api.token("t1", "stream.manage:stream:t1/ns/b");
  const { items } = (await api.ask(`GET ${PATH}/streams?limit=1`, one)).body;
  assertEquals(items.map(({ stream }: { stream: string }) => stream), ["b"]);
  assertEquals((await api.ask(`GET ${PATH}/caches`, one)).status, 403);
  const elsewhere = "/v1/tenants/t1/namespaces/none/streams";
  assertEquals((await api.ask(`GET ${elsewhere}`, one)).status, 403, "he learns nothing");
  assertEquals((await api.ask(`GET ${elsewhere}`, all)).status, 404);
  const second = (await api.ask(`GET ${PATH}/streams?limit=2`, all)).body.next_cursor;
  assertEquals((await api.ask(`GET ${PATH}/streams?cursor=${second}`, all)).body.items.length, 1);
});

Deno.test("a reader of a stream can list it but not change it", async () => {
  const { api, all } = await open();
  const streams = `${PATH}/streams`;
  for (const stream of ["room-1", "audit"]) {
    await api.ask(`POST ${streams}`, all, { ...STREAM, stream });
  }
  const viewer = await api.token("t1", "stream.read:stream:t1/ns/room-*");
  const { items } = (await api.ask(`GET ${streams}`, viewer)).body;
  assertEquals(items.map(({ stream }: { stream: string }) => stream), ["room-1"]);
  const asked = [`GET ${streams}/room-1`, `GET ${streams}/audit`, `DELETE ${streams}/room-1`];
  const answers = await Promise.all(asked.map((route) => api.ask(route, viewer)));
  assertEquals(answers.map(({ status }) => status), [200, 403, 403]);
});
