// Shards that go from broker to broker while clients use them: with one copy and with three,
// streams and caches. Nobody sees a refused call, and nothing is lost or there twice.

import { assertEquals } from "@std/assert";
import { StaleClaimError } from "@felix/client/errors";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { CacheLoad } from "./cache_load.ts";
import { PATIENT } from "./default_timing.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

/** Has each broker lead a shard in turn. */
async function goRound(cluster: ReplicatedCluster, name: string, calm: () => Promise<void>) {
  const first = (await cluster.leaderOf(name)).id;
  const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== first);
  for (const id of [...others, first]) {
    await cluster.move(name, id);
    const isLed = async () => (await cluster.leaderOf(name)).id === id;
    await poll(isLed, { deadlineMs: 60_000, what: `${name} on ${id}` });
    await calm();
  }
}

/** One worker settles job after job while its shard goes round: what it settled stays so. */
async function workThrough(cluster: ReplicatedCluster, copies: number): Promise<void> {
  const name = `worked-${copies}`;
  await cluster.createStream(name, 1, copies);
  await using client = await cluster.connect();
  const stream = client.stream(name);
  const group = stream.group("workers");
  const [settled, dead]: [bigint[], bigint[]] = [[], []];
  let isOver = false;
  const work = async () => {
    while (!isOver) {
      const [claim] = await group.poll({ maxRecords: 1, visibilityMs: 60_000 });
      if (claim === undefined) await stream.publishBatch(Array.from({ length: 1000 }, () => "job"));
      else if (claim.offset % 50n === 0n) {
        await claim.deadLetter().then(() => dead.push(claim.offset), unlessStale);
      } else await claim.ack().then(() => settled.push(claim.offset), unlessStale);
    }
  };
  const calm = async () => {
    const wanted = settled.length + 50;
    await poll(() => settled.length > wanted, { deadlineMs: 60_000, what: "50 more jobs" });
  };
  await Promise.all([work(), goRound(cluster, name, calm).finally(() => isOver = true)]);
  assertEquals(settled.filter((offset, at) => offset <= (settled[at - 1] ?? -1n)), [], "again");
  assertEquals((await group.deadLetters()).map(({ offset }) => offset), dead);
}

/** The claim was one of the leader before. */
function unlessStale(error: unknown): void {
  if (!(error instanceof StaleClaimError)) throw error;
}

Deno.test("shards move under load, and no call fails for it [MO1-MO6]", async (test) => {
  await using cluster = await ReplicatedCluster.start({ settings: PATIENT });
  // No move but the test's own.
  await cluster.ask("POST", "/v1/placement/pause");
  for (const copies of [1, 3]) {
    await test.step(`a stream with ${copies} copies`, async () => {
      const stream = `moved-${copies}`;
      await cluster.createStream(stream, 1, copies);
      await using load = await Load.start(cluster, stream);
      const sinceMs = performance.now();
      await goRound(cluster, stream, () => load.flows());
      assertEquals(load.failedSince(sinceMs), []);
      print(`longest pause of ${stream}: ${load.longestPauseMs(() => true) | 0} ms`);
      assertEquals((await load.finish()).slice(0, 10), []);
    });
    await test.step(`a queue with ${copies} copies`, () => workThrough(cluster, copies));
    await test.step(`a cache with ${copies} copies`, async () => {
      const cache = `kept-${copies}`;
      await cluster.createCache(cache, copies);
      const load = new CacheLoad(cluster, cache);
      await load.flows();
      await goRound(cluster, cache, () => load.flows());
      load.isOver = true;
      await load.done;
      assertEquals(load.failed, []);
    });
  }
});
