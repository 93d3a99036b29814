// A grant to a credential is refused before it is sent, with a message that names what works.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { InvalidArgumentError } from "../errors/classes.ts";
import { AdminClient } from "./admin_client.ts";

Deno.test("a policy or role for a credential is refused", async () => {
  let added = 0;
  using admin = new AdminClient({
    url: "http://127.0.0.1:1",
    tenant: "t1",
    token: "a-token",
    fetch(_url, init) {
      if (init?.method === "POST") added++;
      return Promise.resolve(new Response(null, { status: 204 }));
    },
  });
  const grants = [
    (subject: string) =>
      admin.rbac.addPolicy({ subject, action: "stream.publish", object: "stream:t1/a/b" }),
    (user: string) => admin.rbac.addGrouping({ user, role: "role:app" }),
  ];
  for (const grant of grants) {
    await grant("role:app");
    const { message } = await assertRejects(() => grant("credential:shop"), InvalidArgumentError);
    assertStringIncludes(message, "no effect on credential:shop");
    assertStringIncludes(message, "felix credential create");
  }
  assertEquals(added, 2);
});
