// Tests when a group poll shares a stream with other requests, and when it gets a dedicated one.

import { assert, assertEquals } from "@std/assert";
import type { Message } from "@felix/wire";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

test("polls of a shard with a backlog share a stream; long polls use their own", async () => {
  const streams = new Map<BrokerStream, bigint[]>();
  const memory = new MemoryBroker();
  memory.fill("orders", Array.from({ length: 20 }, (_, n) => `${n}`));
  await using broker = await ScriptedBroker.start({
    message(stream: BrokerStream, message: Message): boolean {
      if (message.type !== "group_poll") return false;
      const waits = streams.get(stream) ?? [];
      streams.set(stream, [...waits, message.wait_ms]);
      return false;
    },
  }, { memory });
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  const take = async (): Promise<string[]> =>
    (await group.poll({ maxRecords: 1, waitMs: 1000 })).map((claim) => claim.text());
  const seen = await take();
  seen.push(...(await Promise.all(Array.from({ length: 19 }, take))).flat());
  assertEquals(new Set(seen).size, 20);
  assertEquals([...streams.values()].map((waits) => waits.length), [1, 19]);
  // The first poll finds nothing on the shared stream and then long-polls; the second long-polls at
  // once.
  assertEquals([await take(), await take()], [[], []]);
  const [waiting, shared] = [...streams.values()];
  assertEquals([waiting!.length, shared!.length], [3, 20]);
  assert(waiting!.every((wait) => wait > 0n) && shared!.every((wait) => wait === 0n));
  broker.memory.fill("orders", ["late"]);
  assertEquals(await take(), ["late"]);
});

test("an ack and the next poll are sent in order on one stream", async () => {
  const asked: [string, BrokerStream][] = [];
  const memory = new MemoryBroker();
  memory.fill("orders", ["a", "b", "c"]);
  await using broker = await ScriptedBroker.start({
    message(stream: BrokerStream, { type }: Message): boolean {
      if (type.startsWith("group_")) asked.push([type, stream]);
      return false;
    },
  }, { memory });
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  let jobs = await group.poll({ maxRecords: 1 });
  for (const text of ["b", "c"]) {
    [jobs] = await Promise.all([group.poll({ maxRecords: 1 }), group.ackAll(jobs)]);
    assertEquals(jobs[0]?.text(), text);
  }
  assertEquals(asked.slice(-2).map(([type]) => type), ["group_poll", "group_ack"]);
  assert(asked.at(-1)![1] === asked.at(-2)![1]);
});
