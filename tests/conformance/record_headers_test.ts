// Record keys, headers and publishers (spec/wire.md §5.7, §5.6): identical for all readers that
// negotiate them, omitted for others, and refused where they cannot be stored.

import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { BaselineClient, extendedPublish, H, K, NEWEST_OFFER, seen } from "./baseline_client.ts";
import type { Sent } from "./baseline_client.ts";
import { concat, json, publish, textOf, utf8 } from "./frames.ts";
import type { FrameStream } from "./raw_client.ts";

const BATCHES: Sent[][] = [[["a", H], ["b", ""], ["", K]], [["d", ""]], [["e", K]], [["f", H]]];
const ALL = BATCHES.flat();

const records = async (events: FrameStream, count: number) =>
  (await seen(events, count)).map(({ record }) => record);

for (const durable of [false, true]) {
  Deno.test(`negotiated headers are delivered, ${durable ? "durable" : "in memory"}`, async () => {
    await using broker = await DevBroker.start({ durable });
    await using client = await BaselineClient.connect(broker);
    assertEquals([client.welcome["server_flags"], client.welcome["server_flags_ext"]], [65535, 1]);
    const live = await client.subscribe();
    const older = await client.connection.subscribe();
    const oneWay = await client.connection.oneWay();
    const frames = BATCHES.map((batch) => extendedPublish(batch, {}));
    await oneWay.write(concat(json(client.connection.auth(NEWEST_OFFER)), ...frames));
    const events = await seen(live, 6);
    assertEquals(events.map(({ record }) => record), ALL);
    assertEquals(events[0]!.publisher, durable ? null : client.principal);
    assertEquals((await older.events.events(6)).map(textOf), ALL.map(([text]) => text));
    assertEquals(await records(await client.subscribe({ start: { offset: 1 } }), 5), ALL.slice(1));
    if (!durable) return;
    const part = { start: { offset: 2 }, end: 5 };
    assertEquals(await records(await client.subscribe(part), 3), ALL.slice(2, 5));
    await broker.restart();
    await using again = await BaselineClient.connect(broker);
    assertEquals(await seen(await again.subscribe(), 6), events);
    assertEquals(await records(await again.subscribe(part), 3), ALL.slice(2, 5));
  });
}

Deno.test("a resent idempotent batch is deduplicated even if its headers differ", async () => {
  await using broker = await DevBroker.start({ durable: true });
  for (const block of [H, K]) {
    if (block === K) await broker.restart();
    await using client = await BaselineClient.connect(broker);
    const numbered = { requestId: 1, ackMode: 2, producer: { id: 7n, sequence: 0n } };
    await client.control.send(extendedPublish([["a", block], ["b", block]], numbered));
    assertEquals((await client.control.message())["offset"], 0);
    assertEquals(await records(await client.subscribe(), 2), [["a", H], ["b", H]]);
  }
});

Deno.test("unstorable headers fail their batch but not the stream", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  const reserved = `00000000010007${utf8("felix.x").toHex()}00000000`;
  const large = `0100800000${"00".repeat(8 * 1024 * 1024)}00000000`;
  const refusals = [];
  for (const block of [reserved, "0000000000", large]) {
    refusals.push((await client.publish(["fine", H], ["a", block])).message);
  }
  assertEquals(refusals, [
    "header names with `felix.` are reserved",
    "malformed publish batch",
    "a record is larger than 8 MiB",
  ]);
  const older = await client.connection.stream();
  await older.send(extendedPublish([["a", H]], { requestId: 1 }));
  assertEquals((await older.message())["message"], "unsupported frame flags");
  assertEquals((await client.publish(["a", H])).offset, 0);
});

Deno.test("a broker with headers disabled refuses a record with headers, saying why", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_RECORD_HEADERS: "false" } });
  await using client = await BaselineClient.connect(broker);
  const { code, reason } = await client.publish(["a", H]);
  assertEquals([code, reason, (await client.publish(["a", ""])).ok], [18, "record_headers", true]);
});

Deno.test("if enabled, subscribers, reads and polls see who published each record", async () => {
  const env = { FELIX_RECORD_PUBLISHERS: "true" };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await BaselineClient.connect(broker);
  const token = await broker.mintToken(["stream.publish:stream:t1/*/*"], "böb");
  const other = await client.connection.stream(undefined, token);
  await client.publish(["a", H], ["b", ""]);
  await other.send(publish({ payloads: ["c"], requestId: 1 }));
  await other.frame();
  await client.commit("d", {});
  const own = client.principal;
  for (const group of ["before", "after"]) {
    if (group === "after") await broker.restart();
    await using reader = await BaselineClient.connect(broker);
    for (
      const received of [
        await seen(await reader.subscribe(), 4),
        (await reader.ask("stream_read", { from: 0 })).records,
        (await reader.ask("group_poll", { group, max_records: 9, wait_ms: 0 })).records,
      ] as { publisher: string }[][]
    ) assertEquals(received.map(({ publisher }) => publisher), [own, own, "böb", own]);
  }
});
