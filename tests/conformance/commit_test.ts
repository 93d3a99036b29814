// Atomic commits and their state (spec/wire.md §4.8).

import { assert, assertEquals } from "@std/assert";
import { DevBroker } from "../support/servers.ts";
import { BaselineClient, seen } from "./baseline_client.ts";

Deno.test("a commit writes an event and state, and survives a restart", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker);
  assertEquals(await client.state("a"), [null, undefined, undefined]);
  assertEquals(await client.commit("one", { a: "1", b: "1" }), { type: "commit_ok", offset: 0 });
  await client.publish(["plain", ""]);
  const late = await client.commit("late", { a: "2" }, { expected_offset: 1 });
  assertEquals([late.type, late.reason], ["publish_refused", { offset_mismatch: { tail: 2 } }]);
  const changes = [
    { op: "put", key: "b", value: btoa("2") },
    { op: "delete", key: "b" },
    { op: "put", key: "c", value: btoa("2") },
    { op: "put", key: "c", value: "" },
  ];
  assertEquals((await client.commit("two", {}, { expected_offset: 2, changes })).offset, 2);
  for (const group of ["before", "after"]) {
    if (group === "after") await broker.restart();
    await using reader = await BaselineClient.connect(broker);
    assertEquals(await reader.state("a"), ["1", 0, 2]);
    assertEquals(await reader.state("b"), [null, undefined, 2]);
    assertEquals(await reader.state("c"), ["", 2, 2]);
    const texts = ["one", "plain", "two"];
    assertEquals((await seen(await reader.subscribe(), 3)).map(({ record }) => record[0]), texts);
    const { records } = await reader.ask("group_poll", { group, max_records: 9, wait_ms: 0 });
    assertEquals(records.map(({ payload }: { payload: string }) => atob(payload)), texts);
  }
});

Deno.test("ID12 a commit's event and its state become visible atomically", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using writer = await BaselineClient.connect(broker);
  await using reader = await BaselineClient.connect(broker);
  const events = await reader.subscribe();
  const writing = (async () => {
    for (let at = 0; at < 200; at++) await writer.commit(`${at}`, { last: `${at}` });
  })();
  for (let newest = -1; newest < 199;) {
    newest = (await seen(events, 1)).at(-1)!.offset!;
    const [value, version] = await reader.state("last");
    assert(Number(version) >= newest);
    const { records } = await reader.ask("stream_read", { from: version, max_records: 1 });
    assertEquals(atob(records[0].payload), value);
  }
  await writing;
});

Deno.test("an atomic commit stores its state on the shard that its routing key picks", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using client = await BaselineClient.connect(broker, "wide");
  const entities = ["a", "b", "c", "d", "e"].map((key) => ({
    shard: undefined,
    entity_key: btoa(key),
  }));
  const offsets = [];
  for (const entity of entities) {
    offsets.push((await client.commit("", { who: entity.entity_key }, entity)).offset);
    assertEquals((await client.state("who", entity))[0], entity.entity_key);
  }
  assert(offsets.lastIndexOf(0) > 0, "they are spread");
  assertEquals((await client.commit("", {}, { shard: 99 })).code, "invalid_request");
  for (const [right, type] of [["publish", "state_get"], ["subscribe", "commit"]] as const) {
    await using other = await BaselineClient.connectWith(broker, `stream.${right}:stream:t1/*/*`);
    assertEquals(await other.refusal(type, { key: "who", event: "" }), "error forbidden");
  }
});

Deno.test("ID14 an in-memory broker refuses requests that need a durable log", async () => {
  await using broker = await DevBroker.start();
  await using client = await BaselineClient.connect(broker);
  const members = { event: "", payloads: [""], expected_offset: 0, from: 0, at_micros: 0, key: "" };
  for (const type of ["commit", "state_get", "publish_if", "stream_read", "offset_for_time"]) {
    assertEquals(await client.refusal(type, members), "error invalid_request", type);
  }
  const trim = await client.refusal("trim_before", { before: 0, expected_offset: 0 });
  assertEquals(trim, "publish_error invalid_request not_durable");
  const { owners } = await client.ask("shard_owners", { kind: "stream", name: "events" });
  assertEquals(owners.length, 1);
  assertEquals(await client.refusal("subscribe", { end: 1 }), "error invalid_request");
});
