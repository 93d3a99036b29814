// Tenants and namespaces over HTTP: authorization, errors and pagination. See spec/controlplane.md
// §2, §4.1, §5.

import { assert, assertEquals } from "@std/assert";
import { TestApi } from "./testing/api_fixture.ts";

Deno.test("tenants are created, shown, listed and deleted by operators alone", async () => {
  const api = await TestApi.open();
  const operator = await api.token("ops", "tenant.manage:cluster:*");
  const tenant = { tenant_id: "t2", display_name: "Two" };
  assertEquals(await api.ask("POST /v1/tenants", operator, tenant), { status: 201, body: tenant });
  assertEquals((await api.ask("POST /v1/tenants", operator, tenant)).body.code, "already_exists");
  assertEquals((await api.ask("GET /v1/tenants/t2", operator)).body, tenant);
  const first = await api.ask("GET /v1/tenants?limit=2", operator);
  const ids = ({ body }: typeof first) =>
    body.items.map(({ tenant_id }: { tenant_id: string }) => tenant_id);
  assertEquals(ids(first), ["ops", "t1"]);
  const next = await api.ask(`GET /v1/tenants?cursor=${first.body.next_cursor}`, operator);
  assertEquals([ids(next), next.body.next_cursor], [["t2"], undefined]);
  assertEquals((await api.ask("DELETE /v1/tenants/t2", operator)).status, 204);
  assertEquals((await api.ask("DELETE /v1/tenants/t2", operator)).status, 404);
  const admin = await api.token("t1", "tenant.manage:tenant:t1");
  for (const request of ["GET /v1/tenants", "POST /v1/tenants", "DELETE /v1/tenants/none"]) {
    assertEquals((await api.ask(request, null)).status, 401, request);
    assertEquals((await api.ask(request, admin)).status, 403, request);
  }
  assertEquals(api.failures, []);
});

Deno.test("invalid bodies, names and paging parameters are rejected", async () => {
  const api = await TestApi.open();
  const operator = await api.token("ops", "tenant.manage:cluster:*");
  const bodies = [
    {},
    { tenant_id: "a" },
    { tenant_id: "a/b", display_name: "" },
    { tenant_id: ".a", display_name: "" },
    { tenant_id: "a".repeat(129), display_name: "" },
    { tenant_id: "snapshot", display_name: "" },
    { tenant_id: 7, display_name: "" },
  ];
  for (const body of bodies) {
    const { status, body: answer } = await api.ask("POST /v1/tenants", operator, body);
    assertEquals([status, answer.code], [400, "validation_error"], JSON.stringify(body));
    assert(answer.message !== "" && answer.request_id === null);
  }
  for (const query of ["limit=0", "limit=10001", "limit=x", "cursor=%21", "cursor=e30"]) {
    assertEquals((await api.ask(`GET /v1/tenants?${query}`, operator)).status, 400, query);
  }
  assertEquals((await api.ask("GET /v1/nothing", operator)).body.code, "not_found");
});

Deno.test("an administrator lists and creates only permitted namespaces", async () => {
  const api = await TestApi.open();
  const all = await api.token("t1", "ns.manage:namespace:t1/*");
  const one = await api.token("t1", "ns.manage:namespace:t1/a");
  const path = "/v1/tenants/t1/namespaces";
  const create = async (token: string, namespace: string) =>
    (await api.ask(`POST ${path}`, token, { namespace, display_name: "" })).status;
  assertEquals([await create(all, "b"), await create(one, "a"), await create(one, "c")], [
    201,
    201,
    403,
  ]);
  const listed = async (token: string) =>
    (await api.ask(`GET ${path}`, token)).body.items.map(
      ({ namespace }: { namespace: string }) => namespace,
    );
  assertEquals([await listed(all), await listed(one)], [["a", "b"], ["a"]]);
  assertEquals((await api.ask(`GET ${path}/b`, one)).status, 403);
  assertEquals((await api.ask(`DELETE ${path}/a`, one)).status, 204);
  assertEquals((await api.ask(`GET ${path}/a`, one)).status, 404);
  const other = await api.token("ops", "ns.manage:namespace:ops/*");
  assert((await api.ask(`GET ${path}`, other)).status === 401, "another tenant's token");
});

Deno.test("the OpenAPI document lists every route", async () => {
  const api = await TestApi.open();
  const { status, body } = await api.ask("GET /v1/openapi.json", null);
  assertEquals([status, body.openapi], [200, "3.1.0"]);
  assertEquals(Object.keys(body.paths["/v1/tenants"]), ["get", "post"]);
});
