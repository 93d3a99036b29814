// Stored settings and region bridges apply, default to the configuration, and are snapshotted.

import { assertEquals } from "@std/assert";
import { policyInForce } from "../../leader/stored_policy.ts";
import { DEFAULT_PLACEMENT_POLICY } from "../../placement/input.ts";
import { levelOf } from "../../state/command_level.ts";
import { Metadata } from "../../state/metadata.ts";
import { applySetting } from "../../state/commands/setting_commands.ts";
import { restoreMetadata, saveMetadata } from "../../state/snapshot.ts";
import { placedApi } from "../testing/placed_fixture.ts";

Deno.test("a stored setting wins over the configuration until it is reset", async () => {
  const { api, manager } = await placedApi();
  const set = (name: string, value: unknown) =>
    api.ask(`PATCH /v1/settings/${name}`, manager, { value });
  await set("max_concurrent_shard_moves", 4);
  assertEquals(api.placement.input().policy.maxConcurrentMoves, 4);
  await set("max_concurrent_shard_moves", null);
  assertEquals(api.placement.input().policy.maxConcurrentMoves, 1);
  for (const value of [0, 10, -1, 1.5, "2"]) {
    assertEquals((await set("default_replication_factor", value)).body.code, "validation_error");
  }
  await set("default_replication_factor", 2);
  const token = await api.token("t1", "cache.manage:tenant:t1");
  const cache = await api.ask("POST /v1/tenants/t1/namespaces/ns/caches", token, { cache: "c" });
  assertEquals(cache.body.replication_factor, 2);
});

Deno.test("a region bridge is used by placement and shown in the system info", async () => {
  const { api, manager } = await placedApi();
  const bridge = { source: "east", destination: "local" };
  await api.ask("POST /v1/bridges", manager, bridge);
  await api.ask("POST /v1/bridges", manager, bridge);
  assertEquals(api.placement.input().policy.bridges, [bridge]);
  assertEquals((await api.ask("GET /v1/system/info", null)).body.features.bridges, true);
  await api.ask("DELETE /v1/bridges/east/local", manager);
  assertEquals(api.placement.input().policy.bridges, []);
});

Deno.test("configured region bridges apply only until a list of bridges is stored", () => {
  const [a, b, c] = ["a", "b", "c"].map((source) => ({ source, destination: "z" }));
  const [state, restored] = [new Metadata(), new Metadata()];
  const command = { op: "set_region_bridge", bridge: b!, exists: true, initial: [a!] } as const;
  applySetting(state, command);
  restoreMetadata(restored, Uint8Array.from([...saveMetadata(state)].flatMap((it) => [...it])));
  const configured = { ...DEFAULT_PLACEMENT_POLICY, bridges: [c!] };
  assertEquals(policyInForce(restored, configured).bridges, [a!, b!]);
  assertEquals(levelOf(command), 5);
  assertEquals(levelOf({ op: "set_cluster_setting", name: "n", value: 1 }), 5);
});
