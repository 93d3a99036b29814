// `withLock` and `tryLock` with two clients of one broker (spec/client.md §9.1).

import { assert, assertEquals, assertRejects } from "@std/assert";
import type { CacheHandle, FelixClient, LockContext, LockOptions } from "@felix/client";
import {
  AuthError,
  ClosedError,
  ConnectionError,
  InvalidArgumentError,
  LockLostError,
  OutcomeUnknownError,
  TimeoutError,
  UnsupportedError,
} from "@felix/client/errors";
import type { VersionedCache } from "@felix/client/internal";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep, within } from "../support/poll.ts";
import { stall } from "../support/virtual_clock.ts";
import { DevBroker } from "../support/servers.ts";

const keyOf = (name: string) => `${name}\u001fmutex`;
const about = { message: "injected", operation: "test" };
const unused = () => assert(false, "the function must not run");

/** Holds a lock until the test calls `finish`. */
async function hold(cache: CacheHandle, name: string, options: LockOptions = {}) {
  const entered = Promise.withResolvers<LockContext>();
  const { promise, resolve } = Promise.withResolvers<void>();
  const call = cache.withLock(name, (lock) => (entered.resolve(lock), promise), options);
  call.catch(entered.reject);
  return { lock: await entered.promise, finish: () => (resolve(), call) };
}

/** A handle whose conditional puts go through `around`, which gets their number, from 1. */
function intercepted(
  client: FelixClient,
  around: (put: () => Promise<unknown>, count: number) => Promise<unknown>,
): CacheHandle {
  const cache = client.cache("wide") as VersionedCache;
  const put = cache.putVersioned.bind(cache);
  let count = 0;
  cache.putVersioned = (...args) => around(() => put(...args), ++count) as ReturnType<typeof put>;
  return cache;
}

Deno.test("locks", async (test) => {
  await using broker = await DevBroker.start({ durable: true });
  await using first = await connectTo(broker);
  await using second = await connectTo(broker);
  const [a, b] = [first.cache("wide"), second.cache("wide")];
  const isFree = async (name: string) => await b.get(keyOf(name)) === null;

  await test.step("callers hold a lock one at a time, with rising fences", async () => {
    const fences: bigint[] = [];
    const add = async ({ fence }: LockContext) => {
      fences.push(fence);
      await a.put("sum", `${Number(await a.getText("sum")) + 1}`);
    };
    await Promise.all([a, b, a, b, a, b, a, b].map((cache) => cache.withLock("sum", add)));
    assertEquals(await a.getText("sum"), "8");
    assert(fences.every((fence, at) => at === 0 || fence > fences[at - 1]!));
    assertEquals((await a.keys()).keys, ["sum"]);
  });

  await test.step("a lock is apart from the key of its name and from getOrSet", async () => {
    assertEquals((await a.withLock("k", () => a.getOrSet("k", () => "four"))).length, 4);
    assertEquals(await a.withLock("k", () => a.getText("k")), "four");
  });

  await test.step("tryLock returns null while the lock is held", async () => {
    {
      await using lock = await a.tryLock("try");
      assertEquals(lock!.fence, (await a.entry(keyOf("try")))!.version);
      assertEquals([await a.tryLock("try"), await b.tryLock("try")], [null, null]);
      await lock!.release();
      await using next = await b.tryLock("try");
      await lock!.release();
      assert(!await isFree("try") && !lock!.signal.aborted && next!.fence > lock!.fence);
    }
    assert(await isFree("try"));
  });

  await test.step("a function's error is passed on, and frees the lock", async () => {
    await assertRejects(() => a.withLock("e", () => Promise.reject(new RangeError())), RangeError);
    assert(await isFree("e"));
  });

  await test.step("a renewal keeps the fence, also after unknown outcomes", async () => {
    let puts = 0;
    const cache = intercepted(first, async (put, count) => {
      const answer = await put();
      if ((puts = count) <= 2) throw new OutcomeUnknownError(about);
      return answer;
    });
    const { lock, finish } = await hold(cache, "renewed", { leaseMs: 3000 });
    const { fence } = lock;
    await poll(() => puts >= 3);
    assert(lock.fence === fence && fence < (await a.entry(keyOf("renewed")))!.version);
    await finish();
    assert(await isFree("renewed"));
  });

  await test.step("a put of unknown outcome that was not applied is sent again", async () => {
    const lose = () => Promise.reject(new OutcomeUnknownError(about));
    const cache = intercepted(first, (put, count) => count === 1 ? lose() : put());
    await (await cache.tryLock("again"))!.release();
    await assertRejects(() => intercepted(first, lose).tryLock("again"), OutcomeUnknownError);
  });

  await test.step("a lock that cannot be renewed is lost, with the cause", async () => {
    const cause = new ConnectionError("dial", about);
    const cache = intercepted(first, (put, count) => count > 1 ? Promise.reject(cause) : put());
    const { lock, finish } = await hold(cache, "cut", { leaseMs: 1500 });
    const fired = new Promise((resolve) => lock.signal.addEventListener("abort", resolve));
    // The function still runs, and does not block the next caller of its client.
    assert(await a.withLock("cut", ({ fence }) => lock.signal.aborted && fence > lock.fence));
    await fired;
    const error = await assertRejects(finish, LockLostError);
    assertEquals([error.code, error.cause], ["lock_lost", cause]);
  });

  await test.step("a stall past the lease loses the lock before any timer runs", async () => {
    let isAborted = false;
    const stalling = (lock: LockContext) => {
      stall(450);
      isAborted = lock.signal.aborted;
    };
    await assertRejects(() => a.withLock("stall", stalling, { leaseMs: 500 }), LockLostError);
    assert(isAborted);
  });

  await test.step("an answer that comes after the lease does not start the function", async () => {
    const cache = intercepted(first, async (put, count) => {
      const answer = await put();
      if (count === 1) await poll(() => isFree("late"));
      return answer;
    });
    assertEquals(await cache.withLock("late", () => isFree("late"), { leaseMs: 1000 }), false);
  });

  await test.step("a removed entry loses the lock, and the next holder's stays", async () => {
    for (const isRenewed of [true, false]) {
      const { lock, finish } = await hold(a, "gone", { leaseMs: isRenewed ? 1500 : 600_000 });
      await b.delete(keyOf("gone"));
      await using _next = await b.tryLock("gone");
      if (isRenewed) await poll(() => lock.signal.aborted);
      await assertRejects(finish, LockLostError);
      assert(!await isFree("gone"));
    }
  });

  await test.step("timeoutMs and signal end a wait, and the next caller continues", async () => {
    const { finish } = await hold(b, "wait");
    const abort = new AbortController();
    const ended = [
      assertRejects(() => a.withLock("wait", unused, { signal: abort.signal }), RangeError),
      assertRejects(() => a.withLock("wait", unused, { timeoutMs: 20 }), TimeoutError),
    ];
    const last = a.withLock("wait", () => "ran");
    await ended[1];
    abort.abort(new RangeError());
    await ended[0];
    await finish();
    assertEquals(await last, "ran");
  });

  const lineOf = async (name: string) =>
    (await b.getText(`${keyOf(name)}\u001fline`))?.split(" ") ?? [];

  await test.step("clients get a lock in order of arrival, before a busy one's next", async () => {
    await using stack = new AsyncDisposableStack();
    const { finish } = await hold(a, "fair");
    const order: string[] = [];
    const calls = [a.withLock("fair", () => order.push("busy"))];
    for (const [at, name] of ["x", "y", "z"].entries()) {
      const cache = stack.use(await connectTo(broker)).cache("wide");
      calls.push(cache.withLock("fair", () => order.push(name)));
      await poll(async () => (await lineOf("fair")).length > at);
    }
    await Promise.all([finish(), ...calls]);
    assertEquals(order, ["x", "y", "z", "busy"]);
    await poll(async () => (await a.keys({ prefix: "fair" })).keys.length === 0);
  });

  await test.step("a waiter that has given up leaves the line, and its reservation", async () => {
    for (const isReserved of [false, true]) {
      const { finish } = await hold(b, "left");
      const [cache, abort] = [first.cache("wide"), new AbortController()];
      const call = assertRejects(() => cache.withLock("left", unused, { signal: abort.signal }));
      await poll(async () => (await lineOf("left")).length === 1);
      // The waiter must not see its reservation.
      const [entry, aborted] = [cache.entry.bind(cache), Promise.withResolvers<void>()];
      cache.entry = (...args) => entry(...args).finally(() => aborted.promise);
      if (isReserved) await b.put(keyOf("left"), (await lineOf("left"))[0]!);
      abort.abort();
      aborted.resolve();
      await call;
      await poll(async () => (await lineOf("left")).length === 0);
      if (isReserved) await poll(() => isFree("left"));
      await (isReserved ? assertRejects(finish, LockLostError) : finish());
    }
  });

  await test.step("a crashed waiter delays the others only once", async () => {
    await b.put(`${keyOf("crashed")}\u001fline`, "ticket");
    await a.withLock("crashed", () => sleep(60));
    assertEquals([await b.getText(keyOf("crashed")), await lineOf("crashed")], ["ticket", []]);
    await a.withLock("crashed", () => sleep(60), { timeoutMs: 10_000 });
    assert(await isFree("crashed"));
  });

  await test.step("signal reaches a running function, which keeps the lock", async () => {
    const abort = new AbortController();
    const { lock, finish } = await hold(a, "stop", { signal: abort.signal });
    abort.abort("deploy");
    assertEquals([lock.signal.reason, await b.tryLock("stop")], ["deploy", null]);
    await finish();
  });

  await test.step("a caller that gives up during its put releases the lock", async () => {
    const abort = new AbortController();
    const applied = Promise.withResolvers<unknown>();
    const cache = intercepted(first, (put) => {
      abort.abort(new RangeError());
      return put().finally(() => applied.resolve(null));
    });
    const options = { signal: abort.signal, leaseMs: 600_000 };
    await assertRejects(() => cache.withLock("up", unused, options), RangeError);
    await applied.promise;
    await poll(() => isFree("up"));
  });

  await test.step("the waiters of one client share its requests and their failure", async () => {
    let puts = 0;
    const cache = intercepted(first, (put, count) => (puts = count, put()));
    await Promise.all(Array.from({ length: 20 }, () => cache.withLock("many", () => {})));
    assertEquals(puts, 20);
    const down = intercepted(first, () => Promise.reject(new ConnectionError("dial", about)));
    const calls = [down, a, a].map((each) => each.withLock("many", unused));
    await Promise.all(calls.map((call) => assertRejects(() => call, ConnectionError)));
  });

  await test.step("closing the client ends waits and holds; the lock then expires", async () => {
    const client = await connectTo(broker);
    const cache = client.cache("wide");
    const { lock, finish } = await hold(cache, "closed", { leaseMs: 600_000 });
    const waiter = assertRejects(() => cache.withLock("closed", unused), ClosedError);
    await client.close();
    assert(lock.signal.aborted && !await isFree("closed"));
    await waiter;
    await within(assertRejects(finish, LockLostError), "the end of the call");
    await assertRejects(() => cache.tryLock("closed"), ClosedError);
  });

  await test.step("closing the client during a put releases the lock", async () => {
    const client = await connectTo(broker);
    const cache = intercepted(client, async (put) => {
      const answer = await put();
      void client.close();
      await poll(async () => !await isFree("closing"));
      return answer;
    });
    await assertRejects(() => cache.tryLock("closing", { leaseMs: 600_000 }), ClosedError);
    await client.close();
    assert(await isFree("closing"));
  });

  await test.step("a grant on a key prefix covers the locks under it", async () => {
    const grant = (action: string) => `cache.${action}:cache:t1/default/wide/ann:*`;
    const token = await broker.mintToken(["read", "write"].map(grant));
    await using client = await connectTo(broker, { token });
    assertEquals(await client.cache("wide").withLock("ann:1", () => 1), 1);
    await assertRejects(() => client.cache("wide").withLock("bob:1", unused), AuthError);
  });

  await test.step("invalid arguments and unknown options are refused", async () => {
    const invalid = [{ leaseMs: 99 }, { leaseMs: NaN }, { leaseMs: Infinity }, { timeoutMs: 0 }];
    for (const options of invalid) {
      await assertRejects(() => a.withLock("x", unused, options), InvalidArgumentError);
    }
    await assertRejects(() => a.tryLock(undefined as never), InvalidArgumentError);
    await assertRejects(() => a.withLock("x", {} as never), InvalidArgumentError);
    const misspelled = { lease: 1 } as LockOptions;
    await assertRejects(() => a.withLock("x", unused, misspelled), InvalidArgumentError, "leaseMs");
  });

  await test.step("listings, watches and mirrors leave out the entries of locks", async () => {
    const prefix = "shown";
    await using _lock = await a.tryLock(prefix);
    await a.put(prefix, "v");
    await using watch = await a.watch({ prefix, retained: true });
    await using mirror = await a.mirror({ prefix });
    await mirror.ready;
    assertEquals([(await a.keys({ prefix })).keys, mirror.size], [[prefix], 1]);
    await a.delete(prefix);
    for await (const item of watch) {
      if (item.type !== "change") continue;
      assertEquals(item.key, prefix);
      if (item.value === null) break;
    }
    assertEquals((await a.keys({ prefix: `${prefix}\u001f` })).keys.length, 1);
  });
});

Deno.test("a cache in memory, which evicts entries, has no locks", async () => {
  await using broker = await DevBroker.start();
  await using client = await connectTo(broker);
  await assertRejects(() => client.cache("wide").withLock("x", unused), UnsupportedError);
});

Deno.test("conditional requests share one stream, and pass the other requests", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await connectTo(broker, { limits: { cacheInflight: 1 } });
  const cache = client.cache("wide");
  await Promise.all(Array.from({ length: 20 }, (_, at) => cache.withLock(`${at}`, () => {})));
  // After a hold of more than a turn, the release always reads the line of waiters.
  await cache.withLock("long", () => sleep(100));
  assertEquals(client.connections().reduce((sum, each) => sum + each.streams, 0), 1);
  let puts = 0;
  const burst = Array.from({ length: 200 }, () => cache.put("k", "v").then(() => puts++));
  assert(await cache.withLock("x", () => puts) < 100);
  await Promise.all(burst);
});
