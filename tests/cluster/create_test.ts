// A cluster's brokers learn how a stream, cache or queue was created (spec/client.md §19).

import { assertEquals, assertRejects } from "@std/assert";
import { poll } from "../support/poll.ts";
import { ReplicatedCluster } from "./replication/replicated_cluster.ts";

Deno.test("brokers compare limits until an update, and give a new queue its default", async () => {
  await using cluster = await ReplicatedCluster.start({ ids: ["b0"] });
  await using client = await cluster.connect();
  const path = `/v1/tenants/${client.tenant}/namespaces/${client.stream("mail").namespace}`;
  const queue = { stream: "mail", kind: "Queue", shards: 1, delivery: "AtLeastOnce" };
  await cluster.ask("POST", `${path}/streams`, { ...queue, durable: true });
  await cluster.ask("POST", `${path}/caches`, { cache: "pages" });
  const settings = await poll(() => client.queue("mail").settings().catch(() => null));
  assertEquals(settings.retentionMs, 604_800_000);
  await poll(() => client.cache("pages").stats().catch(() => null));
  const calls: (() => Promise<unknown>)[] = [
    () => client.stream("mail", { create: { retentionBytes: 1e9 } }).read(),
    () => client.cache("pages", { create: { maxBytes: 1e9 } }).get("a"),
  ];
  for (const call of calls) await assertRejects(call, Error, "was created with no ");
  await cluster.ask("PATCH", `${path}/streams/mail`, { consistency: "Leader" });
  await cluster.ask("PATCH", `${path}/caches/pages`, { max_bytes: 5000 });
  for (const call of calls) await poll(() => call().then(() => true, () => false));
  assertEquals((await client.queue("mail").settings()).retentionMs, 604_800_000);
});
