// Tests `trim_before`, which removes a shard's oldest records (spec/wire.md §4.9).

import { assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { BaselineClient, seen } from "./baseline_client.ts";

const offsetsOf = ({ records }: { records: { offset: number }[] }) =>
  records.map(({ offset }) => offset);

Deno.test("a trim hides records from every reader, at once and after a restart", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  const live = await client.subscribe();
  await client.publish(["a", ""], ["b", ""], ["c", ""]);
  const headers = btoa("snapshot 2");
  const trimmed = await client.ask("trim_before", { before: 2, expected_offset: 3, headers });
  assertEquals(trimmed, { type: "trim_ok", offset: 3, oldest: 2 });
  await client.publish(["d", ""]);
  assertEquals((await seen(live, 4)).map(({ skipped }) => skipped), [0, 0, 0, 1]);
  const tooOld = { type: "subscribe_cursor_error", reason: "too_old", requested: 1, available: 2 };
  for (const group of ["before", "after"]) {
    if (group === "after") await broker.restart();
    await using reader = await BaselineClient.connect(broker);
    const events = await seen(await reader.subscribe(), 2);
    assertEquals(events.map(({ offset, skipped }) => [offset, skipped]), [[2, 0], [4, 1]]);
    assertEquals(offsetsOf(await reader.ask("stream_read", { from: 2 })), [2, 4]);
    assertEquals(offsetsOf(await reader.ask("group_poll", { group, max_records: 9 })), [2, 4]);
    assertEquals((await reader.ask("offset_for_time", { at_micros: 0 })).offset, 2);
    const expected = { ...tooOld, trim_headers: headers };
    assertEquals(await reader.ask("stream_read", { from: 1 }), expected);
    assertEquals(await reader.ask("subscribe", { start: { offset: 1 } }), expected);
    const older = await reader.connection.stream();
    const names = { tenant_id: "t1", namespace: "default", stream: "events" };
    assertEquals(await older.ask({ type: "subscribe", ...names, start: { offset: 1 } }), tooOld);
  }
});

Deno.test("each trim takes up an offset, which readers skip after a full trim", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  await client.publish(["a", ""]);
  const poll = () => client.ask("group_poll", { group: "g", max_records: 9 });
  assertEquals(offsetsOf(await poll()), [0]);
  for (const at of [1, 2]) await client.ask("trim_before", { before: at, expected_offset: at });
  assertEquals(offsetsOf(await poll()), []);
  const readers = [await client.subscribe(), await client.subscribe({ start: "latest" })];
  await client.publish(["b", ""]);
  for (const events of readers) assertEquals((await seen(events, 1))[0]!.offset, 3);
  assertEquals(offsetsOf(await poll()), [3]);
});

Deno.test("a refused or no-op trim appends nothing to the log", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  await client.publish(["a", ""], ["b", ""]);
  const trim = { before: 1, expected_offset: 2 };
  const answers = { publish: "publish_error forbidden", trim: "trim_ok" };
  for (const [right, answer] of Object.entries(answers)) {
    await using other = await BaselineClient.connectWith(broker, `stream.${right}:stream:t1/*/*`);
    assertEquals(await other.refusal("trim_before", trim), answer);
    assertEquals((await other.ask("topology")).type, "topology_view", "the stream continues");
  }
  assertEquals((await client.ask("trim_before", trim)).reason, { offset_mismatch: { tail: 3 } });
  const again = { before: 1, expected_offset: 3 };
  assertEquals(await client.ask("trim_before", again), { type: "trim_ok", oldest: 1 });
  const refusal = (members: object) => client.refusal("trim_before", { ...again, ...members });
  assertEquals(await refusal({ before: 4 }), "publish_error invalid_request trim_past_tail");
  assertEquals(await refusal({ before: 1e19, expected_offset: 1e19 }), "publish_refused");
  assertEquals(await refusal({ headers: "A".repeat(90_000) }), "publish_error limit_exceeded");
  assertEquals((await client.commit("c", {})).offset, 3);
  const behind = { before: 2, expected_offset: 4 };
  assertEquals(await refusal(behind), "publish_error stream_has_commits");
});
