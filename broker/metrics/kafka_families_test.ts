// The end offsets of partitions, and the bound on the series of the Kafka listener.

import { assertEquals } from "@std/assert";
import type { Stream } from "../core/mod.ts";
import { kafkaFamilies } from "./kafka_families.ts";

Deno.test("Kafka metrics report end offsets of led shards and cap the number of groups", () => {
  const groups = ["c", "a", "b"].map((name) => {
    const positions = [{ topic: "orders", partition: 0, offset: name === "a" ? -1 : 4 }];
    return { tenant: "t", namespace: "n", name, state: "Stable", members: 1, positions };
  });
  const shards = [
    { index: 0, active: true, base: 0, eventsEnd: 7, tail: 9 },
    { index: 1, active: true, base: 5, eventsStart: 3, eventsEnd: 5, tail: 5 },
    { index: 2, active: false, base: 0, eventsEnd: 1, tail: 1 },
  ];
  const streams = [true, false].map((durable) => (
    { definition: { tenant: "t", namespace: "n", stream: `${durable}`, durable }, shards }
  )) as unknown as Stream[];
  const kafka = { requests: new Map([["Fetch", 3]]), connections: () => 2, groups: () => groups };
  const read = kafkaFamilies(kafka, () => streams, 2).map((family) =>
    family.get().values.map(({ labels, value }) => [...Object.values(labels), value].join(" "))
  );
  assertEquals(read, [
    ["2"],
    ["Fetch 3"],
    ["t/n/a 1", "t/n/b 1"],
    ["t/n/c t/n/orders 0 4", "t/n/b t/n/orders 0 4"],
    ["t/n/true 0 7", "t/n/true 1 3"],
    ["1"],
  ]);
});
