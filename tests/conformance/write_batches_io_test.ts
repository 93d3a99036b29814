// The durable writes that a broker reads at once from a TCP connection share one fsync.

import { assertEquals, assertLess } from "@std/assert";
import { tcpTransport } from "@felix/transport";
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
