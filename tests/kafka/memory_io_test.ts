// Fetches in the broker's send memory (spec/kafka.md §5).

import { decodeFetched, encodeRequest, ErrorCode } from "@felix/kafka";
import { assertEquals } from "@std/assert";
import { json } from "../conformance/frames.ts";
import { RawConnection } from "../conformance/raw_client.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { KafkaClient } from "./client.ts";

const MIB = 2 ** 20;
const USED = "felix_send_memory_bytes";

Deno.test("near exhaustion, unread fetches hold back only large fetches", async () => {
  // A broker always uses more than this, and has less than 2 MiB of it for sending.
  const env = { FELIX_MEMORY_BYTES: `${64 * MIB}` };
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true, env });
  await using felix = await connectTo(broker);
  await using kafka = await KafkaClient.connect(broker.kafka);
  for (const bytes of [7 * MIB, 7 * MIB, 300_000, 300_000, 100_000]) {
    await felix.stream("events").publish(new Uint8Array(bytes));
  }
  const countFrom = async (offset: number): Promise<number> => {
    const { errorCode, records } = await kafka.fetch("events", offset);
    assertEquals(errorCode, ErrorCode.NONE);
    return records.length;
  };
  {
    const [hostname, port] = broker.kafka.split(":") as [string, string];
    using unread = await Deno.connect({ hostname, port: Number(port) });
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 15 * MIB }];
    const topics = [{ topic: "events", partitions }];
    await unread.write(encodeRequest("Fetch", 12, 1, "test", { topics }));
    await poll(async () => await broker.metric(USED) > 14 * MIB);
    assertEquals([await countFrom(3), await countFrom(2)], [2, 0]);
  }
  await poll(async () => await broker.metric(USED) === 0);
  assertEquals(await countFrom(2), 3);
});

Deno.test("without room, a fetch returns a smaller part instead of waiting", async () => {
  const env = { FELIX_MEMORY_BYTES: `${128 * MIB}` };
  await using broker = await DevBroker.start({ durable: true, launcher: true, kafka: true, env });
  await using felix = await connectTo(broker);
  await using kafka = await KafkaClient.connect(broker.kafka);
  await felix.stream("wide").publish("x", { shard: 0 });
  for (const shard of [1, 2, 3]) {
    await felix.stream("wide").publishBatch(Array(5).fill(new Uint8Array(200_000)), { shard });
  }
  const partitions = [0, 1, 2, 3]
    .map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: MIB }));
  const request = { maxWaitMs: 0, minBytes: 1, topics: [{ topic: "wide", partitions }] };
  await felix.cache("sessions").put("large", new Uint8Array(6_000_000));
  const names = { tenant_id: "t1", namespace: "default", cache: "sessions", key: "large" };
  // A response holds back large reads only for its first second.
  await poll(async () => {
    await using download = await RawConnection.connect(broker);
    await (await download.stream()).send(json({ type: "cache_get", ...names, request_id: 1 }));
    await poll(async () => await broker.metric(USED) > 4 * MIB);
    const { responses } = await kafka.ask("Fetch", request, 12);
    const counts = responses[0]!.partitions.map(({ records }) => decodeFetched(records!).length);
    return counts.join() === "1,2,2,0";
  });
});
