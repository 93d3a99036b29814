// Cache requests that another broker forwards: a TTL, and a full key memory
// (spec/replication.md §11, spec/storage.md §13.5).

import { FelixError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../../support/poll.ts";
import type { Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const keyOf = (at: number): string => `${at}`.padStart(10_000, "0");

export const SCENARIOS: Scenarios = {
  "a forwarded read reports what is left of the TTL": {
    async run(cluster) {
      const [, { address }] = await create(cluster, "cache", "timed");
      await using client = await cluster.connect({ addresses: address, mapAddress: () => address });
      const cache = client.cache("timed");
      await Promise.all([cache.put("brief", "v", { ttlMs: 60_000 }), cache.put("kept", "")]);
      const [brief, kept] = [(await cache.entry("brief"))!, (await cache.entry("kept"))!];
      assertEquals([brief.value.length, Math.ceil(brief.remainingMs! / 10_000)], [1, 6]);
      assertEquals([kept.value.length, kept.remainingMs], [0, null]);
    },
  },
  "a full key memory refuses a forwarded write, and a failover keeps every key": {
    settings: { brokers: { FELIX_KEY_MEMORY_BYTES: "100000" } },
    async run(cluster) {
      const [leader, { address }] = await create(cluster, "cache", "full");
      await using forwarded = await cluster.connect({
        addresses: address,
        mapAddress: () => address,
      });
      const stored: string[] = [];
      const error = await assertRejects(async () => {
        for (let at = 0; at < 20; stored.push(keyOf(at++))) {
          await forwarded.cache("full").put(keyOf(at), "v");
        }
      }, FelixError);
      assertEquals([error.brokerCode, error.detail?.reason], ["limit_exceeded", "key_memory"]);
      const findings = () => cluster.plane.ask("GET", "/v1/fleet/findings").then(JSON.stringify);
      await poll(async () => (await findings()).includes("key_memory_low"));
      leader.kill();
      await nextLeader(cluster, "full", leader);
      await using client = await cluster.connect();
      assertEquals((await client.cache("full").keys()).keys, stored);
    },
  },
};

Deno.test("TTLs and the key memory hold in a cluster", asSteps(import.meta.url, SCENARIOS));
