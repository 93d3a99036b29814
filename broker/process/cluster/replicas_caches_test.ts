// Replicated caches and counters across leader changes. The brokers communicate in memory.

import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { CommitUnknownError, NotReadyError } from "../../core/mod.ts";
import type { CacheOnLogs } from "../../core/mod.ts";
import { CACHE_SHARD, QUORUM_CACHE, threeBrokers } from "./testing/replicas_fixture.ts";
import type { Broker } from "./testing/replicas_fixture.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

const shardOf = ({ catalog }: Broker): CacheOnLogs =>
  catalog.caches.find("t1", "ns", "prices")!.logs![0]!;

function three(consistency: "Leader" | "Quorum" = "Quorum") {
  return threeBrokers([{ ...QUORUM_CACHE, consistency }]);
}

async function leads(broker: Broker): Promise<void> {
  await poll(() => shardOf(broker).served !== null, { what: "a leader" });
}

async function read({ served }: CacheOnLogs, key: string): Promise<string | null> {
  const found = await served!.get(key, 0);
  return found === null ? null : new TextDecoder().decode(found.value);
}

Deno.test("caches: the next leader has every value and sum that was acknowledged", async () => {
  const { brokers, a, b } = await three();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  const before = shardOf(a);
  const version = await before.served!.put("oil", bytes("71"), null, 0);
  await before.served!.put("tin", bytes("3"), null, 0);
  assertEquals(await before.served!.delete("tin", 0), bytes("3"));
  assertEquals(await (await before.counters()).add("visits", 5n), 5n);
  assertEquals(await read(before, "oil"), "71");
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await leads(b);
  assertEquals([before.served, a.map.ownerOf(CACHE_SHARD).node_id], [null, "b"]);
  const after = shardOf(b);
  assertEquals([await read(after, "oil"), await read(after, "tin")], ["71", null]);
  const changed = await after.served!.putIf("oil", bytes("72"), null, { version }, 0);
  assertEquals(changed.applied, true, "versions are the same everywhere");
  assertEquals(await (await after.counters()).add("visits", 2n), 7n);
  await brokers.assignLeaders({ generation: 3, leader: "a", replicas: ["b", "c"] });
  await leads(a);
  assertEquals([await read(before, "oil"), await (await before.counters()).getInOrder("visits")], [
    "72",
    7n,
  ]);
  await brokers.close();
});

Deno.test("caches: a partitioned leader does not serve possibly stale values", async () => {
  const { brokers, a, b } = await three();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  await shardOf(a).served!.put("oil", bytes("71"), null, 0);
  brokers.isSilent = true;
  const cutOff = assertRejects(() => shardOf(a).served!.get("oil", 0), NotReadyError);
  await new Promise((resolve) => setTimeout(resolve, 5));
  brokers.isSilent = false;
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await cutOff;
  await leads(b);
  await brokers.close();
});

Deno.test("CA32 caches: a put without a majority times out and is not readable", async () => {
  const { brokers, a } = await three();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  brokers.isSilent = true;
  const cache = shardOf(a).served!;
  const put = assertRejects(() => cache.put("oil", bytes("71"), null, 0), CommitUnknownError);
  await assertRejects(() => cache.get("oil", 0), NotReadyError);
  assertEquals((await put).code, "quorum_timeout");
  await brokers.close();
});

Deno.test("caches: adding replicas during writes rejects no request", async () => {
  const { brokers, a, b } = await three();
  await brokers.assignLeaders({});
  let written = 0;
  const errors: unknown[] = [];
  let isOver = false;
  const writing = (async () => {
    while (!isOver) {
      const { served } = shardOf(a);
      await served!.put("count", bytes(`${written}`), null, 0).then(
        () => written++,
        (error) => errors.push(error),
      );
      await (await shardOf(a).counters()).add("count", 1n);
      await new Promise((resolve) => setTimeout(resolve));
    }
  })();
  await poll(() => written > 5, { what: "values of one copy" });
  const joining = { joining: "b", joining_is_learner: true };
  await brokers.assignLeaders({ generation: 2, replicas: ["b"], ...joining });
  await poll(() => a.replicas.replicaOf(CACHE_SHARD)?.leader?.isServing, {
    what: "the leader of the replicas",
  });
  await brokers.assignLeaders({ generation: 3, replicas: ["b"] });
  const behind = written + 20;
  await poll(() => written > behind, { what: "values behind the last change" });
  isOver = true;
  await writing;
  assertEquals(errors, []);
  await brokers.assignLeaders({ generation: 4, leader: "b", replicas: ["a"] });
  await leads(b);
  assertEquals(await read(shardOf(b), "count"), `${written - 1}`);
  assertEquals(await (await shardOf(b).counters()).getInOrder("count"), BigInt(written));
  await brokers.close();
});

Deno.test("caches: compaction reaches every replica and loses no value", async () => {
  const { brokers, a, b, c } = await three("Leader");
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  const value = new Uint8Array(16 * 1024);
  const put = (key: string) => shardOf(a).served!.put(key, value, null, 0);
  await put("kept");
  const baseOf = (broker: Broker) => broker.replicas.logOf(CACHE_SHARD)!.base;
  // Keep writing until every replica has dropped old records. A follower deletes a segment only
  // once the leader has compacted past its end.
  await poll(async () => {
    await Promise.all(Array.from({ length: 8 }, (_, at) => put(`${at}`)));
    return baseOf(a) > 0 && baseOf(b) > 0 && baseOf(c) > 0;
  }, { what: "shorter logs everywhere" });
  await put("last");
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await leads(b);
  for (const key of ["kept", "0", "7", "last"]) {
    assertEquals((await shardOf(b).served!.get(key, 0))?.value, value, key);
  }
  await brokers.close();
});

Deno.test("caches: deletes free the disk of every replica, without further writes", async () => {
  const { brokers, a, b, c } = await three();
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  const value = new Uint8Array(256 * 1024);
  const keys = Array.from({ length: 56 }, (_, at) => `${at}`);
  for (const key of keys) await shardOf(a).served!.put(key, value, null, 0);
  await Promise.all(keys.slice(1).map((key) => shardOf(a).served!.delete(key, 0)));
  // One segment of 4 MiB may remain, beside a log that is too small to be compacted.
  const isSmall = ({ replicas }: Broker) => replicas.logOf(CACHE_SHARD)!.bytes < 5 * 2 ** 20;
  await poll(() => [a, b, c].every(isSmall), { what: "small logs everywhere" });
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await leads(b);
  assertEquals((await shardOf(b).served!.get("0", 0))?.value.length, value.length);
  await brokers.close();
});

Deno.test("caches: a new leader first fetches both value and counter logs [FE10]", async () => {
  const { brokers, a, b } = await three();
  brokers.isLost = (node, log) => node === (log === "counters" ? "b" : "c");
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  await shardOf(a).served!.put("oil", bytes("71"), null, 0);
  await (await shardOf(a).counters()).add("visits", 5n);
  brokers.isLost = (node, log) => node === "a" || log === "counters";
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  await poll(() => b.replicas.logOf(CACHE_SHARD)!.tail === 2, { what: "a leader of values" });
  assertEquals([shardOf(b).served, b.replicas.logOf(CACHE_SHARD, "counters")!.tail], [null, 0]);
  brokers.isLost = (node) => node === "a";
  await leads(b);
  assertEquals(await read(shardOf(b), "oil"), "71");
  assertEquals(await (await shardOf(b).counters()).getInOrder("visits"), 5n);
  await brokers.close();
});

Deno.test("caches: a follower is charged for every key until its replica is removed", async () => {
  const { brokers, a, b, c } = await three();
  Object.assign(b.keys, { budgetBytes: 1 });
  await brokers.assignLeaders({ replicas: ["b", "c"] });
  await leads(a);
  for (const letter of "wxyz") await shardOf(a).served!.put(letter.repeat(4e4), bytes(""), null, 0);
  await poll(() => Math.min(b.keys.usedBytes, c.keys.usedBytes) > 12e4, { what: "the keys" });
  await brokers.assignLeaders({ generation: 2, replicas: ["b"] });
  await poll(() => c.keys.usedBytes === 0, { what: "the removed replica's memory" });
  brokers.caches = [];
  await brokers.assignLeaders({ generation: 2, replicas: ["b"] });
  assertEquals([a.keys.usedBytes, b.keys.usedBytes], [0, 0]);
  await brokers.close();
});
