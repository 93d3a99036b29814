// Every setting of a stream or cache is applied, refused or warned about
// (spec/controlplane.md §4.2).

import { AdminClient, AdminError } from "@felix/client/admin";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { LocalControlPlane } from "./local_control_plane.ts";

Deno.test("stream and cache settings are validated and applied", async (test) => {
  await using plane = await LocalControlPlane.start();
  const token = await plane.token();
  const warnings: string[] = [];
  const admin = new AdminClient({
    url: plane.api,
    token,
    onWarning: (text) => warnings.push(text),
  });
  const warned = () => warnings.splice(0).join("\n");
  await admin.namespaces.create({ namespace: "default" });

  await test.step("an existing resource's `durable` setting cannot be changed", async () => {
    for (const durable of [true, false]) {
      const { name } = await admin.streams.create({ name: `${durable}`, durable });
      const change = () => admin.streams.update(name, { durable: !durable });
      assertEquals((await assertRejects(change, AdminError)).code, "conflict");
      assertEquals((await admin.streams.update(name, { durable })).durable, durable);
    }
    assertEquals(warned(), "");
  });

  await test.step("settings without effect produce a warning", async () => {
    const rows = [
      [{ durable: false, kind: "queue" }, /no consumer groups/],
      [{ durable: false, consistency: "quorum" }, /not replicated/],
      [{ durable: false, retention: { maxAgeSeconds: 1 } }, /only to durable/],
      [{ delivery: "atMostOnce" }, /only a label/],
      [{ replicationFactor: 2 }, /replicated_streams/],
    ] as const;
    for (const [index, [spec, warning]] of rows.entries()) {
      await admin.streams.create({ name: `s${index}`, ...spec });
      assertMatch(warned(), warning);
    }
    const misnamed = () => admin.streams.create({ name: "misnamed", shard: 2 } as never);
    await assertRejects(misnamed, Error, "did you mean shards");
    const widen = (): Promise<unknown> => admin.streams.update("true", { shards: 2 } as object);
    await assertRejects(widen, Error, "shards is fixed at creation");
    warned();
    const ensure = () => admin.streams.ensure({ name: "false", durable: true });
    await assertRejects(ensure, Error, "durable false, not true");
  });

  await test.step("two or more replicas default to quorum", async () => {
    const created = (name: string, more = {}) =>
      Promise.all(
        [admin.streams, admin.caches].map(async (resources) =>
          (await resources.create({ name, replicationFactor: 3, ...more })).consistency
        ),
      );
    assertEquals(await created("early"), ["quorum", "quorum"]);
    const features = ["replicated_streams", "replicated_caches", "jump_hash_routing"];
    await plane.send(plane.api, "POST", "/v1/nodes", {
      node_id: "b",
      advertise_addr: "127.0.0.1:1",
      region: "local",
      features,
    });
    assertEquals(await created("late"), ["quorum", "quorum"]);
    assertEquals(await created("pair", { replicationFactor: 2 }), ["quorum", "quorum"]);
    assertEquals(await created("explicit", { consistency: "leader" }), ["leader", "leader"]);
    assertEquals(await created("explicit"), ["leader", "leader"]);
  });

  await test.step("a stream is created with the requested key-to-shard mapping", async () => {
    await admin.features.finalize("jump_hash_routing");
    for (const keyMapping of ["modulo", "jumpHash"] as const) {
      assertEquals(
        (await admin.streams.create({ name: keyMapping, keyMapping })).keyMapping,
        keyMapping,
      );
    }
  });
});
