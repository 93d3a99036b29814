// Refusals of requests that need a fleet feature.

import { assertEquals } from "@std/assert";
import { DEFAULT_RETRY } from "@felix/wire";
import { featureRefusal } from "./record_forms.ts";

function retryOf(features: string[], awaitsFeatures: boolean) {
  const settings = { recordHeaders: true, recordPublishers: false };
  const cluster = { features: new Set(features), awaitsFeatures };
  const refusal = featureRefusal({ settings, cluster }, "publisher_principal");
  return refusal && DEFAULT_RETRY[refusal.code];
}

Deno.test("a request for a disabled fleet feature is retryable only while a cluster is new", () => {
  assertEquals(retryOf([], true), "retry");
  assertEquals(retryOf([], false), "fatal");
  assertEquals(retryOf(["publisher_principal"], true), null);
});

Deno.test("only a standalone broker's setting turns record headers off", () => {
  const settings = { recordHeaders: false, recordPublishers: false };
  const cluster = { features: new Set<string>() };
  assertEquals(featureRefusal({ settings, cluster }, "record_headers"), null);
  const refusal = featureRefusal({ settings, cluster: null }, "record_headers");
  assertEquals(refusal?.message, "record_headers is not enabled: see FELIX_RECORD_HEADERS");
});
