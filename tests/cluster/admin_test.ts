// The admin client against a real control plane: results and errors for every resource.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { AdminClient, AdminError, bootstrap, devToken } from "@felix/client/admin";
import { LocalControlPlane } from "./local_control_plane.ts";

async function idsOf<Item>(items: AsyncIterable<Item>, idOf: (item: Item) => string) {
  return (await Array.fromAsync(items)).map(idOf);
}

/** Runs a call that must be refused; returns the error code. */
async function refusal(call: () => Promise<unknown>): Promise<string> {
  return (await assertRejects(call, AdminError)).code;
}

async function catalog(admin: AdminClient): Promise<void> {
  await admin.tenants.create({ tenant: "acme" });
  assertEquals(await idsOf(admin.tenants.list(), ({ tenant }) => tenant), ["acme", "t1"]);
  assertEquals(await refusal(() => admin.tenants.create({ tenant: "acme" })), "already_exists");
  await admin.tenants.delete("acme");
  assertEquals(await refusal(() => admin.tenants.get("acme")), "not_found");

  const space = await admin.namespaces.create({ namespace: "default", displayName: "Shop" });
  assertEquals(space, { tenant: "t1", namespace: "default", displayName: "Shop" });
  assertEquals(await admin.namespaces.get("default"), space);
  await admin.namespaces.create({ namespace: "spare" });
  await admin.namespaces.delete("spare");
  assertEquals(await idsOf(admin.namespaces.list(), ({ namespace }) => namespace), ["default"]);

  const spec = { name: "orders", shards: 4, retention: { maxAgeSeconds: 60 } };
  const stream = await admin.streams.create(spec);
  assertEquals(stream, {
    tenant: "t1",
    namespace: "default",
    kind: "stream",
    replicationFactor: 3,
    consistency: "quorum",
    delivery: "atLeastOnce",
    durable: true,
    keyMapping: "modulo",
    asCreated: true,
    ...spec,
    retention: { maxAgeSeconds: 60, maxSizeBytes: null },
  });
  assertEquals(typeof stream.incarnation, "bigint");
  assertEquals(await admin.streams.create(spec), stream);
  const patch = { consistency: "leader", retention: { maxSizeBytes: 1000 } } as const;
  const changed = await admin.streams.update("orders", patch);
  assertEquals(changed.consistency, "leader");
  assertEquals(changed.retention, { maxAgeSeconds: 60, maxSizeBytes: 1000 });
  const copied = await admin.streams.update("orders", { replicationFactor: 5 });
  assertEquals(copied, { ...changed, replicationFactor: 5 });
  assertEquals(await admin.streams.ensure({ ...copied, kind: "stream" }), copied);
  assertEquals(await admin.streams.update("orders", copied), copied);
  const twin = await admin.streams.create({ ...copied, kind: "stream", name: "twin" });
  assertEquals(twin, { ...copied, name: "twin", asCreated: true });
  const { tenant: _tenant, ...settings } = twin;
  assertEquals(await admin.streams.create({ ...settings, kind: "stream" }), twin);
  const elsewhere = { name: "elsewhere", tenant: "other" };
  const replicas = { consistency: "quorum", replicationFactor: 3 } as const;
  for (const written of [elsewhere, { ...elsewhere, ...replicas, shards: 2 }]) {
    await assertRejects(() => admin.streams.create(written), Error, "has no option tenant");
    await assertRejects(() => admin.caches.create(written), Error, "has no option tenant");
  }
  // A stream that 0.11.0 has created has no `asCreated`.
  const { asCreated: _asCreated, ...older } = twin;
  assertEquals(await admin.streams.create({ ...older, kind: "stream" }), twin);
  await admin.streams.delete("twin");
  const queue = { ...twin, kind: "queue", jobRetention: { retentionMs: null } } as const;
  assertEquals((await admin.streams.create(queue)).jobRetention, { retentionMs: null });
  await admin.streams.delete("twin");
  assertEquals(await refusal(() => admin.streams.create(spec)), "conflict");
  assertEquals(await admin.streams.ensure({ ...spec, replicationFactor: 1 }), copied);
  assertEquals(await refusal(() => admin.streams.ensure({ ...spec, shards: 5 })), "conflict");
  assertEquals(await idsOf(admin.streams.list(), ({ name }) => name), ["orders"]);
  await admin.streams.delete("orders");
  assertEquals(await refusal(() => admin.streams.get("orders")), "not_found");

  const cache = await admin.caches.ensure({ name: "sessions", shards: 2 });
  assertEquals([cache.displayName, cache.shards, cache.consistency], ["sessions", 2, "quorum"]);
  assertEquals(await admin.caches.ensure(cache as never), cache);
  assertEquals(
    (await admin.caches.update("sessions", { ...cache, maxBytes: 9000 })).maxBytes,
    9000,
  );
  const { displayName } = await admin.caches.update("sessions", { displayName: "Who is there" });
  assertEquals((await admin.caches.get("sessions")).displayName, displayName);
  const { replicationFactor } = await admin.caches.update("sessions", { replicationFactor: 2 });
  assertEquals(replicationFactor, 2);
  assertEquals(await idsOf(admin.caches.list(), ({ name }) => name), ["sessions"]);
  await admin.caches.delete("sessions");
}

async function permissions(admin: AdminClient): Promise<void> {
  const policy = { subject: "role:app", object: "stream:t1/default/*", action: "stream.publish" };
  const unknown = () => admin.rbac.addPolicy({ ...policy, action: "stream.fly" });
  await assertRejects(unknown, AdminError, "invalid action");
  await admin.rbac.addPolicy(policy);
  assertEquals(await Array.fromAsync(admin.rbac.policies({ subject: "role:app" })), [policy]);
  const grouping = { user: "ann", role: "role:app" };
  await admin.rbac.addGrouping(grouping);
  assertEquals(await Array.fromAsync(admin.rbac.groupings({ user: "ann" })), [grouping]);
  assertEquals(await admin.rbac.removeGrouping(grouping), true);
  assertEquals(await admin.rbac.removeGrouping(grouping), false);
  assertEquals(await admin.rbac.removePolicy(policy), true);

  const issuer = "https://id.example/realms/shop";
  await admin.idp.put({ issuer, audiences: ["felix"], jwksUrl: "https://id.example/keys" });
  const [known] = await admin.idp.list();
  assertEquals([known?.issuer, known?.claimMappings?.subjectClaim], [issuer, "sub"]);
  await admin.idp.delete(issuer);
  assertEquals(await admin.idp.list(), []);

  const [first] = await admin.keys.list();
  const next = await admin.keys.stage();
  assertEquals(next.signs, false);
  await admin.keys.activate(next.kid);
  assertEquals((await admin.keys.jwks()).length, 2);
  assertEquals(await refusal(() => admin.keys.retire(next.kid)), "conflict");
  assertEquals(await admin.keys.list(), [{ ...next, signs: true }, { ...first!, signs: false }]);
}

async function cluster(admin: AdminClient, plane: LocalControlPlane): Promise<void> {
  await plane.register("broker-1", 5001);
  await plane.register("broker-2", 5002);
  assertEquals(await idsOf(admin.nodes.list(), ({ node }) => node.nodeId), [
    "broker-1",
    "broker-2",
  ]);
  const { node: { spec } } = await admin.nodes.get("broker-1");
  assertEquals([spec.advertiseAddr, spec.labels], ["127.0.0.1:5001", { rack_no: "broker-1" }]);
  await admin.nodes.drain("broker-2");
  assertEquals((await admin.nodes.get("broker-2")).placement.eligible, false);
  await admin.nodes.activate("broker-2");
  assertEquals((await admin.nodes.get("broker-2")).node.status.lifecycle, "live");
  assertEquals(await refusal(() => admin.nodes.delete("broker-2")), "conflict");

  const { nextSeq } = await admin.shards.snapshot();
  await admin.streams.create({ name: "moving", replicationFactor: 1 });
  let leader = "";
  for await (const change of admin.shards.watch(nextSeq)) {
    assertEquals([change.op, change.key.name], ["assigned", "moving"]);
    leader = change.assignment!.leader;
    break;
  }
  const [shard] = await Array.fromAsync(admin.shards.list({ leader, name: "moving" }));
  assertEquals([shard!.shard, shard!.generation], [0, 1n]);
  assertEquals(await Array.fromAsync(admin.shards.list({ kind: "cache" })), []);
  const other = leader === "broker-1" ? "broker-2" : "broker-1";
  const ref = { name: "moving", shard: 0 };
  const { step, dryRun } = await admin.shards.move(ref, other, { dryRun: true });
  assertEquals([step, dryRun], ["stage", true]);
  assertEquals(await refusal(() => admin.shards.cancelMove(ref)), "not_moving");
  assertEquals(await refusal(() => admin.shards.abandon(ref)), "not_stranded");
  await admin.placement.pause();
  assertEquals(await admin.placement.isPaused(), true);
  await admin.shards.move(ref, other);
  const [move] = await admin.placement.moves();
  assertEquals([move?.destination, move?.generation], [other, 2n]);
  assertEquals((await admin.shards.cancelMove(ref)).step, "cancel");
  await admin.placement.resume();
  assertEquals(await admin.placement.isPaused(), false);
  assert(Array.isArray(await admin.placement.plan()));
  assertEquals((await admin.placement.replication()).items.length, 1);

  const known = await admin.features.list();
  assertEquals(known.map(({ name, enabled }) => [name, enabled]), [
    ["replicated_caches", true],
    ["replicated_streams", true],
  ]);
  const { lacking } = await admin.features.finalize("jump_hash", { dryRun: true });
  assertEquals(lacking, ["broker-1", "broker-2"]);
}

async function beginning(plane: LocalControlPlane): Promise<void> {
  const access = { ...await plane.bootstrap(), tenant: "shop" };
  const spec = { displayName: "Shop", initialAdminPrincipals: ["ann"] };
  await bootstrap({ ...access, spec: { ...spec, initialAdminPrincipals: ["amn"] } });
  await bootstrap({ ...access, spec });
  const audience = "felix-controlplane";
  const { felixToken, refreshToken } = await devToken({ ...access, principal: "ann", audience });
  assertEquals(await refusal(() => bootstrap({ ...access, spec })), "already_initialized");
  const admin = new AdminClient({ url: plane.api, token: felixToken });
  assertEquals((await admin.namespaces.create({ namespace: "ns" })).tenant, "shop");
  assertEquals(await refusal(() => Array.fromAsync(admin.nodes.list())), "forbidden");
  const again = await admin.tokens.refresh(refreshToken!);
  assertEquals(again.tokenType, "Bearer");
  assertEquals(await admin.tokens.revoke("ann"), 1);
  assertEquals(await refusal(() => admin.tokens.refresh(again.refreshToken!)), "forbidden");
  assertEquals(await refusal(() => admin.tokens.exchange("no token")), "unauthorized");
}

Deno.test("the admin client manages every resource of a control plane", async (test) => {
  await using plane = await LocalControlPlane.start();
  const admin = new AdminClient({ url: plane.api, token: await plane.token() });
  assertEquals(await admin.health(), { live: true, ready: true });
  await test.step("manages tenants, namespaces, streams and caches", () => catalog(admin));
  await test.step("manages permissions, identity providers and keys", () => permissions(admin));
  await test.step("manages brokers, shards, placement and features", () => cluster(admin, plane));
  await test.step("bootstraps a tenant and manages tokens", () => beginning(plane));
});
