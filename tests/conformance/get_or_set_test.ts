// `getOrSet` with two clients of one broker (spec/client.md §9).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { AuthError, InvalidArgumentError, TimeoutError } from "@felix/client/errors";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const text = async (value: Promise<Uint8Array>) => new TextDecoder().decode(await value);

/** A loader that blocks until the test releases it. */
function heldLoader() {
  const started = Promise.withResolvers<AbortSignal>();
  const { promise, resolve: finish, reject: fail } = Promise.withResolvers<string>();
  const load = (signal: AbortSignal) => (started.resolve(signal), promise);
  return { load, started: started.promise, finish, fail };
}

Deno.test("getOrSet", async (test) => {
  await using broker = await DevBroker.start({ durable: true });
  await using first = await connectTo(broker);
  await using second = await connectTo(broker);
  const [a, b] = [first.cache("wide"), second.cache("wide")];

  await test.step("concurrent getOrSet calls run the loader only once", async () => {
    let loads = 0;
    const load = () => sleep(50).then(() => `load ${++loads}`);
    const calls = [a, b, a, b, a].map((cache) => text(cache.getOrSet("k", load, { ttlMs: 1000 })));
    assertEquals(new Set(await Promise.all(calls)), new Set(["load 1"]));
    assertEquals((await a.keys()).keys, ["k"]);
    await poll(async () => await a.get("k") === null, { what: "the expiry" });
    await assertRejects(() => a.getOrSet("k", load, { lockMs: 0 }), InvalidArgumentError);
  });

  await test.step("getOrSet renews the lock while a slow loader runs", async () => {
    const slow = heldLoader();
    const call = text(a.getOrSet("slow", slow.load, { lockMs: 600 }));
    await slow.started;
    const waiter = text(b.getOrSet("slow", () => "second"));
    await sleep(1300);
    slow.finish("first");
    assertEquals([await call, await waiter], ["first", "first"]);
  });

  await test.step("a failed getOrSet loader rejects its callers and frees the lock", async () => {
    const { load, started, fail } = heldLoader();
    const calls = [load, () => "unused"].map((each) =>
      assertRejects(() => first.cache("wide").getOrSet("failed", each), RangeError)
    );
    await started;
    fail(new RangeError("no"));
    await Promise.all(calls);
    assertEquals((await a.keys({ prefix: "failed" })).keys, []);
  });

  await test.step("the error for an invalid loader result names the valid types", async () => {
    for (const [value, name] of [[{ id: 7 }, "object"], [null, "null"], [undefined, "undefined"]]) {
      const message = `the loader returned ${name}: return a string, such as JSON.stringify`;
      await assertRejects(
        () => a.getOrSet("odd", () => value as never),
        InvalidArgumentError,
        message,
      );
    }
    assertEquals((await a.keys({ prefix: "odd" })).keys, []);
  });

  await test.step("getOrSet takes over the lock of a crashed loader", async () => {
    const crashing = await connectTo(broker);
    const { load, started, finish } = heldLoader();
    const call = assertRejects(() => crashing.cache("wide").getOrSet("c", load, { lockMs: 300 }));
    await started;
    await crashing.close();
    assertEquals(await text(b.getOrSet("c", () => "second")), "second");
    finish("late");
    await call;
  });

  await test.step("getOrSet stores nothing after a concurrent write or a lost lock", async () => {
    const writes = [
      [(key: string) => b.put(key, "new"), "new"],
      [(key: string) => a.delete(key), null],
      [(key: string) => b.delete(key), null],
      [async (key: string) => b.deleteIf(key, (await b.putIf(key, "new", "absent"))!), null],
      [(key: string) => b.delete(`${key}\u001flock`), null],
    ] as const;
    for (const [at, [write, stored]] of writes.entries()) {
      const { load, started, finish } = heldLoader();
      const call = text(a.getOrSet(`w${at}`, load));
      await started;
      await write(`w${at}`);
      finish("stale");
      assertEquals([await call, await b.getText(`w${at}`)], [stored ?? "stale", stored]);
    }
  });

  await test.step("a caller that comes after another client's delete loads again", async () => {
    const { load, started, finish } = heldLoader();
    const early = text(a.getOrSet("late", load));
    await started;
    await b.delete("late");
    const late = text(a.getOrSet("late", () => "new"));
    finish("old");
    assertEquals([await early, await late, await b.getText("late")], ["old", "new", "new"]);
  });

  await test.step("callers keep the running load through their client's own invalidation", async () => {
    const writes = [
      (key: string) => a.delete(key),
      (key: string) => a.put(key, "new"),
      (prefix: string) => a.clear({ prefix }),
    ];
    for (const [at, write] of writes.entries()) {
      const { load, started, finish } = heldLoader();
      const first = text(a.getOrSet(`own${at}`, load));
      await started;
      const joined = text(a.getOrSet(`own${at}`, () => "again"));
      await write(`own${at}`);
      const late = text(a.getOrSet(`own${at}`, () => "new"));
      finish("old");
      assertEquals([await first, await joined, await late], ["old", "old", "new"]);
    }
  });

  await test.step("a client's own delete does not hide another client's from a caller", async () => {
    const { load, started, finish } = heldLoader();
    const early = text(a.getOrSet("both", load));
    await started;
    await b.delete("both");
    const late = text(a.getOrSet("both", () => "new"));
    await a.delete("both");
    finish("old");
    assertEquals([await early, await late], ["old", "new"]);
  });

  await test.step("a waiter runs its own loader after two others have failed", async () => {
    const lockKey = "down\u001flock";
    let loads = 0;
    await b.put(lockKey, "first");
    const call = text(a.getOrSet("down", () => `own ${++loads}`));
    for (const holder of ["second", "third"]) {
      await sleep(1000);
      assertEquals(loads, 0);
      await b.put(lockKey, holder);
    }
    assertEquals([await call, await b.get("down")], ["own 1", null]);
  });

  await test.step("getOrSet aborts a loader only when its last caller stops waiting", async () => {
    const { load, started } = heldLoader();
    const abort = new AbortController();
    const waiting = assertRejects(() => a.getOrSet("hung", load, { signal: abort.signal }));
    const signal = await started;
    await assertRejects(() => a.getOrSet("hung", load, { timeoutMs: 20 }), TimeoutError);
    assert(!signal.aborted);
    abort.abort();
    await waiting;
    assert(signal.aborted);
    assertEquals(await text(b.getOrSet("hung", () => "next", { timeoutMs: 5000 })), "next");
  });
});

Deno.test("getOrSet returns the loaded value if the broker is lost meanwhile", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker);
  const load = () => broker.kill().then(() => "loaded");
  assertEquals(await text(client.cache("wide").getOrSet("k", load)), "loaded");
});

Deno.test("getOrSet serves what the cache has no space for, and warns once", async () => {
  const caches = [{ name: "small", shards: 1, max_bytes: 1000 }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", caches }] }] };
  const env = { FELIX_TENANT_MAX_STORED_BYTES: "100000" };
  await using broker = await DevBroker.start({ durable: true, catalog, env });
  const warnings: string[] = [];
  const logger = { debug() {}, info() {}, error() {}, warn: (text: string) => warnings.push(text) };
  await using client = await connectTo(broker, { logger });
  const serve = async (bytes: number) =>
    assertEquals(
      (await client.cache("small").getOrSet("k", () => new Uint8Array(bytes))).length,
      bytes,
    );
  for (const bytes of [2000, 3000, 17_000_000]) await serve(bytes);
  await client.stream("events").publish(new Uint8Array(200_000));
  for (const bytes of [1, 2]) await serve(bytes);
  assertEquals(warnings.map((text) => /\((\w+)\)/.exec(text)?.[1]), [
    "limit_exceeded",
    "tenant_quota",
  ]);
  assertEquals(await broker.metric("felix_quota_refusals_total"), 2);

  const token = await broker.mintToken(["cache.read:cache:t1/default/small"]);
  await using reader = await connectTo(broker, { token });
  await assertRejects(() => reader.cache("small").getOrSet("k", () => "a"), AuthError);
});
