// This repository's worker against a broker that is stopped and killed: it resumes by itself each
// time and processes every record (spec/client.md §11.2).

import { assertEquals } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { freeUdpPort } from "../support/free_ports.ts";
import { DevBroker } from "../support/servers.ts";

const ROUNDS = 4;
const RECORDS = 200;

Deno.test("acks survive a broker kill even without an fsync", async () => {
  const env = { FELIX_GROUP_ACK_FSYNC: "periodic", FELIX_DURABLE_FSYNC_INTERVAL_MS: "3600000" };
  const settings = { ...env, FELIX_DURABLE_FSYNC_MODE: "on_commit" };
  await using broker = await DevBroker.start({ durable: true, env: settings });
  const committed = async (jobs: number): Promise<bigint | null> => {
    await using felix = await connectTo(broker);
    const group = felix.group("events", "workers");
    for (let job = 0; job < jobs; job++) {
      await felix.stream("events").publish(`${job}`);
      await group.ackAll(await group.poll({ maxRecords: 1 }));
    }
    return (await group.describe()).shards[0]!.committed;
  };
  assertEquals(await committed(20), 20n);
  await broker.kill();
  await broker.restart();
  assertEquals(await committed(0), 20n);
});

Deno.test("acks past a delayed record lower the group's lag and survive a kill", async () => {
  await using broker = await DevBroker.start({ durable: true });
  {
    await using felix = await connectTo(broker);
    const group = felix.group("events", "workers");
    await felix.stream("events").publishBatch(["later", "a", "b"]);
    const [later, ...others] = await group.poll({ maxRecords: 3 });
    await later!.nack({ delayMs: 600_000 });
    await group.ackAll(others);
  }
  await broker.kill();
  await broker.restart();
  await using felix = await connectTo(broker);
  const group = felix.group("events", "workers");
  assertEquals((await group.describe()).shards[0]!.lag, 1n);
  assertEquals((await felix.stream("events").groups())[0]!.lag, 1n);
  assertEquals(await group.poll({ waitMs: 0 }), []);
});

Deno.test("a worker continues across restarts and kills of its broker", async () => {
  await using broker = await DevBroker.start({ durable: true, port: await freeUdpPort() });
  await using felix = await connectTo(broker);
  const group = felix.group("wide", "workers");
  const seen = new Set<string>();
  await using worker = group.consume((claim) => void seen.add(claim.text()));
  for (let round = 1; round <= ROUNDS; round++) {
    const jobs = Array.from({ length: RECORDS }, (_, n) => `${round}/${n}`);
    // A new client each round: a publish on a dead connection would have an unknown outcome.
    await using publisher = await connectTo(broker);
    await Promise.all(jobs.map((job) => publisher.stream("wide").publish(job, { key: job })));
    await publisher.close();
    // Even rounds stop the broker after all work is done, odd rounds while work remains.
    const wanted = round % 2 === 0 ? RECORDS * round : RECORDS * (round - 1) + 1;
    await poll(() => seen.size >= wanted, { what: `round ${round}` });
    if (round > 2) await broker.kill();
    await broker.restart();
  }
  assertEquals(seen.size, RECORDS * ROUNDS);
  // Records processed but not acknowledged before the kill are redelivered.
  await poll(async () => {
    const { shards } = await group.describe();
    return shards.every(({ lag, inFlight, owed }) => lag === 0n && inFlight + owed === 0);
  }, { what: "every record settled" });
  await worker.stop();
});
