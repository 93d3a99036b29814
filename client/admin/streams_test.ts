// An update of one retention limit does not write back the other.

import { assertEquals } from "@std/assert";
import { AdminClient } from "./admin_client.ts";

Deno.test("an update names only the retention limits that it changes", async () => {
  const bodies: unknown[] = [];
  using admin = new AdminClient({
    url: "http://127.0.0.1:1",
    tenant: "t1",
    token: "a-token",
    fetch(_url, init) {
      if (init?.method === "PATCH") bodies.push(JSON.parse(init.body as string));
      const retention = { max_age_seconds: 60, max_size_bytes: null };
      return Promise.resolve(Response.json({ stream: "orders", retention }));
    },
  });
  await admin.streams.update("orders", { retention: { maxSizeBytes: 9 } });
  assertEquals(bodies, [{
    retention: { max_age_seconds: 60, max_size_bytes: 9 },
    retention_changes: { max_size_bytes: 9 },
  }]);
});
