// The current release opens the stored state of an earlier release's cluster: three control planes
// and two brokers.

import { assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { connectToCluster, startDevCluster } from "../support/clusters/dev_cluster.ts";
import { poll } from "../support/poll.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { expected, moveMembers, type StoredCluster, unpack } from "./archive.ts";

/** Whether `found` contains everything in `stored`; it may have more properties and items. */
function holds(found: unknown, stored: unknown): boolean {
  if (Array.isArray(stored)) {
    const all: unknown[] = Array.isArray(found) ? found : [];
    return stored.every((each) => all.some((candidate) => holds(candidate, each)));
  }
  if (typeof stored !== "object" || stored === null) return found === stored;
  const members = (found ?? {}) as Record<string, unknown>;
  return Object.entries(stored).every(([name, value]) => holds(members[name], value));
}

/** The first `count` records of a stream, sorted. */
async function readAll(client: FelixClient, name: string, count: number): Promise<string[]> {
  const found: string[] = [];
  await using events = await client.stream(name).subscribe({ start: "earliest" });
  for await (const { shard, offset, payload } of events) {
    if (found.push(`${shard} ${offset} ${payload.toBase64()}`) === count) break;
  }
  return found.sort();
}

Deno.test("the state of a 0.1.0 cluster opens completely", async () => {
  const stored = await expected<StoredCluster>("cluster");
  await using folder = await temporaryFolder();
  await unpack("cluster", folder.path);
  await Deno.remove(`${folder.path}/dev.json`).catch(() => {});
  await moveMembers(`${folder.path}/controlplane`);
  await using dev = await startDevCluster(folder.path);

  const authorization = `Bearer ${Deno.readTextFileSync(dev.operatorTokenFile).trim()}`;
  for (const [path, answer] of Object.entries(stored.metadata)) {
    const response = await fetch(dev.controlplanes[0] + path, { headers: { authorization } });
    assertEquals(holds(await response.json(), answer), true, path);
  }

  await using client = await connectToCluster(dev, "made-up");
  for (const name of ["orders", "hashed"]) {
    const written = stored.records.filter(({ stream }) => stream === name);
    const all = written.map(({ shard, offset, payload }) => `${shard} ${offset} ${payload}`);
    // Poll, because some shards are unavailable until each broker learns that the other is back.
    const found = await poll(() => readAll(client, name, all.length), { what: `all of ${name}` });
    assertEquals(found, all.sort(), name);
  }
  const [cache, counters] = [client.cache("values"), client.counters("values")];
  for (const [key, value] of Object.entries(stored.values)) {
    assertEquals((await poll(() => cache.get(key), { what: key })).toBase64(), value, key);
    assertEquals(`${await poll(() => counters.get(key), { what: key })}`, stored.sums[key], key);
  }
  const [claim] = await client.group("orders", "workers", { shards: 0 }).poll({ maxRecords: 1 });
  assertEquals(Number(claim?.offset), stored.groups[0]!.committed);
});
