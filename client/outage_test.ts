// A call waits out an outage until its own deadline, and its outcome is unknown only if a broker
// may have applied it (spec/client.md §12.5). The adapters and `getOrSet` fail fast instead.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { FEATURE_CACHE_CONDITIONAL } from "@felix/wire";
import type { JobAddMessage } from "@felix/wire";
import type { Transport } from "@felix/transport";
import { rateLimitStore } from "./adapters/express_rate_limit.ts";
import { keyvStore } from "./adapters/keyv.ts";
import {
  ConnectionError,
  LockLostError,
  OutcomeUnknownError,
  TimeoutError,
} from "./errors/classes.ts";
import { FelixError } from "./errors/felix_error.ts";
import type { BrokerStream } from "../tests/scripted/broker_stream.ts";
import { connectTo, until } from "./testing/fixture.ts";
import {
  DEFAULT_FEATURES,
  memoryTransport,
  ScriptedBroker,
} from "../tests/scripted/scripted_broker.ts";
import { monotonicMs } from "./runtime/runtime.ts";
import { on } from "./testing/scripts.ts";
import { test } from "../tests/scripted/virtual_time.ts";

function accept(stream: BrokerStream, { request_id, jobs }: JobAddMessage): void {
  const receipts = jobs.map((_, at) => ({ offset: BigInt(at) }));
  stream.send({ type: "deno.job_added", request_id, jobs: receipts });
}

test("an add waits until its own timeout, and is not sent after it", async () => {
  let isServed = false;
  const added: string[] = [];
  await using broker = await ScriptedBroker.start(on("deno.job_add", (stream, message) => {
    if (!isServed) return stream.refuse("shard_unavailable", "retry");
    added.push(...message.jobs.map(({ payload }) => new TextDecoder().decode(payload)));
    accept(stream, message);
  }));
  let onRetry = (): void => {};
  const hooks = { onRetry: () => onRetry() };
  await using client = await connectTo(broker, { reconnect: {}, requestTimeoutMs: 1000, hooks });
  const [queue, abort] = [client.queue("orders"), new AbortController()];
  const patient = queue.add(1, { timeoutMs: 60_000 });
  const usual = assertRejects(() => queue.add(2), FelixError);
  const cancelled = queue.add(3, { timeoutMs: 60_000, signal: abort.signal }).catch((e) => e);
  assert(["shard_unavailable", "timeout"].includes((await usual).code));
  // Cancel between two attempts: the outcome of an attempt in flight is unknown.
  onRetry = () => abort.abort("enough");
  assertEquals(await cancelled, "enough");
  isServed = true;
  await patient;
  assertEquals(added, ["1"]);
});

test("an add is refused only if every attempt was refused", async () => {
  const outcomes = { shard_unavailable: "forbidden", leadership_lost: "outcome_unknown" };
  for (const [first, outcome] of Object.entries(outcomes)) {
    const script = on("deno.job_add", (stream): void => {
      if (script.seen === 1) stream.refuse(first as keyof typeof outcomes, "retry");
      else stream.refuse("forbidden", "fatal");
    });
    await using broker = await ScriptedBroker.start(script);
    await using client = await connectTo(broker);
    const error = await assertRejects(() => client.queue("orders").add(1), FelixError);
    assertEquals(error.code, outcome);
  }
});

test("addMany is not retryable once it has added some of its jobs", async () => {
  let accepts = 1;
  await using broker = await ScriptedBroker.start(on("deno.job_add", (stream, message) => {
    if (accepts-- > 0) accept(stream, message);
    else stream.refuse("shard_unavailable", "retry");
  }));
  await using client = await connectTo(broker);
  const add = () => client.queue("orders").addMany(new Array(2000).fill({ data: 0 }));
  await assertRejects(add, OutcomeUnknownError);
  assertEquals((await assertRejects(add, FelixError)).code, "shard_unavailable");
});

test("a conditional write that is cancelled in flight has an unknown outcome", async () => {
  const abort = new AbortController();
  const features = (DEFAULT_FEATURES | FEATURE_CACHE_CONDITIONAL) >>> 0;
  const script = on("cache_put_if", () => abort.abort());
  await using broker = await ScriptedBroker.start(script, { features });
  await using client = await connectTo(broker);
  const put = () => client.cache("sessions").putIf("k", "v", "absent", { signal: abort.signal });
  await assertRejects(put, OutcomeUnknownError);
});

test("an adapter's request ends at its timeout", async () => {
  await using broker = await ScriptedBroker.start(on("cache_get", () => {}));
  await using client = await connectTo(broker);
  const store = keyvStore(client.cache("sessions"), { timeoutMs: 50 });
  assertEquals((await assertRejects(() => store.get("k"), TimeoutError)).timeoutMs, 50);
});

/** An empty cache that accepts every write, and is silent after `answered` requests. */
function silentAfter(answered: number): Promise<ScriptedBroker> {
  const entries = new Map<string, Uint8Array>();
  const script = on(["cache_get", "cache_put_if", "cache_delete_if"], (stream, message) => {
    if (answered-- <= 0) return;
    const { tenant_id, namespace, cache, key } = message;
    const common = { request_id: message.request_id!, version: 1n };
    if (message.type === "cache_put_if") entries.set(key, message.value.slice());
    const found = { tenant_id, namespace, cache, key, value: entries.get(key) ?? null };
    stream.send(
      message.type === "cache_get"
        ? { type: "cache_value", ...found, ...common }
        : { type: "cache_condition_result", applied: true, ...common },
    );
  });
  const features = (DEFAULT_FEATURES | FEATURE_CACHE_CONDITIONAL) >>> 0;
  return ScriptedBroker.start(script, { features });
}

test("getOrSet ends within 5 s, whichever of its requests is not answered", async () => {
  const outcomes = [];
  for (let answered = 0; answered < 6; answered++) {
    await using broker = await silentAfter(answered);
    await using client = await connectTo(broker);
    const startMs = monotonicMs();
    const call = client.cache("sessions").getOrSet("k", () => "v");
    outcomes.push(await call.then(() => "loaded", (error) => error.code));
    assert(monotonicMs() - startMs < 5100, `request ${answered}: ${monotonicMs() - startMs} ms`);
  }
  assertEquals(outcomes, ["timeout", "timeout", "timeout", "loaded", "loaded", "loaded"]);
});

test("withLock rejects as soon as its lock is lost, before the lease ends", async () => {
  await using broker = await silentAfter(1);
  await using client = await connectTo(broker);
  const startMs = monotonicMs();
  const call = client.cache("sessions").withLock(
    "k",
    ({ signal }) => new Promise((resolve) => signal.onabort = resolve),
  );
  await assertRejects(() => call, LockLostError);
  assert(monotonicMs() - startMs < 13_600, `${monotonicMs() - startMs} ms`);
});

test("the adapters and getOrSet fail fast while disconnected, and reconnect", async () => {
  let isDown = false;
  const connect: Transport["connect"] = (options) =>
    isDown ? Promise.reject(new Error("refused")) : memoryTransport.connect(options);
  const transport = { ...memoryTransport, connect };
  await using broker = await ScriptedBroker.start();
  await using client = await connectTo(broker, { transport, reconnect: {} });
  const cache = client.cache("sessions");
  const store = keyvStore(cache);
  isDown = true;
  broker.drop();
  await until(() => client.status.state === "disconnected");
  const calls = [
    () => store.get("k"),
    () => rateLimitStore(client.counters("sessions")).increment("k"),
    () => cache.getOrSet("k", () => "v"),
  ];
  for (const call of calls) await assertRejects(call, ConnectionError, "not sent");
  isDown = false;
  await until(() => (store.get("k").catch(() => {}), client.status.state === "connected"));
  assertEquals(await store.get("k"), undefined);
});
