// The current release opens an earlier broker's state with a different worker count: streams,
// groups, caches and counters are unchanged and remain usable.

import { assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { RawConnection } from "../conformance/raw_client.ts";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { expected, type SingleBroker, type StoredRecord, textOf, unpack } from "./archive.ts";

const NAMESPACE = "made-up";

async function readAll(client: FelixClient, path: string, count: number): Promise<StoredRecord[]> {
  const [namespace, stream] = path.startsWith("default/")
    ? ["default", path.slice("default/".length)]
    : [NAMESPACE, path];
  const records: StoredRecord[] = [];
  const handle = client.stream(stream, { namespace });
  await using subscription = await handle.subscribe({ start: "earliest" });
  for await (const { shard, offset, payload } of subscription) {
    records.push({ shard, offset: Number(offset), payload: payload.toBase64() });
    if (records.length === count) break;
  }
  return records;
}

const inOrder = (records: readonly StoredRecord[]) =>
  records.toSorted((a, b) => a.shard - b.shard || a.offset - b.offset);

async function streams(client: FelixClient, { streams, earliest }: SingleBroker): Promise<void> {
  for (const [path, written] of Object.entries(streams)) {
    // Skip other tenants, which this client cannot access.
    if (path.includes(":")) continue;
    const retained = written.filter(({ offset }) => offset >= (earliest[path] ?? 0));
    assertEquals(inOrder(await readAll(client, path, retained.length)), inOrder(retained), path);
  }
}

async function caches(client: FelixClient, { caches, sums }: SingleBroker): Promise<void> {
  for (const [name, entries] of Object.entries(caches)) {
    const cache = client.cache(name, { namespace: NAMESPACE });
    for (const [key, value] of Object.entries(entries)) {
      assertEquals((await cache.get(key))?.toBase64() ?? null, value, `${name} ${key}`);
    }
  }
  const counters = client.counters("sums", { namespace: NAMESPACE });
  for (const [key, sum] of Object.entries(sums)) {
    assertEquals((await counters.get(key))?.toString() ?? null, sum, key);
  }
}

async function groups(client: FelixClient, stored: SingleBroker): Promise<void> {
  const jobs = client.stream("jobs", { namespace: NAMESPACE });
  const listed = (await jobs.groups()).map(({ group, shard, committed, tail, deadLetters }) => ({
    group,
    shard,
    committed: committed === null ? null : Number(committed),
    tail: Number(tail),
    deadLetters: Number(deadLetters),
  }));
  const named = ({ group, shard }: { group: string; shard: number }) => `${group} ${shard}`;
  const sorted = <Row extends { group: string; shard: number }>(rows: readonly Row[]) =>
    rows.toSorted((a, b) => named(a) < named(b) ? -1 : 1);
  // Also expect the shards that a group has not read, which release 0.1.0 did not list.
  const known = new Set(stored.groups.map(named));
  const unread = stored.groups.filter(({ group }) => !known.has(named({ group, shard: 1 })))
    .map(({ group }) => ({ group, shard: 1, committed: null, tail: 9, deadLetters: 0 }));
  assertEquals(sorted(listed), sorted([...stored.groups, ...unread]));
  for (const [name, offsets] of Object.entries(stored.letters)) {
    const letters = await jobs.group(name, { shards: 0 }).deadLetters();
    assertEquals(letters.map(({ offset }) => Number(offset)), offsets, name);
  }
  for (const [name, offsets] of Object.entries(stored.next)) {
    const claims = await jobs.group(name, { shards: 0 }).poll({ maxRecords: 100 });
    assertEquals(claims.map(({ offset }) => Number(offset)), offsets, name);
  }
}

/** Checks that each producer's last batch is still deduplicated, and its next one appended. */
async function producers(broker: DevBroker, { producers, streams }: SingleBroker): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  const newest = new Map(producers.map((batch) => [batch.id, batch]));
  let tail = streams["numbered"]!.length;
  for (const { id, sequence, offset, payloads } of newest.values()) {
    const publish = (number: number) =>
      stream.ask({
        type: "publish_idempotent",
        tenant_id: broker.tenant,
        namespace: NAMESPACE,
        stream: "numbered",
        shard: 0,
        payloads,
        request_id: 1,
        producer_id: Number(id),
        sequence: number,
      });
    assertEquals((await publish(sequence)).offset, offset, "it was written once");
    assertEquals((await publish(sequence + 1)).offset, tail);
    tail += payloads.length;
  }
}

/** Runs the current broker on the stored state. */
async function withStored(
  workers: string,
  use: (broker: DevBroker, stored: SingleBroker) => Promise<void>,
): Promise<void> {
  await using folder = await temporaryFolder();
  const catalog = `${folder.path}/catalog.yml`;
  await Deno.writeTextFile(catalog, await textOf("catalog.yml"));
  await using broker = await DevBroker.start({
    durable: true,
    prepare: (directory) => unpack("solo", directory),
    catalog,
    env: { FELIX_BROKER_WORKERS: workers },
  });
  await use(broker, await expected("solo"));
}

Deno.test("the state of a 0.1.0 broker opens completely, also with more workers", async () => {
  await withStored("2", async (broker, stored) => {
    await using client = await connectTo(broker);
    await streams(client, stored);
    await caches(client, stored);
    await groups(client, stored);
  });
});

Deno.test("producers from 0.1.0 continue their sequences", () => withStored("1", producers));
