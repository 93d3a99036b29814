// What a heartbeat says about the writes that wait for a slow disk (spec/controlplane.md §7.8).

import { assertEquals } from "@std/assert";
import { healthReport, type HealthSources } from "./node_health.ts";

function fsyncsOf(fsyncMode: string, fsyncMs: number | undefined, journals: number) {
  const sources = {
    clock: { state: "right" },
    disk: () => null,
    certificateEndMs: () => undefined,
    fsyncMode,
    slowDisk: { fsyncMs },
    journalShards: () => Array.from({ length: journals }, (_, shard) => `t/n/mail/${shard}`),
  } as unknown as HealthSources;
  const { fsync_mode, journal_shards } = healthReport(sources, 0) as Record<string, unknown>;
  return [fsync_mode, journal_shards];
}

Deno.test("shards with a journal are listed only while background fsyncs are slow", () => {
  assertEquals(fsyncsOf("periodic", 800, 1), ["periodic", ["t/n/mail/0"]]);
  assertEquals(fsyncsOf("periodic", undefined, 0), ["periodic", undefined]);
  assertEquals(fsyncsOf("on_commit", 800, 1), ["on_commit", undefined]);
});

Deno.test("a broker that does not list its journals reports no fsync mode", () => {
  assertEquals(fsyncsOf("periodic", undefined, 1), [undefined, undefined]);
  assertEquals(fsyncsOf("periodic", 800, 1001), [undefined, undefined]);
});
