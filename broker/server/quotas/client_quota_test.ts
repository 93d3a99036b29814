// How the rates of a principal and its tenant combine, on a clock that the test sets.

import { silentLog } from "@felix/service";
import { assertEquals, assertStringIncludes } from "@std/assert";
import type { Grants } from "../../auth/grants.ts";
import { load } from "../../config/testing/config_fixture.ts";
import { makeParts } from "../../process/assemble.ts";
import { Quotas } from "./quotas.ts";

function quotasOf(env: Record<string, string>, nowMs = () => 0): Quotas | null {
  return Quotas.create(makeParts(load({ env }).settings, null, null, silentLog), nowMs);
}

const user = (subject: string, tenant = "t1") => ({ tenant, subject }) as Grants;

Deno.test("quotas: no quota object exists for a broker or a client without limits", () => {
  assertEquals(quotasOf({}), null);
  assertEquals(quotasOf({ FELIX_TENANT_PUBLISH_QUOTAS: "t1:0:1" })!.of(user("a", "t2")), null);
});

Deno.test("quotas: a principal's refused writes do not use up its tenant's quota", () => {
  const quotas = quotasOf({
    FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "10",
    FELIX_PRINCIPAL_PUBLISH_MSGS_PER_SEC: "4",
  })!;
  const admitted = (grants: Grants) =>
    Array.from({ length: 100 }).filter(() => quotas.of(grants)!.write(1, 0, false) === null).length;
  const users = [user("a"), user("a"), user("b"), user("c"), user("a", "t2")];
  assertEquals(users.map(admitted), [5, 0, 5, 1, 5]);
});

Deno.test("quotas: retry-after is the longest wait of any limit, with a minimum", () => {
  let nowMs = 0;
  const env = {
    FELIX_TENANT_PUBLISH_MSGS_PER_SEC: "1000",
    FELIX_PRINCIPAL_PUBLISH_BYTES_PER_SEC: "1000",
  };
  const quota = quotasOf(env, () => nowMs)!.of(user("a"))!;
  quota.write(1500, 1200, false);
  const { message, retryAfterMs } = quota.write(1, 1, false)!;
  assertStringIncludes(message, "FELIX_TENANT_PUBLISH_MSGS_PER_SEC");
  assertEquals(retryAfterMs, 500);
  nowMs = 499;
  assertEquals(quota.write(1, 1, false)!.retryAfterMs, 100);
  nowMs = 500;
  assertEquals(quota.write(1, 1, false), null);
});
