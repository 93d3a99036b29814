// Who may initialize a tenant, and with what result. See spec/controlplane.md §13 and spec/auth.md
// §11, §12.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { labIssuer } from "../auth/testing/provider_lab.ts";
import { ask, TestApi } from "./testing/api_fixture.ts";
import { createBootstrapApp } from "./bootstrap_app.ts";
import type { BootstrapAttempt } from "./bootstrap_app.ts";

const BODY = {
  display_name: "Felix system",
  idp_issuers: [],
  initial_admin_principals: ["p:admin"],
  policies: [{ subject: "role:operator", object: "cluster:*", action: "tenant.manage" }],
  groupings: [{ user: "p:operator", role: "role:operator" }],
};

async function open(options: { givesDevTokens?: boolean; secrets?: string[] } = {}) {
  const api = await TestApi.open();
  const attempts: BootstrapAttempt[] = [];
  const app = createBootstrapApp({
    ...api.options,
    secrets: ["new", "old"],
    givesDevTokens: true,
    attempted: (...attempt) => attempts.push(attempt),
    ...options,
  });
  const send = (path: string, body: unknown, secret: string | null = "old") => {
    const headers: Record<string, string> = {};
    if (secret !== null) headers["x-felix-bootstrap-token"] = secret;
    return ask(app, `POST /internal/bootstrap/tenants/${path}`, headers, body);
  };
  return { api, attempts, send };
}

Deno.test("a tenant can be reinitialized until an administrator has a token", async () => {
  const { api, attempts, send } = await open();
  const mistyped = await send("sys/initialize", { ...BODY, initial_admin_principals: ["p:amdin"] });
  const { kid } = api.store.state.auth.get("sys")!.current;
  const initialized = {
    tenant_id: "sys",
    kid,
    jwks_url: "/v1/tenants/sys/.well-known/jwks.json",
    status: "initialized",
  };
  assertEquals(mistyped.body, initialized);
  assertEquals((await send("sys/initialize", BODY)).body, initialized);
  assertEquals((await send("sys/dev-token", { principal: "p:amdin" })).status, 403);
  assertEquals((await send("sys/dev-token", { principal: "p:admin" })).status, 200);
  assertEquals((await send("sys/initialize", BODY)).status, 409);
  assertEquals(attempts, [
    ["initialized", "ok"],
    ["initialized", "ok"],
    ["refused", "already_initialized"],
  ]);
  const events = api.audited.filter(({ event }) => event === "bootstrap.initialize")
    .map(({ event, outcome, reason }) => [event, outcome, reason]);
  assertEquals(events, [
    ["bootstrap.initialize", "ok", undefined],
    ["bootstrap.initialize", "ok", undefined],
    ["bootstrap.initialize", "refused", "already_initialized"],
  ]);
});

Deno.test("the bootstrap listener requires a valid bootstrap token", async () => {
  const { api, attempts, send } = await open();
  for (const secret of [null, "", "a b", "wrong"]) {
    const { status, body } = await send("sys/initialize", BODY, secret);
    assertEquals([status, body.code], [401, "unauthorized"], `${secret}`);
  }
  assertEquals(attempts.map(([, reason]) => reason), [
    "missing_token",
    "missing_token",
    "malformed_token",
    "invalid_token",
  ]);
  assertEquals(JSON.stringify(api.audited).includes("wrong"), false, "no secret is told");
  assertEquals((await send("sys/initialize", BODY, "new")).status, 200);
  const closed = await open({ secrets: [] });
  assertEquals((await closed.send("sys/initialize", BODY)).status, 401);
  assertEquals(closed.attempts, [["rejected", "no_token_configured"]]);
});

Deno.test("without dev tokens, administrators must be provider principals", async () => {
  const { send } = await open({ givesDevTokens: false });
  const admins = (...initial_admin_principals: string[]) =>
    send("sys/initialize", { ...BODY, initial_admin_principals });
  const { status, body } = await admins("ab".repeat(32), "<principal>");
  assertEquals([status, body.code], [400, "validation_error"]);
  assertStringIncludes(`${body.message}`, "felix principal ISSUER SUBJECT");
  assertEquals((await admins("ab".repeat(32), "group:https://id.example#ops")).status, 200);
});

Deno.test("an invalid bootstrap request creates no tenant", async () => {
  const { api, send } = await open();
  const policy = { subject: "role:x", object: "stream:other/a/b", action: "stream.publish" };
  const wrong = [
    { ...BODY, display_name: " " },
    { ...BODY, initial_admin_principals: [] },
    { ...BODY, policies: [policy] },
    { ...BODY, policies: [{ ...policy, object: "tenant:sys", action: "fly" }] },
    { ...BODY, idp_issuers: [labIssuer({ jwks_url: "https://10.0.0.1/" })] },
  ];
  for (const body of wrong) {
    assertEquals((await send("sys/initialize", body)).status, 400, JSON.stringify(body));
  }
  for (const name of ["snapshot", ".x", "a%2Fb"]) {
    assertEquals((await send(`${name}/initialize`, BODY)).status, 400, name);
  }
  assertEquals(api.store.state.tenants.has("sys"), false);
});

Deno.test("dev tokens, if enabled, carry the principal's permissions", async () => {
  const { api, send } = await open();
  await send("sys/initialize", BODY);
  const asked = { principal: "p:operator", audience: "felix-controlplane" };
  const { status, body } = await send("sys/dev-token", asked);
  assertEquals(status, 200);
  assertEquals((await api.ask("GET /v1/tenants", body.felix_token)).status, 200);
  const { refresh_token } = body;
  const refresh = () => api.ask("POST /v1/tenants/sys/token/refresh", null, { refresh_token });
  assertEquals((await refresh()).status, 200);
  assertEquals((await refresh()).status, 200, "an answer may be lost");
  assertEquals((await send("sys/dev-token", asked, "wrong")).status, 401);
  assertEquals((await send("sys/dev-token", { principal: "p:nobody" })).status, 403);
  assertEquals((await send("t1/dev-token", asked)).status, 404, "it has not been initialized");
  const without = await open({ givesDevTokens: false });
  assertEquals((await without.send("sys/dev-token", asked)).body.message, "there is no such route");
});
