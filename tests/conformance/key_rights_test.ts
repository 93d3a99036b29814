// Permissions on one cache key or on a key prefix (spec/auth.md §9.2).

import { assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

const GET = { request_id: 1 };
const PUT = { value: btoa("v"), request_id: 1, ttl_ms: null };

/**
 * Returns a function that sends a cache request with a token limited to certain keys. Each request
 * uses a new stream, after a first request that switches the broker to its in-place JSON parser.
 */
async function holder(connection: RawConnection, namespace: string) {
  const cache = `cache:t1/${namespace}/sessions`;
  const token = await connection.broker.mintToken([
    ...["ann:*", "one", "x*y"].map((keys) => `cache.read:${cache}/${keys}`),
    ...["ann:*", "in/*"].map((keys) => `cache.write:${cache}/${keys}`),
    "cache.read:cache:t1/*/other",
  ]);
  const names = { tenant_id: "t1", namespace, cache: "sessions" };
  return async (type: string, rest: object, member = "type") => {
    const stream = await connection.stream(FULL_OFFER, token);
    await stream.ask({ type: "cache_get", ...names, key: "ann:", ...GET });
    const answer = await stream.ask({ type, ...names, ...rest });
    await stream.finish();
    return answer["code"] ?? answer[member];
  };
}

async function values(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const ask = await holder(connection, namespace);
  assertEquals(await ask("cache_shards", GET, "shards"), 1);
  // Non-ASCII keys bypass the in-place parser and use the full JSON codec.
  for (const key of ["ann:1", "ann:ä", "in/1", "in/ä"]) {
    assertEquals(await ask("cache_put", { key, ...PUT }), "cache_ok");
    const expected = key.startsWith("ann") ? PUT.value : null;
    assertEquals(await ask("cache_get", { key, ...GET }, "value"), expected ?? "forbidden");
    assertEquals(await ask("cache_delete", { key, ...GET }, "value"), expected);
  }
  assertEquals(await ask("cache_get", { key: "one", ...GET }), "cache_value");
  assertEquals(await ask("cache_put", { key: "one", ...PUT }), "forbidden");
  for (const key of ["ann", "one2", "*", "other", "xzy"]) {
    assertEquals(await ask("cache_get", { key, ...GET }), "forbidden", key);
    assertEquals(await ask("cache_delete", { key, ...GET }), "forbidden", key);
  }
}

async function onLogs(broker: DevBroker, namespace: string): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const ask = await holder(connection, namespace);
  for (const [key, expected] of [["ann:n", 4], ["in/n", 2], ["one", "forbidden"]]) {
    await ask("counter_add", { key, delta: 2, ...GET });
    assertEquals(await ask("counter_add", { key, delta: 2, ...GET }, "value"), expected);
  }
  for (
    const [key, sum, last] of [["ann:n", 6, 6], ["in/n", 2, undefined], [
      "one",
      "forbidden",
      "forbidden",
    ]]
  ) {
    assertEquals(
      await ask("deno.counter_add_expiring", { key, delta: 2, ttl_ms: 60_000, ...GET }, "value"),
      sum,
    );
    assertEquals(await ask("deno.counter_delete", { key, ...GET }, "value"), last);
  }
  assertEquals(await ask("counter_get", { key: "in/n", ...GET }), "forbidden");
  for (const filter of [{ key: "one" }, { prefix: "ann:" }, { prefix: "ann:x" }]) {
    assertEquals(await ask("cache_watch", filter), "cache_watch_started");
  }
  for (const filter of [{ key: "in/1" }, { prefix: "one" }, { prefix: "ann" }, { prefix: "" }]) {
    assertEquals(await ask("cache_watch", filter), "forbidden");
  }
}

testsOnOneBroker("key permissions on in-memory caches", {}, { values });
testsOnOneBroker("key permissions on durable caches", { durable: true }, {
  values,
  "counters and watches": onLogs,
});

testWithPermissions("a permission on cache `a/b` does not cover a key of cache `a`", async () => {
  await using folder = await temporaryFolder();
  const catalog = `${folder.path}/catalog.yml`;
  const namespaces = [{ name: "ns", caches: [{ name: "a" }, { name: "a/b" }] }];
  await Deno.writeTextFile(catalog, JSON.stringify({ tenants: [{ id: "t1", namespaces }] }));
  await using broker = await DevBroker.start({ catalog });
  await using connection = await RawConnection.connect(broker);
  const token = await broker.mintToken(["cache.read:cache:t1/ns/a/b"]);
  const stream = await connection.stream(FULL_OFFER, token);
  const get = { type: "cache_get", tenant_id: "t1", namespace: "ns", key: "b", ...GET };
  assertEquals((await stream.ask({ ...get, cache: "a/b" }))["type"], "cache_value");
  assertEquals((await stream.ask({ ...get, cache: "a" }))["code"], "forbidden");
});
