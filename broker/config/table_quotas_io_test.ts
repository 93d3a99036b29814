// The limits that result from the quota settings, and which settings are refused.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { load, refusal } from "./testing/config_fixture.ts";
import { QuotaPolicy } from "./table_quotas.ts";

const policyOf = (env: Record<string, string>) => new QuotaPolicy(load({ env }).settings.quotas);

Deno.test("quotas: none apply by default, and a burst alone sets no limit", () => {
  for (const env of [{}, { FELIX_TENANT_PUBLISH_BURST_MS: "0" }]) {
    assertEquals([policyOf(env).limitsAnyone(), policyOf(env).of("a", "b")], [false, null]);
  }
  const one = policyOf({ FELIX_TENANT_PUBLISH_QUOTAS: "acme:0:10" });
  assertEquals([one.limitsAnyone(), one.limitsAnyone("maxGroups")], [true, false]);
  assertEquals(one.of("other", "b"), null);
});

Deno.test("quotas: the most specific value wins", () => {
  const policy = policyOf({
    FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "1",
    FELIX_PRINCIPAL_MAX_GROUPS: "2",
    FELIX_TENANT_PUBLISH_QUOTAS: " acme:30:3 , urn:x:40:4",
    FELIX_QUOTA_OVERRIDES: "acme/user:ada:principal_max_groups=0,acme:principal_max_groups=5," +
      "urn:x:tenant_publish_msgs_per_sec=6",
  });
  const of = (name: string, subject: string) => {
    const { tenant, principal } = policy.of(name, subject)!;
    return [tenant.publishBytesPerSec, tenant.publishMsgsPerSec, principal.maxGroups];
  };
  assertEquals(of("other", "user:ada"), [0, 1, 2]);
  assertEquals(of("acme", "user:bob"), [30, 3, 5]);
  assertEquals(of("acme", "user:ada"), [30, 3, 0]);
  assertEquals(of("urn:x", "user:ada"), [40, 6, 2]);
});

Deno.test("quotas: can be set in the config file", () => {
  const { tenant } = load({ yaml: "tenant_max_stored_bytes: 2048 GiB\n" }).settings.quotas;
  assertEquals(tenant.maxStoredBytes, 2 ** 41);
});

Deno.test("quotas: a malformed override prevents startup", () => {
  const mistakes = {
    FELIX_TENANT_PUBLISH_QUOTAS: ["acme:10", "acme:ten:5", ":1:1", "acme:1:1,acme:2:2"],
    FELIX_QUOTA_OVERRIDES: [
      "tenant_max_groups=1",
      "acme:max_groups=1",
      "acme:tenant_max_groups=-1",
      "acme/ada:tenant_max_groups=1",
    ],
  };
  for (const [name, values] of Object.entries(mistakes)) {
    for (const value of values) {
      assertStringIncludes(refusal({ env: { [name]: value } }).message, name);
    }
  }
});
