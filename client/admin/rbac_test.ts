// A grant to a credential is stored as before, with a warning that names what works.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { AdminClient } from "./admin_client.ts";

Deno.test("a policy or role for a credential is added with a warning", async () => {
  const warnings: string[] = [];
  let added = 0;
  using admin = new AdminClient({
    url: "http://127.0.0.1:1",
    tenant: "t1",
    token: "a-token",
    onWarning: (message) => warnings.push(message),
    fetch(_url, init) {
      if (init?.method === "POST") added++;
      return Promise.resolve(new Response(null, { status: 204 }));
    },
  });
  for (const subject of ["role:app", "credential:shop"]) {
    await admin.rbac.addPolicy({ subject, action: "stream.publish", object: "stream:t1/a/b" });
    await admin.rbac.addGrouping({ user: subject, role: "role:app" });
  }
  assertEquals([added, warnings.length], [4, 2]);
  for (const warning of warnings) {
    assertStringIncludes(warning, "no effect on credential:shop");
    assertStringIncludes(warning, "felix credential create");
  }
});
