// Expiry of groups, on a real cache log with a clock that the test moves.

import { assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { freshCatalog } from "../../catalog/testing/catalog_fixture.ts";
import type { BrokerContext } from "../../server/context.ts";
import { Coordinator } from "./coordinator.ts";
import type { GroupShard } from "./group_shard.ts";

const DAY_MS = 86_400_000;

Deno.test("an empty Kafka group expires after seven days, if the clock is trusted", async () => {
  const options = { disk: new SimulatedDisk(), root: "/data", nowMicros: () => 1, owner: "test" };
  const store = await LogStore.open({ ...options, settings: {} });
  const catalog = freshCatalog(store);
  await catalog.apply({ tenants: ["t1"], streams: [], caches: [], enablesKafka: true });
  let nowMs = Date.now();
  const settings = { kafka: { groupInitialRebalanceDelayMs: 0 } };
  const broker = { catalog, cluster: null, settings, nowMs: () => nowMs, wallMs: () => nowMs };
  const withCoordinator = async (use: (coordinator: Coordinator, shard: GroupShard) => unknown) => {
    const coordinator = new Coordinator(broker as unknown as BrokerContext);
    const shard = await coordinator.shard("t1", 0) as GroupShard;
    await use(coordinator, shard);
    await shard.confirm();
    const names = Array.from(coordinator.groups(), ({ name }) => name);
    coordinator.close();
    return names;
  };
  const commit = (name: string) =>
    withCoordinator((_, shard) => {
      const committed = { offset: 1, leaderEpoch: -1, metadata: "", incarnation: "0" };
      return shard.setOffset(shard.ensure("ns", name), "topic", 0, {
        ...committed,
        committedAtMs: nowMs,
      });
    });
  const sweep = (isClockTrusted: boolean) => withCoordinator((each) => each.sweep(isClockTrusted));

  await commit("old");
  nowMs += 6 * DAY_MS;
  await commit("new");
  assertEquals((await sweep(true)).sort(), ["new", "old"]);
  nowMs += 2 * DAY_MS;
  assertEquals((await sweep(false)).sort(), ["new", "old"]);
  assertEquals(await sweep(true), ["new"]);
  assertEquals(await withCoordinator(() => {}), ["new"]);
  // A refused join leaves a group that has stored nothing. It is kept for a minute.
  for (const [ageMs, names] of [[59_000, ["new", "unused"]], [61_000, ["new"]]] as const) {
    const left = await withCoordinator((coordinator, shard) => {
      shard.ensure("ns", "unused");
      nowMs += ageMs;
      coordinator.sweep(true);
    });
    assertEquals(left, [...names]);
  }
  await catalog.close();
  await store.close();
});
