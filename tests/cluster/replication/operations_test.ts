// What operators do to a cluster that is in use: a broker is emptied and goes, and the last copy of
// a shard goes on when the others are gone for good.

import { assert, assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import { PATIENT } from "./default_timing.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

Deno.test("a broker that is drained leads nothing, and nobody notices when it goes", async () => {
  await using cluster = await ReplicatedCluster.start({ settings: PATIENT });
  const names = ["one", "two", "three"];
  for (const name of names) await cluster.createStream(name, 1, 1);
  await cluster.createCache("kept", 1);
  const leader = await cluster.leaderOf("one");
  await using load = await Load.start(cluster, "one");
  const sinceMs = performance.now();
  await cluster.ask("POST", `/v1/nodes/${leader.id}/drain`);
  const isEmpty = async () => {
    const leaders = await Promise.all([...names, "kept"].map((name) => cluster.leaderOf(name)));
    return !leaders.includes(leader);
  };
  await poll(isEmpty, { deadlineMs: 60_000, what: `${leader.id} leads nothing` });
  await load.flows();
  assertEquals(await leader.terminate(), 0);
  await load.flows();
  assertEquals(load.failedSince(sinceMs), []);
  assertEquals((await load.finish()).slice(0, 10), []);
});

Deno.test("a broker that leads a cache stops in order, and no call fails for it", async () => {
  await using cluster = await ReplicatedCluster.start({ settings: PATIENT });
  await cluster.createCache("kept");
  await using client = await cluster.connect();
  const [cache, sums] = [client.cache("kept"), client.counters("kept")];
  let isOver = false;
  const writing = (async () => {
    let count = 0;
    for (; !isOver; count++) {
      await cache.put("key", `${count}`);
      await sums.add("sum", 1);
    }
    return count;
  })();
  for (let time = 0; time < 2; time++) {
    const leader = await cluster.leaderOf("kept");
    assertEquals(await leader.terminate(), 0);
    assert(await cluster.leaderOf("kept") !== leader);
    leader.start();
    await cluster.settled();
  }
  isOver = true;
  const count = await writing;
  assertEquals(new TextDecoder().decode((await cache.get("key"))!), `${count - 1}`);
  assertEquals(await sums.add("sum", 0), BigInt(count));
});

Deno.test("two of three brokers are gone for good: the last copy goes on", async () => {
  await using cluster = await ReplicatedCluster.start();
  await cluster.createStream("ledger");
  await using before = await cluster.connect();
  for (let count = 0; count < 20; count++) await before.stream("ledger").publish(`${count}`);
  // What the control plane says of a copy is what its leader last told.
  const isTold = async () => {
    const { copies = [] } = (await cluster.assignments("ledger"))[0]!;
    return copies.length === 3 && copies.every(({ durable_offset }) => durable_offset >= 20);
  };
  await poll(isTold, { what: "three whole copies" });
  const [kept, ...gone] = await cluster.followersOf("ledger");
  gone.push(await cluster.leaderOf("ledger"));
  for (const broker of gone) {
    await broker.kill();
    await broker.wipe();
  }
  const isMissed = async () => (await cluster.members()).length === 1;
  await poll(isMissed, { what: "the control plane misses both" });
  const { tenant_id, namespace } = (await cluster.assignments("ledger"))[0]!;
  const path = `/v1/placement/abandon/${tenant_id}/${namespace}/ledger/0?keep=${kept!.id}`;
  const { step, kept_below } = await cluster.ask("POST", path);
  assertEquals(step, "keep");
  assert(kept_below >= 20, `${kept_below} records are known to be there`);
  await using after = await cluster.connect();
  const ledger = after.stream("ledger");
  await ledger.publish("20", { timeoutMs: 20_000 });
  const texts: string[] = [];
  await using subscription = await ledger.subscribe({ start: "earliest" });
  for await (const event of subscription) if (texts.push(event.text()) === 21) break;
  assertEquals(texts, Array.from({ length: 21 }, (_, count) => `${count}`));
  for (const broker of gone) broker.start();
  await cluster.settled();
  assertEquals((await cluster.copies())[0]!.current_replicas, 3, "both have a copy again");
});
