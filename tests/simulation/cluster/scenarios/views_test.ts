// Groups that are ordered by shard, in a cluster (spec/semantics.md §8.13).

import { assert, assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const BY_SHARD = { ordered: "shard" } as const;
const PAYLOADS = Array.from({ length: 300 }, (_, at) => `${at}`);

export const SCENARIOS: Scenarios = {
  "a new leader takes the ack of a run, and nothing is repeated": {
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "orders");
      const stream = (await cluster.connect()).stream("orders");
      await stream.publishBatch(PAYLOADS);
      const seen: string[] = [];
      stream.group("view", BY_SHARD).consumeBatch(async (records) => {
        if (seen.push(...records.map((record) => record.text())) !== 100) return;
        leader.kill();
        await nextLeader(cluster, "orders", leader);
        // These follow the new leader's internal record.
        await stream.publishBatch(PAYLOADS);
      });
      await poll(() => seen.length >= 600, { deadlineMs: 120_000 });
      assertEquals(seen, [...PAYLOADS, ...PAYLOADS]);
    },
  },

  "the record of a run whose handler hangs is reported as blocking": {
    async run(cluster) {
      await create(cluster, "stream", "orders");
      const stream = (await cluster.connect()).stream("orders");
      await stream.publishBatch(PAYLOADS);
      const group = stream.group("view", BY_SHARD);
      let hung: bigint | undefined;
      group.consume(async (record) => {
        if (record.text() !== "50") return;
        hung = record.offset;
        await new Promise(() => {});
      });
      await sleep(40_000);
      const { offset, attempts, heldMs = 0 } = (await group.describe()).shards[0]!.blocking![0]!;
      assertEquals([offset, attempts], [hung, 1]);
      assert(heldMs >= 30_000);
    },
  },
};

Deno.test("views", asSteps(import.meta.url, SCENARIOS));
