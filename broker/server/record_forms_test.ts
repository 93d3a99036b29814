// Refusals of requests that need a fleet feature.

import { assertEquals } from "@std/assert";
import { DEFAULT_RETRY } from "@felix/wire";
import { featureRefusal } from "./record_forms.ts";

function retryOf(features: string[], awaitsFeatures: boolean) {
  const settings = { recordHeaders: true, recordPublishers: false };
  const cluster = { features: new Set(features), awaitsFeatures };
  const refusal = featureRefusal({ settings, cluster }, "deno_jobs");
  return refusal && DEFAULT_RETRY[refusal.code];
}

Deno.test("a request for a disabled fleet feature is retryable only while a cluster is new", () => {
  assertEquals(retryOf([], true), "retry");
  assertEquals(retryOf(["deno_jobs"], true), "retry");
  assertEquals(retryOf(["deno_jobs"], false), "fatal");
  assertEquals(retryOf(["deno_jobs", "record_headers"], true), null);
});
