// Tests the published client against shards spread over a cluster's brokers or one broker's
// workers: connected to one broker or worker, it reaches the shards that the others serve.

import { assert, assertEquals } from "@std/assert";
import { CONTROL_GROUP, ReplicatedCluster } from "../cluster/replication/replicated_cluster.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { base64, PythonDriver, textOf } from "./python_driver.ts";
import { ensurePython } from "./venv.ts";

Deno.test("the published Felix client can use shards on every broker of a cluster", async () => {
  await using cluster = await ReplicatedCluster.start(CONTROL_GROUP);
  const { tenant, namespace, addresses: [address], caFile: ca_file } = cluster.access;
  await cluster.requestStream("wide", 4, 1);
  const caches = `/v1/tenants/${tenant}/namespaces/${namespace}/caches`;
  await cluster.ask("POST", caches, { cache: "wide", shards: 4 });
  for (const kind of ["stream", "cache"] as const) await cluster.knownEverywhere(kind, "wide", 4);
  const token = await cluster.clientToken();
  await usesEveryShard({ address: address!, tenant, token, ca_file }, namespace, 4);
});

Deno.test("the published Felix client can use shards on every worker of a broker", async () => {
  const env = { FELIX_BROKER_WORKERS: "3" };
  await using dev = await DevBroker.start({ durable: true, env });
  const { broker: address, tenant, namespace, token, caFile } = dev;
  await usesEveryShard({ address, tenant, token, ca_file: caFile }, namespace, 8);
});

Deno.test("the published client reaches all shards through one forwarding broker", async () => {
  await using cluster = await ReplicatedCluster.start({ hasOneEntry: true });
  const { tenant, namespace, addresses: [address], caFile: ca_file } = cluster.access;
  await cluster.createStream("wide", 3);
  const caches = `/v1/tenants/${tenant}/namespaces/${namespace}/caches`;
  await cluster.ask("POST", caches, { cache: "wide", shards: 6 });
  await using python = new PythonDriver(await ensurePython());
  const client = "c";
  const token = await cluster.clientToken();
  await python.call("connect", { client, address, tenant, token, ca_file });
  const scope = [tenant, namespace, "wide"];
  for (const text of Array.from({ length: 12 }, (_, at) => `key ${at}`)) {
    const at = { client, scope, key: text };
    // Retry the put, because the brokers learn of the new cache one by one.
    const put = async () => {
      await python.call("cache_put", { ...at, value: base64(text) });
      return true;
    };
    await poll(put, { what: `a value of ${text}` });
    assertEquals(textOf(await python.call("cache_get", at)), text);
    assertEquals(textOf(await python.call("cache_delete", at)), text);
    assertEquals(await python.call("cache_get", at), null);
    assertEquals(await python.call("counter_add", { ...at, delta: 5 }), 5);
    assertEquals(await python.call("counter_get", at), 5);
    const record = { client, scope, key: base64(text), payload: base64(text) };
    const first = await python.call<number>("publish", record);
    assertEquals(await python.call("publish", record), first + 1);
  }
  const [entry, ...others] = cluster.brokers;
  assert(await entry!.metric("felix_broker_forwards_total") > 0);
  for (const broker of others) {
    assertEquals(await broker.metric("felix_quic_connections_accepted_total"), 0);
  }
});

interface Connection {
  readonly address: string;
  readonly tenant: string;
  readonly token: string;
  readonly ca_file: string;
}

/** Publishes, reads, caches and consumes on every shard of the stream and cache named `wide`. */
async function usesEveryShard(
  connection: Connection,
  namespace: string,
  shards: number,
): Promise<void> {
  await using python = new PythonDriver(await ensurePython());
  const scope = [connection.tenant, namespace, "wide"];
  const client = "c";
  await python.call("connect", { client, ...connection });
  await python.call("subscribe", { client, scope, reader: "r", sharded: true, start: "earliest" });
  const texts = Array.from({ length: 32 }, (_, at) => `record ${at}`);
  for (const text of texts) {
    await python.call("publish", { client, scope, key: base64(text), payload: base64(text) });
  }
  const seen: string[] = [];
  while (seen.length < texts.length) {
    const item = await python.call<{ event: { payload: string } }>("next_sharded", { reader: "r" });
    seen.push(textOf(item.event.payload)!);
  }
  assertEquals(seen.sort(), texts.toSorted());

  for (const key of texts) {
    await python.call("cache_put", { client, scope, key, value: base64(key) });
  }
  for (const key of texts) {
    assertEquals(textOf(await python.call("cache_get", { client, scope, key })), key);
  }

  const polled = await Promise.all(Array.from({ length: shards }, (_, shard) => {
    const args = { client, scope, shard, group: "g", max_records: 100, wait: 0 };
    return python.call<unknown[]>("group_poll", args);
  }));
  assertEquals(polled.flat().length, texts.length);
}
