// Scores match the specification's test vectors and spread shards evenly.

import { assert, assertEquals } from "@std/assert";
import type { ShardKey } from "../model/records.ts";
import { fnv, mix, nodeHash, score, shardHash } from "./score.ts";

const hex = (value: bigint) => value.toString(16).padStart(16, "0");

function key(stream: string, shard: number, kind: ShardKey["kind"] = "stream"): ShardKey {
  return { tenant_id: "t1", namespace: "ns", stream, shard, kind };
}

Deno.test("score: the hash functions match the test vectors", () => {
  assertEquals(hex(fnv([])), "cbf29ce484222325");
  assertEquals(hex(fnv(["a"])), "089bc907b544c769");
  assertEquals(hex(mix(1n)), "5692161d100b05e5");
});

Deno.test("score: shard and broker scores match the test vectors", () => {
  const rows: [ShardKey, string[]][] = [
    [key("orders", 0), ["00891b71db717135", "7fa07c584cd2ee19", "c2a05ceb289320b4"]],
    [key("orders", 1), ["a40b019829d066ff", "83563acbc891cae5", "187e836965987261"]],
    [key("orders", 2), ["f049517f7758d63c", "cb4d2ff641ded0e6", "b6373cb08375319a"]],
    [key("users", 0, "cache"), ["dd4d92ed378fa8b4", "ef71460703335c36", "7cb8e4477facb15e"]],
    [key("users", 0), ["5906bd574746c9b6", "a3de3653dabf15b9", "ad3c3401ebe3fdfc"]],
  ];
  for (const [shard, expected] of rows) {
    const scores = [0, 1, 2].map((n) => hex(score(shardHash(shard), nodeHash(`broker-${n}`))));
    assertEquals(scores, expected);
  }
});

Deno.test("score: hashing alone spreads 300 streams over four brokers within 15 %", () => {
  const nodes = [0, 1, 2, 3].map((n) => nodeHash(`broker-${n}`));
  const counts = [0, 0, 0, 0];
  for (let stream = 0; stream < 300; stream++) {
    const shard = shardHash(key(`stream-${stream}`, 0));
    const scores = nodes.map((node) => score(shard, node));
    const best = scores.reduce((a, b) => (b > a ? b : a));
    counts[scores.indexOf(best)]!++;
  }
  assert(counts.every((count) => Math.abs(count - 75) <= 75 * 0.15), `${counts}`);
});
