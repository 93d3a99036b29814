// Writes whose commit fails must leave no caller waiting for them.

import { assertEquals } from "@std/assert";
import { SimulatedDisk } from "../disk/simulated_disk.ts";
import { StorageError } from "../storage_error.ts";
import { LogStore } from "../store.ts";
import { OrderedWrites } from "./ordered_writes.ts";

Deno.test("a wait that begins after a commit has failed ends at once", async () => {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
  const log = await store.openLog("caches", { tenant: "t", namespace: "n", name: "c", shard: 0 });
  const writes = new OrderedWrites(log, () => {});
  const lost = new StorageError("stale_generation", "another broker leads");
  writes.begin({ commit: () => Promise.reject(lost), secure: () => Promise.reject(lost) });
  await new Promise((fail) => writes.submit({ prepare: () => Uint8Array.of(1), apply() {}, fail }));
  let failure: unknown;
  writes.whenApplied(log.tail, (error) => failure = error);
  assertEquals(failure, lost);
  await writes.settled();
});
