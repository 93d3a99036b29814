// Behaviour that programs of earlier releases rely on and that their types do not express.

import type { ConnectOptions } from "@felix/client";
import { AdminClient, AdminError } from "@felix/client/admin";
import { identify } from "@felix/gateway/credentials";
import { SIZE_BOUNDS } from "@felix/service";
import { assertEquals, assertRejects } from "@std/assert";
import { LocalControlPlane } from "../cluster/local_control_plane.ts";

Deno.test("the admin client's stream and cache results can be serialized as JSON", async () => {
  await using plane = await LocalControlPlane.start();
  const token = await plane.token();
  const admin = new AdminClient({ url: plane.api, token, onWarning() {} });
  await admin.namespaces.create({ namespace: "default" });
  for (const kind of ["streams", "caches"] as const) {
    const resources = admin[kind];
    const results = [
      await resources.create({ name: "a" }),
      await resources.get("a"),
      await resources.update("a", { replicationFactor: 2 }),
      await resources.ensure({ name: "a", replicationFactor: 1 }),
    ];
    for await (const listed of resources.list()) results.push(listed);
    for (const result of results) {
      assertEquals(JSON.parse(JSON.stringify({ ...result })).name, "a");
      assertEquals(typeof result.incarnation, "bigint");
    }
    const tooFew = () => resources.ensure({ name: "a", replicationFactor: 3 });
    assertEquals((await assertRejects(tooFew, AdminError)).code, "conflict");
    const response = await fetch(`${plane.api}/v1/tenants/t1/namespaces/default/${kind}`, {
      headers: { authorization: `Bearer ${token}` },
    });
    assertEquals(typeof (await response.json()).items[0].incarnation, "number");
  }
});

Deno.test("programs that read `transport.name` or index `SIZE_BOUNDS` still compile", () => {
  const engineOf = ({ transport }: Partial<ConnectOptions>): string | undefined => transport?.name;
  assertEquals(engineOf({ transport: "tcp" }), undefined);
  assertEquals([SIZE_BOUNDS[0], SIZE_BOUNDS.at(-1)], [64, 16 * 1024 * 1024]);
});

Deno.test("`identify` takes a control plane, as in 0.3.0, or the gateway's options", async () => {
  const claims = btoa(JSON.stringify({ tid: "acme", perms: [], exp: 2 ** 33 })).replaceAll("=", "");
  const token = `e30.${claims}.AA`;
  const controlPlane = {
    urls: ["https://localhost"],
    fetch: () => Promise.resolve(Response.json({ felix_token: token })),
  };
  for (const planes of [null, { controlPlane: null }]) {
    assertEquals((await identify(`Bearer ${token}`, planes)).tenant, "acme");
  }
  for (const planes of [controlPlane, { controlPlane }]) {
    const identity = await identify(`Basic ${btoa(`acme/shop:felix_${"0".repeat(64)}`)}`, planes);
    assertEquals([identity.tenant, identity.controlPlane?.url], ["acme", controlPlane.urls]);
  }
});
