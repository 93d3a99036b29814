// Groups that are ordered by shard, in a cluster (spec/semantics.md §8.13).

import { FelixError } from "@felix/client/errors";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const BY_SHARD = { ordered: "shard" } as const;
const PAYLOADS = Array.from({ length: 300 }, (_, at) => `${at}`);

export const SCENARIOS: Scenarios = {
  "the order by shard waits for its feature": {
    async run(cluster) {
      // A new cluster enables only the features that all its brokers support.
      const { plane } = cluster;
      const { supported } = await plane.ask<{ supported: string[] }>("GET", "/v1/fleet/features");
      const features = supported.filter((name) => name !== "deno_0_8");
      const older = { node_id: "old", advertise_addr: "192.0.2.99:5001", region: "local" };
      await plane.ask("POST", "/v1/nodes", { ...older, features });
      await cluster.createStream("first", { replication_factor: 1 });
      await poll(() => cluster.assignment("first"));
      await cluster.deleteStream("first");
      await plane.ask("POST", "/v1/nodes/old/deregister", {});
      await create(cluster, "stream", "orders");

      const group = (await cluster.connect()).group("orders", "view", BY_SHARD);
      await assertRejects(() => group.poll(), FelixError, "felix feature finalize deno_0_8");
      assertEquals((await group.describe()).ordered, undefined);
      await poll(() => plane.ask("POST", "/v1/fleet/features/deno_0_8/finalize", {}));
      await poll(() => group.seek("earliest"));
      assertEquals((await group.describe()).wholeShard, true);
    },
  },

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
