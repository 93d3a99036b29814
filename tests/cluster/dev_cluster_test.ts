// `deno task dev --cluster` as a person runs it: everything that its file names works, a broker
// that dies comes back, and nothing is left when it stops.

import { assertEquals } from "@std/assert";
import { connectToCluster, startDevCluster } from "../support/dev_cluster.ts";
import type { ClusterFile } from "../support/dev_cluster.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

Deno.test("a development cluster serves, and ends with its launcher", async () => {
  await using folder = await temporaryFolder();
  const state = `${folder.path}/.felix`;
  const { launcher, dev } = await startDevCluster(state);
  await using _launcher = launcher;
  assertEquals(dev.controlplanes.length, 3);
  assertEquals(dev.brokers.map(({ id }) => id), ["broker-1", "broker-2", "broker-3"]);
  assertEquals(dev.brokers.map(({ addr }) => addr).join(","), dev.broker);
  assertEquals(dev.streams, ["events", "wide", "ledger"]);
  {
    await using client = await connectToCluster(dev);
    // Brokers hear of a new stream a moment after it was made.
    const width = async () => (await client.stream("wide").routing()).shards;
    assertEquals(await poll(width, { what: "the stream's width" }), 8);
    const shards = new Set<number | null>();
    for (let at = 0; at < 32; at++) {
      shards.add((await client.stream("wide").publish("x", { key: `k${at}` })).shard);
    }
    assertEquals(shards.size, 8);
    await poll(() => client.stream("ledger").publish("x"), { what: "a record in the ledger" });
  }
  const felix = felixIn(folder.path);
  const { shards } = JSON.parse(await done(felix, "shard list ledger --json"));
  assertEquals(shards.length, 4);
  await done(felix, "feature finalize jump_hash_routing --yes");
  await done(felix, "stream create jump --shards 2 --key-mapping jumpHash");
  {
    await using client = await connectToCluster(dev);
    const routing = await poll(() => client.stream("jump").routing(), { what: "the new stream" });
    assertEquals(routing.mapping, "jumpHash");
  }

  const [, killed] = dev.brokers;
  Deno.kill(killed!.pid, "SIGKILL");
  const isBack = () => {
    const { brokers }: ClusterFile = JSON.parse(Deno.readTextFileSync(`${state}/dev.json`));
    return brokers[1]!.pid === killed!.pid ? null : brokers;
  };
  const brokers = await poll(isBack, { deadlineMs: 90_000, what: "the broker's return" });
  assertEquals(brokers.with(1, killed!), dev.brokers);
  assertEquals({ ...brokers[1], pid: killed!.pid }, killed);
  const isReady = async () => {
    const response = await fetch(`${killed!.metrics}/ready`);
    await response.body?.cancel();
    return response.ok;
  };
  await poll(isReady, { deadlineMs: 60_000, what: "a broker that serves again" });

  assertEquals(await launcher.stop(), 0);
  const answers = async () => {
    const response = await fetch(`${dev.controlplanes[0]}/v1/system/live`).catch(() => null);
    await response?.body?.cancel();
    return response === null;
  };
  await poll(answers, { what: "the end of the control planes" });
});

Deno.test("one in memory has no stream of several copies", async () => {
  await using folder = await temporaryFolder();
  const { launcher, dev } = await startDevCluster(folder.path, "--memory");
  await using _launcher = launcher;
  assertEquals(dev.streams, ["events", "wide"]);
  await using client = await connectToCluster(dev);
  await poll(() => client.stream("events").publish("x"), { what: "a publish" });
});
