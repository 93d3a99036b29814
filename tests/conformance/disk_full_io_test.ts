// A really full disk, on a 2 MB file system. Publishes are refused with a specific error, reads
// continue, and publishes resume without a restart once space is freed (spec/storage.md §16).

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { dirname } from "@std/path";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { connectTo, readTexts } from "../support/dev_client.ts";
import { mayMount, skippedWithoutRoot, succeeds } from "../support/mounts.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";

const RECORD = "x".repeat(20_000);

async function readAll(felix: FelixClient, count: number): Promise<void> {
  await using subscription = await felix.stream("events").subscribe({ start: "earliest" });
  assertEquals(await readTexts(subscription, 0, count), Array(count).fill(RECORD));
}

async function fillAndFree(broker: DevBroker, data: string): Promise<void> {
  await using felix = await connectTo(broker);
  const stream = felix.stream("events");
  let acked = 0;
  let refusal: unknown = null;
  while (refusal === null && acked < 1000) {
    try {
      assertEquals(Number((await stream.publish(RECORD)).offset), acked);
      acked++;
    } catch (error) {
      refusal = error;
    }
  }
  assert(acked > 10 && acked < 1000, `${acked} acknowledged`);
  assert(String(refusal).includes("full"), String(refusal));
  assert(!String(refusal).includes(data), "the error leaks a path");
  await poll(() => Promise.resolve(broker.stdout.includes("ENOSPC") || null), {
    what: "a logged ENOSPC",
  });
  assertEquals((refusal as { code?: string }).code, "storage");
  assert(await broker.metric("felix_storage_full_total") > 0);
  await readAll(felix, acked);
  await Deno.remove(`${data}/ballast`);
  for (let more = 0; more < 10; more++) {
    assertEquals(Number((await stream.publish(RECORD)).offset), acked++);
  }
  await readAll(felix, acked);
}

Deno.test({
  name: "a full disk refuses publishes, serves reads and recovers when freed",
  // Mounting needs privileges that not every machine grants.
  ignore: skippedWithoutRoot(!await mayMount(), "a full disk"),
  fn: async () => {
    await using broker = await DevBroker.start({
      durable: true,
      env: { FELIX_DURABLE_RESERVE_BYTES: "0" },
    });
    await broker.stop();
    const data = `${broker.state}/data`;
    const mounted = await succeeds("mount", ["-t", "tmpfs", "-o", "size=2m", "tmpfs", data]);
    assert(mounted);
    try {
      await Deno.writeFile(`${data}/ballast`, new Uint8Array(1 << 20));
      await broker.restart();
      await fillAndFree(broker, data);
      await broker.restart();
      await using felix = await connectTo(broker);
      const { offset } = await felix.stream("events").publish("after");
      assert(Number(offset) > 20);
      await felix.close();
      await broker.stop();
    } finally {
      await broker.kill();
      await succeeds("umount", [data]);
    }
  },
});

Deno.test({
  name: "the disk reserve is measured on the real file system and enforced",
  // Skip if more than 1 TiB is free, because the reserve (at most 1 TiB) must exceed the free
  // space.
  ignore: statfsSync(tmpdir()).bavail * statfsSync(tmpdir()).bsize > 2 ** 40,
  fn: async () => {
    const env = { FELIX_DURABLE_RESERVE_BYTES: "0" };
    await using broker = await DevBroker.start({ durable: true, env });
    {
      await using before = await connectTo(broker);
      await before.cache("sessions").put("a", "b");
    }
    env.FELIX_DURABLE_RESERVE_BYTES = `${2 ** 40}`;
    await broker.restart();
    await using felix = await connectTo(broker);
    const touch = () => felix.cache("sessions").touch("a", { ttlMs: 60_000 });
    const { detail, outcomeUnknown } = await assertRejects(touch, FelixError);
    assertEquals([detail?.reason, outcomeUnknown], ["disk_full", false]);
    const error = await assertRejects(() => felix.stream("events").publish("x"), FelixError);
    assertEquals([error.code, error.retryable, error.detail?.reason], [
      "storage",
      true,
      "disk_full",
    ]);
    assert(await broker.metric("felix_storage_disk_free_bytes") > 0);
  },
});

Deno.test({
  name: "records that only the shared fsync file has are served once the disk has space for them",
  // Mounting needs privileges that not every machine grants.
  ignore: skippedWithoutRoot(!await mayMount(), "a full disk"),
  fn: async () => {
    const env = { FELIX_DURABLE_RESERVE_BYTES: "0", FELIX_DURABLE_FSYNC_MODE: "shared" };
    await using broker = await DevBroker.start({ durable: true, env });
    await broker.stop();
    const data = `${broker.state}/data`;
    const keys = ["events", "other"]
      .map((name) => ({ tenant: "t1", namespace: "default", name, shard: 0 }));
    const options = { disk: new SimulatedDisk(), root: "/data", nowMicros: () => 1, owner: "test" };
    const store = await LogStore.open({ ...options, sharedFsync: {} });
    const logs = await Promise.all(keys.map((key) => store.openLog("streams", key)));
    const payload = new TextEncoder().encode(RECORD);
    for (let round = 0; round < 10; round++) {
      await Promise.all(logs.map((log) => log.append([{ payload }])));
    }
    const left = options.disk.afterCrash({ names: "lost", data: "lost" });
    assert(await succeeds("mount", ["-t", "tmpfs", "-o", "size=2m", "tmpfs", data]));
    try {
      for (const path of left.paths()) {
        await Deno.mkdir(dirname(broker.state + path), { recursive: true });
        await Deno.writeFile(broker.state + path, left.bytes(path));
      }
      const { bavail, bsize } = statfsSync(data);
      await Deno.writeFile(`${data}/ballast`, new Uint8Array((bavail - 4) * bsize));
      await broker.restart();
      assertMatch(broker.stdout, /too full to write back/);
      await using felix = await connectTo(broker);
      const waiting = () => felix.stream("events").publish("x", { timeoutMs: 2000 });
      const refusal = await assertRejects(waiting, FelixError);
      assertMatch(`${refusal} ${refusal.cause}`, /disk is full or failing/);
      assert(refusal.retryable, refusal.code);
      await Deno.remove(`${data}/ballast`);
      await poll(() => felix.stream("events").read(), { everyMs: 200 });
      await readAll(felix, 10);
    } finally {
      await broker.kill();
      await succeeds("umount", [data]);
    }
  },
});
