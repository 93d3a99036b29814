// What a call waits for before it is sent, and for how long (spec/client.md §15).

import { FEATURE_STREAM_READ } from "@felix/wire";
import { assertEquals, assertRejects } from "@std/assert";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { sleep } from "../../tests/support/poll.ts";
import { InvalidArgumentError, TimeoutError } from "../errors/classes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { connectTo } from "../testing/fixture.ts";
import { on } from "../testing/scripts.ts";

/** Delays the first `times` lookups of a shard count. */
function slowLookups(delayMs: number, times = Infinity) {
  let seen = 0;
  return {
    async message(_: unknown, { type }: { type: string }): Promise<boolean> {
      if (type === "stream_shards" && ++seen <= times) await sleep(delayMs);
      return type === "group_describe";
    },
  };
}

test("timeoutMs covers the validation, the creation and every request of a call", async () => {
  const script = { ...slowLookups(300), publish: () => true };
  await using broker = await ScriptedBroker.start(script, {
    memory: new MemoryBroker({ orders: 1 }),
  });
  await using client = await connectTo(broker);
  const validate = (value: unknown) => sleep(300).then(() => ({ value }));
  const schema = { "~standard": { version: 1, vendor: "test", validate } } as const;
  const typed = client.stream("orders", { create: true, schema });
  const limit = { timeoutMs: 1000 };
  for (const call of [() => typed.publish(1, limit), () => typed.group("g").describe(limit)]) {
    const startedMs = monotonicMs();
    await assertRejects(call, Error, "took longer than 1000 ms");
    assertEquals(Math.round((monotonicMs() - startedMs) / 100), 10);
  }
  await client.close({ drainMs: 0 });
});

test("a call that times out while it waits for the creation is never sent", async () => {
  const memory = new MemoryBroker({ orders: 1 });
  await using broker = await ScriptedBroker.start(slowLookups(300, 1), { memory });
  await using client = await connectTo(broker);
  const orders = client.stream("orders", { create: true });
  const late = assertRejects(() => orders.publish("late", { timeoutMs: 100 }), TimeoutError);
  const results = await Promise.all(["a", "b"].map((text) => orders.publish(text)));
  assertEquals([(await late).retryable, ...results.map(({ offset }) => offset)], [true, 0n, 1n]);
});

test("all handles of a stream keep call order, and only the refused one fails", async () => {
  const memory = new MemoryBroker({ orders: 1 });
  await using broker = await ScriptedBroker.start(slowLookups(300, 1), { memory });
  await using client = await connectTo(broker);
  const settled = await Promise.allSettled(
    [{ shards: 1 }, { shards: 2 }, true, false].map((create) =>
      client.stream("orders", { create }).publish("x")
    ),
  );
  const outcomes = settled.map((each) => "value" in each ? each.value.offset : each.reason.code);
  assertEquals(outcomes, [0n, "invalid_argument", 1n, 2n]);
});

test("inherited options and getters count like own members", async () => {
  await using broker = await ScriptedBroker.start({}, { memory: new MemoryBroker({ orders: 1 }) });
  await using client = await connectTo(broker);
  const signal = AbortSignal.abort(new RangeError());
  class Options {
    timeoutMs = 1000;
    get signal() {
      return signal;
    }
  }
  const inherited = Object.assign(Object.create({ signal }), { timeoutMs: 1000 });
  for (const options of [inherited, new Options()]) {
    await assertRejects(() => client.stream("orders").publish("x", options), RangeError);
    await assertRejects(() => client.stream("orders").read(options), RangeError);
  }
});

test("a call that waits uses the values that its arguments had", async () => {
  const payloads: string[] = [];
  const added = on("deno.job_add", (stream, { request_id, jobs }) => {
    for (const { payload } of jobs) payloads.push(new TextDecoder().decode(payload));
    stream.send({ type: "deno.job_added", request_id, jobs: jobs.map(() => ({ offset: 0n })) });
  });
  const memory = new MemoryBroker({ orders: 1 });
  memory.caches.set("c", new Map());
  await using broker = await ScriptedBroker.start(added, { memory });
  await using client = await connectTo(broker);
  const [queue, cache] = [client.queue("orders", { create: true }), client.cache("c")];
  const page = new class {
    number = 0;
  }();
  const bytes = new Uint8Array(1);
  await Promise.all([1, 2].flatMap((number) => {
    page.number = number;
    return [queue.add(page), cache.put(`${number}`, bytes.fill(number))];
  }));
  assertEquals(payloads, ['{"number":1}', '{"number":2}']);
  assertEquals([...(await cache.getMany(["1", "2"])).values()].map(([byte]) => byte), [1, 2]);
});

test("a batch of mixed subjects waits for the shard count, however slow it is", async () => {
  const memory = new MemoryBroker({ orders: 4 });
  await using broker = await ScriptedBroker.start(slowLookups(5000), { memory });
  await using client = await connectTo(broker);
  const records = [..."abcdefgh"].map((subject) => ({ payload: "", subject }));
  const publish = () => client.stream("orders").publishBatch(records);
  await assertRejects(publish, InvalidArgumentError, "records select several");
});

test("a read without a shard is refused once its stream was recreated with several", async () => {
  const memory = new MemoryBroker({ orders: 1 });
  const empty = on("stream_read", (stream, { request_id }) => {
    stream.send({ type: "stream_records", request_id, records: [], next_offset: 0n });
  });
  let shards = 1;
  const lookups = slowLookups(50);
  const counts = on("stream_shards", async (stream, message) => {
    await lookups.message(stream, message);
    stream.send({ type: "stream_shards_view", request_id: message.request_id, shards });
  });
  await using broker = await ScriptedBroker.start({
    message: async (...args) => await empty.message(...args) || await counts.message(...args),
  }, {
    memory,
    features: (DEFAULT_FEATURES | FEATURE_STREAM_READ) >>> 0,
  });
  await using client = await connectTo(broker);
  await client.stream("orders").read();
  shards = 2;
  await sleep(5000);
  await assertRejects(() => client.stream("orders").read(), InvalidArgumentError, "has 2 shards");
});
