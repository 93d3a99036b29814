// Which events are audited, and what is redacted. See spec/auth.md §13.

import { assertEquals } from "@std/assert";
import { TestApi } from "./testing/api_fixture.ts";
import { limitRefusals } from "./audit.ts";
import type { AuditEvent } from "./audit_event.ts";

Deno.test("each request is audited once, as its action or as a refusal", async () => {
  const api = await TestApi.open();
  const operator = await api.token("ops", "tenant.manage:cluster:*");
  await api.ask("POST /v1/tenants", operator, { tenant_id: "t2", display_name: "" });
  await api.ask("POST /v1/tenants", operator, { tenant_id: "t2", display_name: "" });
  await api.ask("DELETE /v1/tenants/t2", await api.token("t1", "tenant.manage:tenant:t1"));
  await api.ask("GET /v1/tenants", null);
  await api.ask("GET /v1/tenants", operator);
  const common = { ts: "2023-11-14T22:13:20.000Z", request: "POST /v1/tenants" };
  const right = { action: "tenant.manage", object: "cluster:*", principal: "p:test" };
  assertEquals<unknown>(api.audited, [
    { ...common, ...right, event: "tenant.create", outcome: "ok", status: 201 },
    {
      ...common,
      ...right,
      event: "tenant.create",
      outcome: "refused",
      reason: "already_exists",
      status: 409,
    },
    {
      ...common,
      ...right,
      event: "auth.refused",
      outcome: "refused",
      reason: "forbidden",
      tenant: "t2",
      request: "DELETE /v1/tenants/t2",
      status: 403,
    },
    {
      ...common,
      event: "auth.refused",
      outcome: "refused",
      reason: "missing_token",
      request: "GET /v1/tenants",
      status: 401,
    },
  ]);
});

Deno.test("a URL with a password is redacted from the audited path", async () => {
  const api = await TestApi.open();
  const address = encodeURIComponent("https://user:password@idp.example");
  await api.ask(`DELETE /v1/tenants/t1/idp-issuers/${address}`, null);
  assertEquals(api.audited.map(({ request }) => request), [
    "DELETE /v1/tenants/t1/idp-issuers/...",
  ]);
});

Deno.test("refusals beyond ten a second per reason are dropped and counted", () => {
  const written: AuditEvent[] = [];
  const write = limitRefusals((event) => written.push(event));
  const refuse = (second: number, reason: string) =>
    write({
      ts: `2026-01-01T00:00:0${second}.500Z`,
      event: "auth.refused",
      outcome: "refused",
      reason,
      request: "GET /",
      status: 401,
    });
  for (let at = 0; at < 25; at++) refuse(0, "invalid_token");
  refuse(0, "missing_token");
  refuse(1, "invalid_token");
  refuse(1, "invalid_token");
  assertEquals(written.length, 13);
  assertEquals(written.slice(-3).map(({ dropped }) => dropped), [undefined, 15, undefined]);
});
