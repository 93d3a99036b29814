// A broker with several workers is a small cluster to clients and one process to its operator. All
// data is reachable through any worker, and survives a change in the worker count.

import type { FelixClient } from "@felix/client";
import { assertEquals, assertRejects } from "@std/assert";
import { dirname } from "@std/path";
import { otherCertificates } from "../support/certificates.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const KEYS = Array.from({ length: 40 }, (_, at) => `key ${at}`);

/** Reads everything stored under `KEYS`, and the records pending for a new group. */
async function readAll(felix: FelixClient, group: string): Promise<string[][]> {
  await using subscription = await felix.stream("wide").subscribe({ start: "earliest" });
  const records: string[] = [];
  for await (const event of subscription) {
    records.push(event.text());
    if (records.length === KEYS.length) break;
  }
  const values = await Promise.all(KEYS.map((key) => felix.cache("wide").get(key)));
  const texts = values.map((value) => value === null ? "none" : new TextDecoder().decode(value));
  const sums = await Promise.all(KEYS.map((key) => felix.counters("wide").get(key)));
  const done = new Set<string>();
  await using worker = felix.group("wide", group).consume((claim) => void done.add(claim.text()));
  await poll(() => done.size === KEYS.length, { what: "the group's records" });
  await worker.stop();
  return [records.sort(), texts.sort(), sums.map(String), [...done].sort()];
}

Deno.test("workers share the shards, and data survives a new worker count", async () => {
  const env: Record<string, string> = { FELIX_BROKER_WORKERS: "3" };
  await using broker = await DevBroker.start({ durable: true, env });
  const sorted = KEYS.toSorted();
  const everything = [sorted, sorted, KEYS.map(() => "2"), sorted];
  {
    await using felix = await connectTo(broker);
    assertEquals((await felix.refreshTopology()).length, 3);
    await Promise.all(KEYS.map(async (key) => {
      await felix.stream("wide").publish(key, { key });
      await felix.cache("wide").put(key, key);
      await felix.counters("wide").add(key, 2);
    }));
    assertEquals(await readAll(felix, "first"), everything);
    // One metrics page covers all workers.
    const label = 'result="ok"';
    assertEquals(await broker.metric("felix_publish_requests_total", label), KEYS.length);
    assertEquals(await broker.metric("felix_ready_state"), 1);
  }
  for (const workers of ["2", "1", "4"]) {
    env["FELIX_BROKER_WORKERS"] = workers;
    if (workers === "2") await broker.kill();
    await broker.restart();
    await using felix = await connectTo(broker);
    assertEquals(await readAll(felix, `after ${workers}`), everything, `${workers} workers`);
  }
  assertEquals(await broker.stop(), 0);
});

Deno.test("a changed catalog reaches every worker", async () => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/catalog.yaml`;
  const catalog = (...streams: string[]) =>
    Deno.writeTextFile(
      file,
      `tenants: [{ id: t1, namespaces: [{ name: default, streams: [${streams.join(", ")}] }] }]`,
    );
  await catalog("{ name: wide, shards: 3 }");
  const env = { FELIX_BROKER_WORKERS: "3" };
  await using broker = await DevBroker.start({ catalog: file, env });
  await catalog("{ name: wide, shards: 3 }", "{ name: late, shards: 3 }");
  await broker.reloadCatalog();
  await using felix = await connectTo(broker);
  // Publish every key, because together the keys cover every shard.
  for (const key of KEYS) {
    await poll(() => felix.stream("late").publish("record", { key }).then(() => true), {
      what: `the shard of ${key}`,
    });
  }
});

Deno.test("every worker reloads its certificate without dropping clients", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_BROKER_WORKERS: "3" } });
  await using before = await connectTo(broker);
  const publishTo = (felix: FelixClient) =>
    Promise.all(KEYS.map((key) => felix.stream("wide").publish(key, { key })));
  await publishTo(before);
  const { ca, cert, key } = await otherCertificates();
  const folder = dirname(broker.caFile);
  await Deno.writeTextFile(`${folder}/server_key.pem`, key);
  await Deno.writeTextFile(`${folder}/server.pem`, cert);
  broker.signal("SIGHUP");
  await poll(() => broker.stdout.includes("certificate reloaded"), { what: "the new one" });
  await publishTo(before);
  await assertRejects(() => connectTo(broker));
  await Deno.writeTextFile(broker.caFile, ca);
  await using after = await connectTo(broker);
  await publishTo(after);
  const daysLeft = await broker.metric("felix_certificate_expires_in_seconds") / 86_400;
  assertEquals(Math.round(daysLeft), 90);
});
