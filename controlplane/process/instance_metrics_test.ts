// Gauges that only the leading instance can know.

import { type CertificateWatch, gauge } from "@felix/service";
import { assertStringIncludes } from "@std/assert";
import { TestApi } from "../api/testing/api_fixture.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { InstanceMetrics } from "./instance_metrics.ts";

Deno.test("a control plane that loses Raft leadership zeroes its placement gauges", async () => {
  const { state } = (await TestApi.open()).options.store;
  const store = { state, consensus: null, leads: true };
  const counters = { written: 0, conflicts: 0, fenced: 0, takeovers: 0, steps: {} };
  const metrics = new InstanceMetrics({
    store: store as unknown as MetadataStore,
    placement: { ...counters, unplaceable: 2, waiting: 3 },
    certificates: { family: gauge("unused", "Unused", () => 0) } as CertificateWatch,
    figures: () => ({ underReplicated: 0, missing: 0, halted: 0, findings: [] }),
    isReady: () => true,
  });
  assertStringIncludes(await metrics.render(), "\nfelix_shards_unplaceable 2\n");
  store.leads = false;
  assertStringIncludes(await metrics.render(), "\nfelix_shards_unplaceable 0\n");
  assertStringIncludes(await metrics.render(), "\nfelix_shard_moves_waiting 0\n");
});
