// Groups that are ordered, in a cluster (spec/semantics.md §8.13).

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
        // These follow the new leader's internal record. The first client may still send to the old
        // leader, which would leave the outcome unknown.
        await (await cluster.connect()).stream("orders").publishBatch(PAYLOADS);
      });
      await poll(() => seen.length >= 600, { deadlineMs: 120_000 });
      assertEquals(seen, [...PAYLOADS, ...PAYLOADS]);
    },
  },

  "subjects keep their order through a failover, and one that fails holds back no other": {
    async run(cluster) {
      const [leader] = await create(cluster, "stream", "orders");
      const stream = (await cluster.connect()).stream("orders");
      const subjectOf = (payload: string): string => `s${Number(payload) % 5}`;
      await stream.publishBatch(
        PAYLOADS.map((payload) => ({ payload, subject: subjectOf(payload) })),
      );
      const seen: string[] = [];
      let isBroken = true;
      const clients = [await cluster.connect(), await cluster.connect()];
      for (const client of clients) {
        client.group("orders", "view", { ordered: true }).consume(async (record) => {
          await sleep(1);
          if (record.text() === "50" && isBroken) throw new Error("bad");
          if (seen.push(record.text()) === 120) leader.kill();
        }, { retry: { baseMs: 500, maxMs: 1000 }, onError() {} });
      }
      const healthy = PAYLOADS.filter((each) => Number(each) < 50 || subjectOf(each) !== "s0");
      await poll(() => seen.length >= healthy.length, { deadlineMs: 120_000 });
      assertEquals(Object.groupBy(seen, subjectOf), Object.groupBy(healthy, subjectOf));
      isBroken = false;
      await poll(() => seen.length >= PAYLOADS.length, { deadlineMs: 120_000 });
      assertEquals(Object.groupBy(seen, subjectOf), Object.groupBy(PAYLOADS, subjectOf));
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
