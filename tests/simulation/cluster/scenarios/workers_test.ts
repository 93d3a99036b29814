// Machines with several workers: a whole machine can fail, or restart with another number of
// workers, without losing a record. Every run also checks that replicas are on different machines.

import { assertEquals } from "@std/assert";
import type { Scenarios } from "../scenario.ts";
import { create, isLedByAnother, underLoad } from "./scene.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = underLoad({
  async "a shard fails over when all workers of a machine lose power"(scene) {
    const { cluster, leader } = scene;
    await create(cluster, "stream", "wide", { shards: 6 });
    for (const worker of cluster.workersOf(leader)) {
      worker.kill();
      worker.volume.losePower({ names: "kept", data: "lost" });
    }
    await isLedByAnother(scene);
  },
  async "a machine grows, shrinks and reuses the id of a retired worker"({ cluster, leader }) {
    await create(cluster, "stream", "wide", { shards: 6 });
    for (const count of [3, 1, 2]) {
      await cluster.resize(leader, count);
      await cluster.settled();
      assertEquals((await cluster.members()).length, 4 + count);
    }
  },
}, { profile: { workers: 2 } });

Deno.test(
  "a cluster survives the failure or resizing of a multi-worker machine",
  asSteps(import.meta.url, SCENARIOS),
);
