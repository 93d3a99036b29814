// The durable writes that a broker reads at once from a TCP connection share one fsync. Lookups
// need none, and are answered in two parts.

import { assertEquals, assertLess } from "@std/assert";
import { tcpTransport } from "@felix/transport";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { concat, json } from "./frames.ts";
import { RawConnection } from "./raw_client.ts";

const ROUNDS = 20;
/** More requests than a session serves in the first turn of a read. */
const PUTS = 32;

Deno.test("32 durable puts that arrive together over TCP take one fsync", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const { port, ca, token, tenant, namespace } = broker;
  const target = { port, ca, token, tenant, namespace, transport: tcpTransport };
  await using connection = await RawConnection.connect(target);
  const stream = await connection.stream();
  const put = { type: "cache_put", tenant_id: tenant, namespace, cache: "sessions" };
  const frames = Array.from(
    { length: PUTS },
    (_, at) => json({ ...put, key: `k${at}`, value: btoa("v"), request_id: at, ttl_ms: null }),
  );
  const putAll = async () => {
    await stream.send(concat(...frames));
    for (let at = 0; at < PUTS; at++) {
      assertEquals(await stream.message(), { type: "cache_ok", request_id: at });
    }
  };
  // The first write creates the log's files.
  await putAll();
  const before = await broker.metric("felix_storage_sync_total");
  for (let round = 0; round < ROUNDS; round++) await putAll();
  const fsyncs = await broker.metric("felix_storage_sync_total") - before;
  assertLess(0, fsyncs);
  // The margin is for background work, and for bytes that arrive in two reads.
  assertLess(fsyncs, 1.5 * ROUNDS);
  await stream.finish();
});

Deno.test("the first of many lookups are answered while the others are served", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const { port, ca, token, tenant, namespace } = broker;
  const target = { port, ca, token, tenant, namespace, transport: tcpTransport };
  await using connection = await RawConnection.connect(target);
  const stream = await connection.stream();
  const scope = { tenant_id: tenant, namespace, stream: "events", shard: 0, group: "workers" };
  const get = (request_id: number) => ({ type: "deno.job_get", ...scope, id: "a", request_id });
  assertEquals((await stream.ask(get(0)))["type"], "deno.job_page");
  // Two writes of the broker may arrive in one read, but one write of 32 never has just 16.
  await poll(async () => {
    await stream.send(concat(...Array.from({ length: PUTS }, (_, at) => json(get(at)))));
    const together = await stream.countTogether();
    for (let left = PUTS - together; left > 0; left--) await stream.frame();
    return together === 16;
  }, { what: "the first responses arriving by themselves", deadlineMs: 15_000 });
  await stream.finish();
});
