// Tests durable streams over the wire: offsets on acks and events, the switch from replay to the
// live tail, start positions, and recovery after a restart or kill (spec/semantics.md §4.5, §12
// ST10-ST15, ST35).

import { assert, assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { connectTo, readTexts } from "../support/dev_client.ts";
import { shardDirectoryName } from "@felix/storage";
import { felixTaskIn } from "../support/felix_command.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { testWithPermissions } from "../support/permissions.ts";
import { DevBroker } from "../support/servers.ts";
import { poll } from "../support/poll.ts";
import { RawConnection } from "./raw_client.ts";

const NAMES = { tenant_id: "t1", namespace: "default", stream: "events" };
/** Small segments, so that every test in this file spans several of them. */
const SMALL = { FELIX_DURABLE_SEGMENT_BYTES: "65536", FELIX_STREAM_RING_RECORDS: "64" };

function test(name: string, body: (broker: DevBroker) => Promise<void>): void {
  Deno.test(name, async () => {
    await using broker = await DevBroker.start({ durable: true, env: SMALL });
    await body(broker);
  });
}

const text = (at: number) => `record ${at} ${"x".repeat(at % 50)}`;
const texts = (from: number, to: number) =>
  Array.from({ length: to - from }, (_, at) => text(from + at));

async function publishAll(felix: FelixClient, from: number, to: number): Promise<void> {
  const stream = felix.stream("events");
  const results = await Promise.all(texts(from, to).map((value) => stream.publish(value)));
  results.forEach(({ offset }, at) => assertEquals(Number(offset), from + at));
}

/** Reads `count` events, and asserts that their offsets are consecutive. */
async function readFrom(
  felix: FelixClient,
  start: "earliest" | "latest" | bigint,
  from: number,
  count: number,
): Promise<string[]> {
  await using subscription = await felix.stream("events").subscribe({ start });
  return await readTexts(subscription, from, count);
}

/** The response to a `subscribe` from `start`. */
async function answerTo(connection: RawConnection, start: unknown) {
  const stream = await connection.stream();
  const answer = await stream.ask({ type: "subscribe", ...NAMES, start });
  stream.cancel();
  return answer;
}

test("acks and events carry offsets; history comes from the log [ST10, ST13]", async (broker) => {
  await using felix = await connectTo(broker);
  await publishAll(felix, 0, 1000);
  assertEquals(await readFrom(felix, "earliest", 0, 1000), texts(0, 1000));
  assertEquals(await readFrom(felix, 700n, 700, 300), texts(700, 1000));
  assertEquals(await broker.metric("felix_storage_append_records_total"), 1000);
  assertEquals(await broker.metric("felix_storage_unsynced_records"), 0);
  assert(await broker.metric("felix_storage_sync_total") > 0);
  await using connection = await RawConnection.connect(broker);
  const { start_offset, live_offset } = await answerTo(connection, "earliest");
  assertEquals([start_offset, live_offset], [0, 1000]);
  assertEquals(await answerTo(connection, { offset: 1001 }), {
    type: "subscribe_cursor_error",
    reason: "in_future",
    requested: 1001,
    available: 1000,
  });
});

test("replay switches to live under load without gaps or duplicates [ST15]", async (broker) => {
  await using felix = await connectTo(broker);
  await publishAll(felix, 0, 3000);
  const publishing = (async () => {
    for (let at = 3000; at < 8000; at += 500) await publishAll(felix, at, at + 500);
  })();
  const readers = [0n, 10n, 2900n].map((start) =>
    readFrom(felix, start, Number(start), 8000 - Number(start))
  );
  const [first] = await Promise.all([...readers, publishing]);
  assertEquals(first, texts(0, 8000));
});

test("records and offsets survive a restart and a kill [ST35]", async (broker) => {
  for (const [round, stop] of ["restart", "kill", "restart"].entries()) {
    await using felix = await connectTo(broker);
    await publishAll(felix, round * 200, (round + 1) * 200);
    await felix.close();
    if (stop === "kill") await broker.kill();
    await broker.restart();
    await using again = await connectTo(broker);
    const count = (round + 1) * 200;
    assertEquals(await readFrom(again, "earliest", 0, count), texts(0, count));
  }
});

Deno.test("a subscription resumes by offset after a kill and a restart", async () => {
  // Use a fixed port, so that the client can reconnect after the restart.
  const port = await freeUdpPort();
  await using broker = await DevBroker.start({ durable: true, env: SMALL, port });
  await using felix = await connectTo(broker);
  await publishAll(felix, 0, 500);
  await using subscription = await felix.stream("events").subscribe({ start: "earliest" });
  assertEquals(await readTexts(subscription, 0, 50), texts(0, 50));
  await broker.kill();
  await broker.restart();
  await using other = await connectTo(broker);
  await publishAll(other, 500, 600);
  assertEquals(await readTexts(subscription, 50, 550), texts(50, 600));
});

Deno.test("reading below retention gives `too_old` and the first offset [ST11, ST12]", async () => {
  const env = {
    ...SMALL,
    FELIX_DURABLE_RETENTION_BYTES: "131072",
    FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1",
  };
  await using broker = await DevBroker.start({ durable: true, env });
  await using felix = await connectTo(broker);
  await publishAll(felix, 0, 4000);
  await using connection = await RawConnection.connect(broker);
  // Retention may run again between the two requests, and then they disagree on the first offset.
  const { answer, first } = await poll(async () => {
    const answer = await answerTo(connection, { offset: 2 });
    if (answer["type"] !== "subscribe_cursor_error") return null;
    const [first] = await readFrom(felix, "earliest", Number(answer["available"]), 10);
    return { answer, first };
  }, { what: "retention" });
  assertEquals([answer["reason"], answer["requested"]], ["too_old", 2]);
  const base = Number(answer["available"]);
  assert(base > 2 && base < 4000);
  assertEquals(first, text(base));
});

testWithPermissions(
  "a damaged log affects one shard; repair loses only the bad record",
  async () => {
    await using broker = await DevBroker.start({ durable: true });
    {
      await using felix = await connectTo(broker);
      await publishAll(felix, 0, 10);
    }
    await broker.stop();
    const key = { tenant: "t1", namespace: "default", name: "events", shard: 0 };
    const directory = `${broker.state}/data/${shardDirectoryName(key)}`;
    const path = `${directory}/00000000000000000000.log`;
    const bytes = Deno.readFileSync(path);
    bytes[60]! ^= 1;
    Deno.writeFileSync(path, bytes);
    await broker.restart();
    const found = broker.stdout.split("\n").find((line) => line.includes("a damaged log"));
    assert(found?.includes("segment 0, byte 32: RecordChecksum"), broker.stdout);
    assertEquals(await broker.metric("felix_storage_damaged_logs"), 1);
    {
      await using felix = await connectTo(broker);
      await felix.stream("wide").publish("others go on");
      const refused = felix.stream("events").publish("x");
      const { code } = await refused.then(() => ({ code: "none" }), (error) => error);
      assertEquals(code, "storage");
    }
    await broker.stop();
    const felix = felixTaskIn(broker.state);
    const { code, out } = await felix(`log repair ${directory} --yes`);
    assertEquals(code, 0, out);
    await broker.restart();
    await using client = await connectTo(broker);
    assertEquals((await client.stream("events").publish("after")).offset, 10n);
    const left = await readFrom(client, "earliest", 1, 10);
    assertEquals(left, [...texts(1, 10), "after"]);
  },
);
