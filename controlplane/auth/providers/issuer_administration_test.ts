// Which identity provider changes a tenant administrator may make, and that the permission to add a
// resource also allows removing it.

import { assertEquals } from "@std/assert";
import { TestApi } from "../../api/testing/api_fixture.ts";
import { ROWS } from "../../api/testing/contract_rows_fixture.ts";
import { needsClusterPermission } from "./issuer_administration.ts";
import { ISSUER, labIssuer } from "../testing/provider_lab.ts";

Deno.test("a tenant administrator cannot take over an already trusted issuer", () => {
  const current = labIssuer({ audiences: ["a", "b"] });
  assertEquals(needsClusterPermission(current, null, false), false);
  assertEquals(needsClusterPermission(current, null, true), true);
  assertEquals(needsClusterPermission(labIssuer({ audiences: ["b", "a"] }), current, true), false);
  const changes = [
    { jwks_url: "https://evil.example/keys" },
    { discovery_url: "https://evil.example/" },
    { audiences: ["a", "b", "c"] },
    { claim_mappings: { subject_claim: "email", groups_claim: "groups" } },
    { claim_mappings: { subject_claim: "sub", groups_claim: null } },
  ];
  for (const change of changes) {
    assertEquals(needsClusterPermission({ ...current, ...change }, current, false), true);
  }
});

Deno.test("an administrator may remove an issuer unless that escalates privileges", async () => {
  const api = await TestApi.open();
  const actions = ["tenant.manage", "rbac.policy.manage"];
  const admin = await api.token("t1", ...actions.map((action) => `${action}:tenant:t1`));
  const manager = await api.token("t1", "tenant.manage:tenant:t1");
  const operator = await api.token("t1", "tenant.manage:tenant:t1", "tenant.manage:cluster:*");
  const issuers = "/v1/tenants/t1/idp-issuers";
  const add = async () => (await api.ask(`POST ${issuers}`, admin, labIssuer())).status;
  const remove = async (token: string) =>
    (await api.ask(`DELETE ${issuers}/${encodeURIComponent(ISSUER)}`, token)).status;
  const allow = (object: string, action: string) => {
    const policy = { subject: "role:app", object, action };
    return api.store.write({ op: "add_rbac_policy", tenant_id: "t1", policy, scopes: [object] });
  };
  await allow("stream:t1/ns/*", "stream.publish");
  assertEquals([await add(), await remove(manager), await remove(admin)], [204, 403, 204]);
  await allow("cluster:*", "node.view");
  assertEquals([await add(), await remove(admin), await remove(operator)], [204, 403, 204]);
});

/** Routes where removing needs more permissions than adding, with the reason. */
const UNEQUAL: Readonly<Record<string, string>> = {
  "/v1/nodes/{node}": "a broker registers itself; that it is gone for good is an operator's word",
  "/v1/system/members/{member}": "a member joins through Raft; no route adds one",
  "/v1/tenants/{tenant}/idp-issuers/{issuer}": "as the test above has it",
};

Deno.test("a DELETE route needs the same permission as the POST that it undoes", () => {
  const permissionsOf = (route: string) => ROWS.find((row) => row.route === route)?.rights;
  const removals = ROWS.filter(({ route }) => route.startsWith("DELETE "));
  const unequal = removals.flatMap(({ route, rights }) => {
    const path = route.replace("DELETE ", "");
    // Find the POST route that adds the resource: its path is a prefix of the DELETE route's.
    const places = path.split("/").map((_, at, parts) => parts.slice(0, at + 1).join("/"));
    const added = places.findLast((place) => permissionsOf(`POST ${place}`) !== undefined)!;
    const isEqual = JSON.stringify(permissionsOf(`POST ${added}`)) === JSON.stringify(rights);
    return isEqual ? [] : [path];
  });
  assertEquals(unequal.toSorted(), Object.keys(UNEQUAL).toSorted());
  assertEquals(
    permissionsOf("POST /v1/placement/pause"),
    permissionsOf("POST /v1/placement/resume"),
  );
});
