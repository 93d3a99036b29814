// One stream uses several caches and TTLs (spec/wire.md §4.6). Its requests stay on the broker's
// fast path, which a raw response shows, and each cache keeps its own values and permissions.

import { assertEquals } from "@std/assert";
import { testInMemory, testWithPermissions } from "../support/permissions.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { json, readJson, textOf } from "./frames.ts";
import { offerWithout, RawConnection, type RawStream } from "./raw_client.ts";

/** Client capabilities without entry versions, which a raw response cannot carry. */
const OFFER = offerWithout(0x0200_0000);
/** The bytes of a raw response before its value. */
const RAW_HEAD_BYTES = 9;

function catalogOf(names: readonly string[]) {
  const caches = names.map((name) => ({ name }));
  return { tenants: [{ id: "t1", namespaces: [{ name: "ns", caches }] }] };
}

function request(type: string, cache: string, key: string) {
  return { type, tenant_id: "t1", namespace: "ns", cache, key };
}

async function put(stream: RawStream, cache: string, key: string, ttl_ms: number | null = null) {
  const rest = { value: btoa(cache), request_id: 1, ttl_ms };
  const answer = await stream.ask({ ...request("cache_put", cache, key), ...rest });
  return answer["code"] ?? answer["type"];
}

/** Resolves to the value, after `raw` if it came as plain bytes, or to `null` or an error code. */
async function get(stream: RawStream, cache: string, key: string) {
  await stream.send(json({ ...request("cache_get", cache, key), request_id: 1, raw: true }));
  const frame = await stream.frame();
  if (frame.payload[0] === 0) return `raw ${textOf(frame.payload.subarray(RAW_HEAD_BYTES))}`;
  const { code, value } = readJson(frame);
  return typeof value === "string" ? atob(value) : code ?? value;
}

for (const durable of [false, true]) {
  const kind = durable ? "durable" : "in-memory";

  Deno.test(`gets of ${kind} caches in turn have raw responses`, async () => {
    const names = ["a", "b", "c"];
    await using broker = await DevBroker.start({ durable, catalog: catalogOf(names) });
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream(OFFER);
    for (const name of names) await put(stream, name, "k");
    for (const name of names) assertEquals(await get(stream, name, "k"), `raw ${name}`);
    await stream.finish();
  });

  testInMemory(`each put to ${kind} caches has its own TTL`, async () => {
    await using broker = await DevBroker.start({ durable, catalog: catalogOf(["a"]) });
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream(OFFER);
    await get(stream, "a", "first");
    const ttls = { long: 60_000, short: 1000, none: null, zero: 0 };
    for (const [key, ttlMs] of Object.entries(ttls)) await put(stream, "a", key, ttlMs);
    assertEquals(await get(stream, "a", "zero"), null);
    assertEquals(await get(stream, "a", "short"), "raw a");
    await sleep(1001);
    assertEquals(await get(stream, "a", "short"), null);
    assertEquals(await get(stream, "a", "long"), "raw a");
    assertEquals(await get(stream, "a", "none"), "raw a");
    await stream.finish();
  });
}

Deno.test("a stream's permissions on one cache do not apply to the next", async () => {
  await using broker = await DevBroker.start({ catalog: catalogOf(["a", "b", "c"]) });
  await using connection = await RawConnection.connect(broker);
  const token = await broker.mintToken([
    ...["a", "b"].map((name) => `cache.write:cache:t1/ns/${name}`),
    ...["a", "c"].map((name) => `cache.read:cache:t1/ns/${name}`),
  ]);
  const stream = await connection.stream(OFFER, token);
  const remove = async (cache: string) =>
    (await stream.ask({ ...request("cache_delete", cache, "k"), request_id: 1 }))["value"];
  assertEquals(await get(stream, "c", "k"), null);
  for (const name of ["a", "b"]) assertEquals(await put(stream, name, "k"), "cache_ok");
  assertEquals(await remove("a"), btoa("a"));
  assertEquals(await remove("b"), null);
  assertEquals(await put(stream, "c", "k"), "forbidden");
});

testWithPermissions("an open stream follows the caches of a reloaded catalog", async () => {
  await using folder = await temporaryFolder();
  const catalog = `${folder.path}/catalog.yml`;
  await Deno.writeTextFile(catalog, JSON.stringify(catalogOf(["a", "b"])));
  await using broker = await DevBroker.start({ catalog });
  await using connection = await RawConnection.connect(broker);
  const observer = await connection.stream(OFFER);
  const reload = async (names: string[], changed: string) => {
    await Deno.writeTextFile(catalog, JSON.stringify(catalogOf(names)));
    await broker.reloadCatalog();
    const exists = async () => await get(observer, changed, "k") !== "not_found";
    await poll(async () => await exists() === names.includes(changed), { what: "the reload" });
  };
  const token = await broker.mintToken([
    "cache.read:cache:t1/ns/a/k",
    "cache.read:cache:t1/ns/b",
    "cache.write:cache:t1/ns/b",
  ]);
  const stream = await connection.stream(OFFER, token);
  await put(stream, "b", "k");
  assertEquals(await get(stream, "a", "k"), null);

  await reload(["a"], "b");
  await reload(["a", "b"], "b");
  assertEquals(await get(stream, "b", "k"), null);
  await put(stream, "b", "new");
  assertEquals(await get(observer, "b", "new"), "raw b");

  // The permission on key `k` of cache `a` becomes one on the new cache.
  assertEquals(await get(stream, "a", "k"), null);
  await reload(["a", "b", "a/k"], "a/k");
  assertEquals(await get(stream, "a", "k"), "forbidden");
  await observer.finish();
});
