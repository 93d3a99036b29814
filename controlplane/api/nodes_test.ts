// Brokers over HTTP: status, filters and lifecycle transitions. See spec/controlplane.md §7.4-§7.6.

import { FEATURE_NAMES } from "@felix/service/internal";
import { assertEquals } from "@std/assert";
import type { NodeSpec } from "../model/records.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { TestApi } from "./testing/api_fixture.ts";

async function open(): Promise<{ api: TestApi; viewer: string; manager: string }> {
  const api = await TestApi.open();
  const register = async (at: number, more: Partial<NodeSpec>, ...features: string[]) => {
    const spec = specOf(`10.0.0.${at}:5001`, more);
    await api.store.write({ op: "register_node", node_id: `n${at}`, features, spec });
  };
  await register(1, { labels: { rack: "a", disk: "ssd" } }, "jump_hash_routing");
  await register(2, { region: "west", labels: { rack: "a" } }, "jump_hash_routing");
  await register(3, { capacity: { max_shards: 4, weight: 0 } });
  const viewer = await api.token("ops", "node.view:cluster:*");
  return { api, viewer, manager: await api.token("ops", "node.manage:cluster:*") };
}

Deno.test("a listing shows which nodes are eligible and routable, with reasons", async () => {
  const { api, viewer, manager } = await open();
  await api.ask("POST /v1/nodes/n2/drain", manager);
  const lifecycleOf = async (id: string) =>
    (await api.ask(`GET /v1/nodes/${id}`, viewer)).body.placement;
  const fresh = { heartbeat_age_ms: 0, routable: true };
  assertEquals(await lifecycleOf("n1"), { ...fresh, eligible: true, reasons: [] });
  assertEquals(await lifecycleOf("n2"), { ...fresh, eligible: false, reasons: ["it is draining"] });
  assertEquals((await lifecycleOf("n3")).reasons, ["its weight is 0"]);
  api.nowMs += 15_001;
  assertEquals(await lifecycleOf("n1"), {
    eligible: false,
    routable: false,
    reasons: ["its last heartbeat is 15001 ms old; 15000 ms are allowed"],
    heartbeat_age_ms: 15_001,
  });
});

Deno.test("a patch cannot change the fields that a broker sets at registration", async () => {
  const { api, manager } = await open();
  const statusOf = async (patch: object): Promise<number> =>
    (await api.ask("PATCH /v1/nodes/n1", manager, patch)).status;
  assertEquals(await statusOf({ zone: "a" }), 409);
  assertEquals(await statusOf({ advertise_addr: "10.0.0.9:5001" }), 409);
  assertEquals(await statusOf({ advertise_addr: "10.0.0.1:5001", zone: null }), 200);
});

Deno.test("a node's listing includes the regions bridged to its region", async () => {
  const { api, viewer, manager } = await open();
  await api.ask("POST /v1/bridges", manager, { source: "local", destination: "west" });
  const { items } = (await api.ask("GET /v1/nodes", viewer)).body;
  const sources = items.map(({ bridged_from }: { bridged_from: string[] }) => bridged_from);
  assertEquals(sources, [[], ["local"], []]);
});

Deno.test("filters on the broker listing combine, also across pages", async () => {
  const { api, viewer } = await open();
  const listed = async (query: string) => {
    const { body } = await api.ask(`GET /v1/nodes?${query}`, viewer);
    return body.items?.map(({ node }: { node: { node_id: string } }) => node.node_id) ?? body.code;
  };
  assertEquals(await listed(""), ["n1", "n2", "n3"]);
  assertEquals(await listed("lifecycle=LIVE&region=local"), ["n1", "n3"]);
  assertEquals(await listed("label=rack%3Da"), ["n1", "n2"]);
  assertEquals(await listed("label=rack%3Da&label=disk%3Dssd"), ["n1"]);
  assertEquals(await listed("lifecycle=gone"), "validation_error");
  assertEquals(await listed("label=rack"), "validation_error");
  const { body } = await api.ask("GET /v1/nodes?region=local&limit=1", viewer);
  assertEquals(await listed(`region=local&cursor=${body.next_cursor}`), ["n3"]);
  const regions = (await api.ask("GET /v1/regions", null)).body.items;
  assertEquals(regions.map(({ region_id }: { region_id: string }) => region_id), ["local", "west"]);
});

Deno.test("a node patch is validated, and allowed with the node's own token", async () => {
  const { api, manager } = await open();
  const patch = async (body: unknown, token = manager) => {
    const answer = await api.ask("PATCH /v1/nodes/n1", token, body);
    return answer.status === 200 ? answer.body.status.lifecycle : answer.status;
  };
  const own = await api.token("ops", "node.manage:node:n1");
  const other = await api.token("ops", "node.manage:node:n2");
  assertEquals(await patch({ lifecycle: "draining" }, own), "draining");
  assertEquals(await patch({}, other), 403);
  assertEquals(await patch({ lifecycle: "live" }), "live");
  assertEquals(await patch({ lifecycle: "left" }), 409);
  const wrong = [
    { region: " " },
    { labels: { "": "x" } },
    { labels: { a: "x".repeat(254) } },
    { capacity: { max_shards: 0 } },
    { capacity: { weight: -1 } },
  ];
  for (const body of wrong) assertEquals(await patch(body), 409, JSON.stringify(body));
  assertEquals(await patch({ labels: 7 }), 400);
  assertEquals((await api.ask("DELETE /v1/nodes/n1", own)).status, 403, "operators alone");
});

Deno.test("a fleet feature can be enabled only if all serving brokers support it", async () => {
  const { api, viewer, manager } = await open();
  const finalize = (query = "") =>
    api.ask(`POST /v1/fleet/features/jump_hash_routing/finalize${query}`, manager);
  const asked = (await finalize("?dry_run=true")).body;
  assertEquals([asked.would_enable, asked.lacking, asked.serving_nodes], [false, ["n3"], 3]);
  assertEquals((await finalize()).status, 409);
  await api.ask("POST /v1/nodes/n3/deregister", manager);
  assertEquals((await finalize("?dry_run=true")).body.would_enable, true);
  assertEquals([(await finalize()).body.enabled, (await finalize()).status], [true, 200]);
  assertEquals((await api.ask("GET /v1/fleet/features", viewer)).body, {
    supported: ["jump_hash_routing"],
    enabled: ["jump_hash_routing"],
    serving_nodes: 2,
  });
});

Deno.test("finalizing all enables what a new cluster does, or nothing", async () => {
  const { api, viewer, manager } = await open();
  const all = [...FEATURE_NAMES];
  const register = (features: string[]) =>
    api.ask("POST /v1/nodes", manager, {
      node_id: "n9",
      advertise_addr: "10.0.9.9:5001",
      region: "local",
      features,
    });
  const finalize = (query = "") => api.ask(`POST /v1/fleet/features/finalize${query}`, manager);
  const off = async () => {
    const { enabled } = (await api.ask("GET /v1/fleet/features", viewer)).body;
    return all.filter((name) => !enabled.includes(name));
  };
  for (const id of ["n1", "n2", "n3"]) await api.ask(`POST /v1/nodes/${id}/deregister`, manager);
  await register(all.slice(0, -1));
  assertEquals([(await finalize()).status, await off()], [409, all]);
  await register(all);
  const { features } = (await finalize("?dry_run=true")).body;
  assertEquals(await off(), all);
  assertEquals((await finalize()).body.features, features);
  assertEquals(await off(), ["publisher_principal", "resource_incarnations", "jump_hash_routing"]);
  assertEquals((await finalize()).body.features, []);
});

Deno.test("finalizing all names what a broker that cannot replicate lacks", async () => {
  const { api, manager } = await open();
  for (const id of ["n1", "n2", "n3"]) await api.ask(`POST /v1/nodes/${id}/deregister`, manager);
  await api.ask("POST /v1/nodes", manager, {
    node_id: "n9",
    advertise_addr: "10.0.9.9:5001",
    region: "local",
    features: FEATURE_NAMES.filter((name) => !name.startsWith("replicated_")),
  });
  const { status, body } = await api.ask("POST /v1/fleet/features/finalize", manager);
  assertEquals([status, body.message], [
    409,
    "no feature was enabled, because of replicated_streams: first give n9 an internal " +
    "certificate and a data directory, or finalize the other features by name",
  ]);
});
