// What a cluster stores about a queue's retention before and after `deno_0_12` (spec/jobs.md §4.1).

import { assertEquals } from "@std/assert";
import { NO_POLICY } from "../../catalog/served_shards.ts";
import type { JournalCall } from "../request_types.ts";
import { withOrigin } from "./queue_retention.ts";

function callWith(...features: string[]): JournalCall {
  const catalog = { shards: { policyOf: () => NO_POLICY } };
  const context = { catalog, cluster: { features: new Set(features) } };
  return { context, shard: { stream: { definition: {} } } } as unknown as JournalCall;
}

Deno.test("the origin of a retention is stored only with deno_0_12", () => {
  const change = { retention_ms: 0 };
  assertEquals(withOrigin(change, "configure", callWith()), change);
  assertEquals(withOrigin(change, "configure", callWith("deno_0_12")), {
    ...change,
    retention_by: "configure",
    keeps_finished: true,
  });
});
