// Relays of a stream mirror against real brokers with three replicas (spec/mirror.md). The mirror's
// model uses a cluster in memory; these scenarios show that the brokers behave as it assumes.

import type { FelixClient } from "@felix/client";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { promoteMirror, runRelay, STATE_CACHE } from "../../../support/mirror_relay.ts";
import type { RelaySettings } from "../../../support/mirror_relay.ts";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import type { Scenarios } from "../scenario.ts";
import { SimulatedProcess } from "../scheduler.ts";
import { create, moveTo, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const SOURCE = "orders";
const TARGET = "standby";
const SHARDS = [0, 1];

/** Starts relays, each in a process of its own. */
class Relays {
  log = "";
  #count = 0;

  constructor(readonly cluster: SimulatedCluster, readonly login: { token?: string } = {}) {}

  /** `ended` resolves to `ok`, or to the reason of a stop. */
  start(own: Partial<RelaySettings> = {}) {
    const number = this.#count++;
    const { scheduler } = this.cluster;
    const process = new SimulatedProcess(scheduler, `relay${number}`, `192.0.2.${210 + number}`);
    const ended = new Promise<string>((resolve) => process.after(0, () => resolve(this.#run(own))));
    return { process, ended };
  }

  async #run(own: Partial<RelaySettings>): Promise<string> {
    await using client = await poll(() => this.cluster.connect(this.login), {
      what: "a connection",
    });
    const log = (line: string) => this.log += `${line}\n`;
    return await runRelay(client, { sourceStream: SOURCE, targetStream: TARGET, log, ...own });
  }
}

async function textsOf(client: FelixClient, stream: string, shard = 0): Promise<string[]> {
  const { records } = await client.stream(stream).read({ shard, last: Infinity });
  return records.map((record) => record.text());
}

/** Kills the leader of a shard, and restarts it once another broker leads. */
async function failOver(cluster: SimulatedCluster, stream: string, shard = 0): Promise<void> {
  await cluster.settled();
  const { leader } = await cluster.assignment(stream, shard);
  cluster.broker(leader).kill();
  const hasMoved = async () => (await cluster.assignment(stream, shard)).leader !== leader;
  await poll(hasMoved, { everyMs: 200, deadlineMs: 60_000, what: "a new leader" });
  await sleep(2000);
  cluster.heal();
}

export const SCENARIOS: Scenarios = {
  "a stream mirror copies each record once through failovers and killed relays": {
    async run(cluster) {
      await create(cluster, "cache", STATE_CACHE);
      await create(cluster, "stream", SOURCE, { shards: SHARDS.length });
      await create(cluster, "stream", TARGET, { shards: SHARDS.length });
      await using client = await cluster.connect();
      const source = client.stream(SOURCE);
      const relays = new Relays(cluster);
      const running = [relays.start(), relays.start()];
      let isPublishing = true;
      const publishing = SHARDS.map(async (shard) => {
        for (let id = 0; isPublishing; id++) {
          await source.publish(`${shard}-${id}`, { shard, id: `${id}`, dedupeMs: 600_000 });
          await sleep(400);
        }
      });
      for (const [stream, shard] of [[SOURCE, 0], [TARGET, 0], [TARGET, 1], [SOURCE, 1]] as const) {
        await failOver(cluster, stream, shard);
        running.shift()?.process.kill();
        running.push(relays.start());
        for (const shard of SHARDS) {
          const copies = await textsOf(client, TARGET, shard);
          assertEquals(copies, (await textsOf(client, SOURCE, shard)).slice(0, copies.length));
        }
      }
      isPublishing = false;
      await Promise.all(publishing);
      await cluster.settled();

      const { records } = await source.read({ shard: 0, last: 10 });
      const [unfinished] = records;
      assert(unfinished !== undefined);
      await source.group("billing").seek({ 0: unfinished.offset, 1: 0n });
      await sleep(10_000);
      for (const shard of SHARDS) {
        assertEquals(await textsOf(client, TARGET, shard), await textsOf(client, SOURCE, shard));
      }
      await promoteMirror(client, TARGET);
      const [next] = await client.stream(TARGET).group("billing", { shards: 0 }).poll();
      assertEquals(next?.text(), unfinished.text());
      assertEquals(await Promise.all(running.map(({ ended }) => ended)), ["ok", "ok"]);
      assertEquals(relays.log.match(/.*(stopped|warning|has lost).*/g), null);
    },
  },

  "a stream mirror skips a gap that spans a failover, and no recreated source": {
    async run(cluster) {
      await create(cluster, "cache", STATE_CACHE);
      await create(cluster, "stream", SOURCE);
      await create(cluster, "stream", TARGET);
      await using client = await cluster.connect();
      const source = client.stream(SOURCE);
      const relays = new Relays(cluster);
      const copy = (skipsGaps: boolean) => relays.start({ isOnce: true, skipsGaps }).ended;
      const publishAndTrim = async (removed: readonly string[], retained: string) => {
        await source.publishBatch(removed);
        await source.publish(retained);
        const [newest] = (await source.read({ last: 1 })).records;
        assert(newest !== undefined);
        await source.trim(newest.offset, { expectedOffset: newest.offset + 1n });
      };
      await source.publish("a");
      assertEquals(await copy(false), "ok");
      await failOver(cluster, SOURCE);
      await publishAndTrim(["b", "c"], "d");
      assertEquals([await copy(false), await copy(true)], ["gap", "ok"]);

      await cluster.deleteStream(SOURCE);
      await sleep(3000);
      await create(cluster, "stream", SOURCE);
      await publishAndTrim(Array(20).fill("x"), "y");
      assertEquals(await copy(true), "source_changed");
      assertEquals(await textsOf(client, TARGET), ["a", "d"]);
    },
  },

  "a stream mirror warns of leader consistency, and stops when that loses a copied record": {
    async run(cluster) {
      await create(cluster, "cache", STATE_CACHE);
      await cluster.plane.ask("POST", "/v1/placement/pause");
      const [leader, ...followers] = await create(cluster, "stream", SOURCE, {
        consistency: "Leader",
      });
      await create(cluster, "stream", TARGET, { consistency: "Leader", replication_factor: 1 });
      await create(cluster, "stream", "other");
      await moveTo(cluster, STATE_CACHE, followers[0]);
      await moveTo(cluster, TARGET, followers[0]);
      await cluster.settled();
      await using client = await cluster.connect();
      const unreplicated = { sourceStream: TARGET, targetStream: "other", isOnce: true };
      const unprivileged = new Relays(cluster);
      assertEquals(await unprivileged.start(unreplicated).ended, "ok");
      assertMatch(unprivileged.log, /^warning: the source has no quorum: if it has replicas.*\n$/);
      const relays = new Relays(cluster, { token: cluster.plane.clientToken });
      assertEquals([await relays.start(unreplicated).ended, relays.log], ["ok", ""]);

      const { ended } = relays.start();
      await client.stream(SOURCE).publish("replicated");
      await sleep(3000);
      assertMatch(relays.log, /^warning: the source is replicated with `leader` consistency.*\n$/);
      cluster.cut(leader, ...followers);
      await client.stream(SOURCE).publish("lost");
      await poll(async () => (await textsOf(client, TARGET)).length === 2, { what: "a copy" });
      leader.kill();
      await nextLeader(cluster, SOURCE, leader);
      await using writer = await cluster.connect({ addresses: [followers[0].address] });
      await writer.stream(SOURCE).publishBatch(["later", "latest"]);
      assertEquals(await ended, "source_changed");
      assertEquals(await textsOf(client, TARGET), ["replicated", "lost"]);
    },
  },
};

Deno.test("stream mirrors", asSteps(import.meta.url, SCENARIOS));
