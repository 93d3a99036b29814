// Fuzzes the API as a fully privileged caller: no request may cause a server error.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { ACTIONS } from "../auth/permissions.ts";
import { streamOf } from "../state/testing/machine_fixture.ts";
import { keyOf } from "../state/table.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { createApp } from "./app.ts";
import { madeUpRequests } from "./testing/request_fixture.ts";

const PERMISSIONS = ACTIONS.flatMap((action) => [`${action}:tenant:t1`, `${action}:cluster:*`]);

/** Recreates the resources that requests name, since earlier ones may have deleted them. */
async function restore(store: MetadataStore): Promise<void> {
  const place = { tenant_id: "t1", namespace: "ns" };
  const { namespaces, streams, nodes } = store.state;
  if (!namespaces.has(keyOf("t1", "ns"))) {
    await store.write({ op: "create_namespace", namespace: { ...place, display_name: "" } });
  }
  if (!streams.has(keyOf("t1", "ns", "a"))) {
    await store.write({ op: "create_resources", streams: [streamOf("a")], caches: [] });
  }
  if (nodes.has("n1")) return;
  const capacity = { max_shards: null, weight: 1 };
  const spec = { advertise_addr: "10.0.0.1:5001", region: "local", labels: {}, capacity };
  await store.write({ op: "register_node", node_id: "n1", features: [], spec });
}

Deno.test("a thousand random requests cause no server error", async () => {
  const api = await TestApi.open();
  const app = createApp(api.options);
  const statuses = new Map<number, number>();
  const description = (await api.ask("GET /v1/openapi.json", null)).body;
  await fc.assert(
    fc.property(madeUpRequests(description), async ({ method, path, body }) => {
      if (`${method} ${path}`.startsWith("DELETE /v1/tenants/t1?")) return;
      await restore(api.store);
      const authorization = `Bearer ${await api.token("t1", ...PERMISSIONS)}`;
      const response = await app.request(path, {
        method,
        headers: { authorization, "content-type": "application/json" },
        ...(body === undefined || method === "GET" ? {} : { body }),
      });
      const text = await response.text();
      const { status } = response;
      statuses.set(status, (statuses.get(status) ?? 0) + 1);
      assertEquals(api.failures, []);
      assert(status < 500, `${status} ${text}`);
      // Replica reports are checked one by one, so a 409 lists shards instead of an error code.
      const first = path.includes("/replica-status?") && status === 409 ? "shards" : "code";
      if (status >= 400) assertEquals(Object.keys(JSON.parse(text))[0], first);
    }),
    { numRuns: 1000 },
  );
  for (const status of [200, 201, 204, 400, 404]) assert(statuses.has(status), `no ${status}`);
});
