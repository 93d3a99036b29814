// The timeout and the cache of readiness probes.

import { assertEquals } from "@std/assert";
import type { MetadataStore } from "../store/metadata_store.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { createApp } from "./app.ts";
import { readinessProbe } from "./readiness_probe.ts";

function probing(readinessTimeoutMs: number | null) {
  const world = { nowMs: 0, reads: 0, isHung: false, draining: new AbortController() };
  const barrier = () => {
    world.reads++;
    return world.isHung ? new Promise(() => {}) : Promise.resolve();
  };
  const store = { notReady: null, barrier } as MetadataStore;
  const timings = { readinessTimeoutMs, readinessCacheTtlMs: 1000 };
  const probe = readinessProbe(
    { store, draining: world.draining.signal },
    timings,
    () => world.nowMs,
  );
  return { world, probe, code: async () => (await probe())?.code ?? "ok" };
}

Deno.test("readiness probes share a cached check, and a check that hangs fails", async () => {
  const { world, code } = probing(5);
  assertEquals(await Promise.all([code(), code()]), ["ok", "ok"]);
  Object.assign(world, { nowMs: 999, isHung: true });
  assertEquals([await code(), world.reads], ["ok", 1]);
  world.nowMs = 1000;
  assertEquals([await code(), world.reads], ["not_ready", 2]);
  Object.assign(world, { nowMs: 2000, isHung: false });
  assertEquals(await code(), "ok");
  world.draining.abort();
  assertEquals(await code(), "draining");
});

Deno.test("a readiness probe with no timeout configured does not read the store", async () => {
  const { world, code } = probing(null);
  assertEquals([await code(), world.reads], ["ok", 0]);
});

Deno.test("the readiness route runs the probe, and the liveness route does not", async () => {
  const { world, probe } = probing(5);
  world.isHung = true;
  const app = createApp({ ...(await TestApi.open()).options, probe });
  const status = async (name: string) => (await app.request(`/v1/system/${name}`)).status;
  assertEquals([await status("ready"), await status("live")], [503, 200]);
});
