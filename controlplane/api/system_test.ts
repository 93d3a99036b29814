// System routes, the API reference and behaviour common to all responses. See spec/controlplane.md
// §2, §12.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import type { MetadataStore } from "../store/metadata_store.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { createApp } from "./app.ts";
import { whyNotReady } from "./readiness.ts";

Deno.test("a draining instance fails readiness but passes liveness", async () => {
  const api = await TestApi.open();
  const probe = async (name: string) => {
    const { status, body } = await api.ask(`GET /v1/system/${name}`, null);
    return [status, body.code ?? body.status];
  };
  assertEquals([await probe("ready"), await probe("health")], [[200, "ok"], [200, "ok"]]);
  api.draining.abort();
  assertEquals([await probe("ready"), await probe("live")], [[503, "draining"], [200, "ok"]]);
  const keysOf = async (tenant: string) =>
    (await api.ask(`GET /v1/tenants/${tenant}/.well-known/jwks.json`, null)).status;
  // A draining instance answers 503 for an unknown tenant, so the caller tries another one.
  assertEquals([await keysOf("t1"), await keysOf("newer")], [200, 503]);
  const store = { notReady: "nobody leads" } as MetadataStore;
  const starting = whyNotReady({ store, draining: new AbortController().signal });
  assertEquals([starting?.code, starting?.message], ["not_ready", "nobody leads"]);
  const info = (await api.ask("GET /v1/system/info", null)).body;
  assertEquals(info.features, { durable_storage: false, tiered_storage: false, bridges: false });
});

Deno.test("oversized, non-JSON and wrongly typed bodies are rejected", async () => {
  const api = await TestApi.open();
  const app = createApp(api.options);
  const token = await api.token("ops", "tenant.manage:cluster:*");
  const send = async (body: BodyInit, type = "application/json") => {
    const headers = { authorization: `Bearer ${token}`, "content-type": type };
    const response = await app.request("/v1/tenants", { method: "POST", headers, body });
    assertEquals(response.headers.get("x-felix-instance"), "test");
    return [response.status, (await response.json()).code];
  };
  const large = " ".repeat(2 * 1024 * 1024 + 1);
  assertEquals(await send(large), [413, "payload_too_large"]);
  assertEquals(await send(new Blob([large]).stream()), [413, "payload_too_large"], "no length");
  assertEquals(await send(`{"x":[${Array(300_000).fill(0)}]}`), [413, "payload_too_large"]);
  const deep = `{"tenant_id":"a","display_name":"a","x":${"[".repeat(1000)}${"]".repeat(1000)}}`;
  assertEquals(await send(deep), [400, "validation_error"]);
  assertEquals(await send("{"), [400, "validation_error"]);
  assertEquals(await send("{}", "text/plain"), [400, "validation_error"]);
});

Deno.test("the docs page lists every route and loads no external resources", async () => {
  const api = await TestApi.open();
  const { body: page } = await api.ask("GET /docs", null);
  const { body: document } = await api.ask("GET /v1/openapi.json", null);
  for (const path of Object.keys(document.paths)) assertStringIncludes(page, path);
  assertStringIncludes(page, "tenant_id: string");
  assert(!/<script|<link|<img|src=|url\(|https?:/.test(page));
});
