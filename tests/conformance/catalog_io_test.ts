// Catalog reloads under load: subscribers of a removed stream get their queued events and the
// reason, publishes get `not_found`, and other traffic continues. Retention changes apply in place.

import { AdminClient } from "@felix/client/admin";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { publish, readAck, readEvents, readJson, textOf } from "./frames.ts";
import { NO_OFFER, RawConnection } from "./raw_client.ts";

const CATALOG = "tenants:\n  - id: t1\n    namespaces:\n      - name: default\n        streams:\n";

Deno.test("removing a stream ends only its subscriptions, with the reason", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.yaml`;
  const extra = "          - { name: extra, shards: 1 }\n";
  const unchanged = "          - { name: kept, shards: 1 }\n";
  await Deno.writeTextFile(file, CATALOG + extra + unchanged);
  await using broker = await DevBroker.start({ catalog: file, launcher: true });
  await using connection = await RawConnection.connect(broker);
  const current = await connection.subscribe({ stream: "extra" });
  const older = await connection.subscribe({ stream: "extra" }, NO_OFFER);
  const other = await connection.subscribe({ stream: "kept" });
  const publisher = await connection.stream();
  await publisher.send(publish({ stream: "extra", payloads: ["last"], requestId: 1 }));
  assertEquals(readAck(await publisher.frame()).ok, true);

  await Deno.writeTextFile(file, CATALOG + unchanged);
  await broker.reloadCatalog();

  const frames = await current.events.rest();
  assertEquals(readEvents(frames[0]!).payloads.map(textOf), ["last"]);
  assertEquals(frames.slice(1).map(readJson), [{
    type: "stream_deleted",
    subscription_id: current.subscribed["subscription_id"],
  }]);
  const plain = await older.events.rest();
  assertEquals(plain.map((frame) => readEvents(frame).payloads.map(textOf)), [["last"]]);

  let requestId = 1;
  await poll(async () => {
    requestId++;
    await publisher.send(publish({ stream: "extra", payloads: ["late"], requestId }));
    return readAck(await publisher.frame()).code === 3;
  }, { what: "not_found" });
  await publisher.send(publish({ stream: "kept", payloads: ["on"], requestId: 99 }));
  assertEquals(readAck(await publisher.frame()).ok, true);
  assertEquals((await other.events.events(1)).map(textOf), ["on"]);
  other.events.cancel();
  await publisher.finish();
});

Deno.test("a reloaded retention limit applies to a stream without a restart [ST36]", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.yaml`;
  const stream = (rest: string) => `${CATALOG}          - { name: kept, durable: true${rest} }\n`;
  await Deno.writeTextFile(file, stream(""));
  const env = {
    FELIX_DURABLE_SEGMENT_BYTES: "65536",
    FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1",
  };
  await using broker = await DevBroker.start({ durable: true, catalog: file, env });
  await using connection = await RawConnection.connect(broker);
  const publisher = await connection.stream();
  for (let requestId = 1; requestId <= 20; requestId++) {
    const payloads = [new Uint8Array(16_384)];
    await publisher.send(publish({ stream: "kept", payloads, requestId }));
    assertEquals(readAck(await publisher.frame()).ok, true);
  }
  const removed = "felix_storage_retention_segments_deleted_total";
  assertEquals(await broker.metric(removed), 0);
  await Deno.writeTextFile(file, stream(", retention: { max_size_bytes: 140000 }"));
  await broker.reloadCatalog();
  await poll(async () => await broker.metric(removed) >= 3, { what: "removed segments" });
  await publisher.finish();
});

Deno.test("clients of any worker learn why another shard count is not served", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.yaml`;
  const define = (shards: number) =>
    Deno.writeTextFile(
      file,
      `${CATALOG}          - { name: extra, durable: true, shards: ${shards} }\n` +
        `        caches:\n          - { name: extra, shards: ${shards} }\n`,
    );
  await define(2);
  const env = { FELIX_BROKER_WORKERS: "2" };
  await using broker = await DevBroker.start({ catalog: file, launcher: true, durable: true, env });
  {
    await using felix = await connectTo(broker);
    await felix.stream("extra").publish("one", { subject: "orders.7" });
    await felix.cache("extra").put("key", "value");
  }
  await define(4);
  await broker.restart();
  {
    await using felix = await connectTo(broker);
    const calls: (() => Promise<unknown>)[] = [
      () => felix.stream("extra").publish("two", { key: "k" }),
      () => felix.stream("extra").read(),
      () => felix.queue("extra").add(1),
      () => felix.cache("extra").get("key"),
      () => felix.cache("extra", { create: { shards: 4 } }).get("key"),
    ];
    for (const call of calls) await assertRejects(call, Error, "was written with `shards: 2");
  }
  await define(2);
  await broker.restart();
  await using felix = await connectTo(broker);
  assertEquals(await felix.cache("extra").getText("key"), "value");
});

Deno.test("a listed stream is durable if the broker has a data directory", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.yaml`;
  const list = (...entries: string[]) =>
    Deno.writeTextFile(file, CATALOG + entries.map((entry) => `          - ${entry}\n`).join(""));
  const first = ["{ name: plain }", "{ name: memory, durable: false }"];
  for (const durable of [true, false]) {
    await list(...first);
    await using broker = await DevBroker.start({ catalog: file, launcher: true, durable });
    await list(...first, "{ name: added }");
    await broker.reloadCatalog();
    await using client = await connectTo(broker);
    const dev = JSON.parse(await Deno.readTextFile(`${broker.state}/dev.json`));
    const token = (await Deno.readTextFile(dev.operatorTokenFile)).trim();
    const admin = new AdminClient({ url: dev.controlplanes, token });
    const expected = { plain: durable, added: durable, memory: false };
    for (const [name, isDurable] of Object.entries(expected)) {
      const { offset } = await client.stream(name).publish("x");
      assertEquals(offset === 0n, isDurable, `only a durable stream has offsets: ${name}`);
      assertEquals((await admin.streams.get(name)).durable, isDurable, name);
    }
  }
});
