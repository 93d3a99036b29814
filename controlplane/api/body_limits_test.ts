// Every member of every request body has a limit, which is checked before the body is validated.

import { assertEquals, assertMatch } from "@std/assert";
import { bodyMembers } from "../../tests/support/request_members.ts";
import { ACTIONS } from "../auth/permissions.ts";
import { TestApi } from "./testing/api_fixture.ts";

Deno.test("each member of a body is refused beyond its limit", async () => {
  const api = await TestApi.open();
  const permissions = ACTIONS.flatMap((action) => [`${action}:tenant:ops`, `${action}:cluster:*`]);
  const token = await api.token("ops", ...permissions);
  const members = bodyMembers((await api.ask("GET /v1/openapi.json", null)).body);
  assertEquals(members.filter(({ max }) => max === null), []);
  for (const { request, path, max, isDefault, build } of members) {
    if (!isDefault) continue;
    const line = request.replace("{tenant}", "ops").replaceAll(/{\w+}/g, "a");
    const { status, body } = await api.ask(line, token, build(max! + 1));
    // These routes take other tokens, and refuse the caller before they read the body.
    if (status === 401 || status === 403) continue;
    assertMatch(`${request} ${path}: ${status} ${body?.message}`, /: 400 .*at most \d+ /);
  }
});

Deno.test("a long list of wrong values is refused for its length, without a login", async () => {
  const api = await TestApi.open();
  const login = { name: "a", secret: "b", permissions: Array(260_000).fill(1) };
  const { status, body } = await api.ask("POST /v1/tenants/t1/token/credential", null, login);
  assertEquals([status, body.message], [400, "permissions: at most 1024 items are allowed"]);
});
