// What a client sees of a broker that comes to lead shards with copies, or may lead them no more.
// The client has a connection; brokers ask each other in memory.

import { assertEquals } from "@std/assert";
import { connect } from "@felix/client";
import { silentLog } from "@felix/service";
import { nativeTransport } from "@felix/transport";
import { publish, readAck } from "../../tests/conformance/frames.ts";
import { RawConnection } from "../../tests/conformance/raw_client.ts";
import { testCertificates } from "../../tests/support/certificates.ts";
import { poll } from "../../tests/support/poll.ts";
import { load } from "../config/config_fixture.ts";
import { QUORUM_STREAM } from "../routing/routing_fixture.ts";
import type { ServeForward } from "../server/forward.ts";
import { startBroker } from "../server/server.ts";
import { makeParts } from "./assemble.ts";
import { Brokers, CACHE_SHARD, NODES, QUORUM_CACHE, SHARD } from "./copies_fixture.ts";
import { LeadAuthority } from "./lead_authority.ts";

const SCOPE = { tenant_id: "t1", namespace: "ns" };
const FORWARDED = {
  kind: "publish",
  isAcked: true,
  count: 1,
  bodies: [new Uint8Array(4)],
} as const;
const GRANTS = {
  tenant: "t1",
  subject: "p:test",
  expiresAtSeconds: Infinity,
  allows: () => true,
  allowsGroup: () => true,
  keysOf: () => [],
  sees: () => true,
};

/** Three brokers, of which `a` listens; requests wait `holdMs` for a shard that is not ready. */
async function three(holdMs: number) {
  const brokers = new Brokers();
  const a = (await Promise.all(NODES.map((node) => brokers.start(node))))[0]!;
  const env = { FELIX_QUIC_BIND: "127.0.0.1:0", FELIX_SHARD_MOVE_HOLD_MS: `${holdMs}` };
  const { settings } = load({ env: { ...env, FELIX_DURABLE_STORAGE_DIR: "/data" } });
  const tls = await testCertificates();
  const links = { looks: 0, serve: null as ServeForward | null };
  const forwards = { ok: 0, refused: 0, exhausted: 0, indeterminate: 0 };
  const server = await startBroker({
    settings,
    transport: nativeTransport,
    tls,
    catalog: a.catalog,
    tokens: { verify: () => Promise.resolve(GRANTS) },
    cluster: a.map,
    forwarding: {
      counters: { forwards, forwardRetries: 0 },
      leaderOf: () => (links.looks++, null),
      ask: () => Promise.reject(new TypeError("there is nobody to ask")),
      serveWith: (serve) => links.serve = serve,
    },
    log: silentLog,
    metrics: makeParts(settings, null, a.map, silentLog).metrics,
  });
  const { port } = server;
  a.map.self = { node_id: "a", addr: `127.0.0.1:${port}` };
  const access = { token: "all", tenant: "t1", namespace: "ns" };
  const trust = { serverName: "localhost", tls: { caCerts: [tls.ca] } };
  return {
    brokers,
    a,
    links,
    connect: () => connect({ ...access, ...trust, addresses: [a.map.self.addr] }),
    connectRaw: () => RawConnection.connect({ ...access, port, ca: tls.ca }),
    [Symbol.asyncDispose]: () => server.close().then(() => brokers.close()),
  };
}

Deno.test("clients: a write waits for a leader that still asks for promises [FE9]", async () => {
  await using all = await three(60_000);
  all.brokers.isSilent = true;
  await all.brokers.tell({ replicas: ["b", "c"] });
  await using client = await all.connect();
  const written = client.stream("orders").publish("x", { timeoutMs: 60_000 });
  await poll(() => all.links.looks > 2, { what: "a publish that is held" });
  assertEquals(all.a.copies.inspect(SHARD)?.phase, "fencing");
  all.brokers.isSilent = false;
  await written;
  assertEquals(all.a.copies.logOf(SHARD)!.tail, 1);
});

Deno.test("clients: a reader catches up though the log ends in no event [FE7]", async () => {
  await using all = await three(60_000);
  const lead = async (generation: number) => {
    await all.brokers.tell({ generation, replicas: ["b", "c"] });
    await poll(() =>
      all.a.copies.replicaOf(SHARD)?.serves === generation && all.a.map.serves(SHARD)
    );
  };
  await lead(1);
  await using client = await all.connect();
  const orders = client.stream("orders");
  await orders.publish("x");
  await lead(3);
  await lead(5);
  await using reader = await orders.subscribe({ start: "earliest" });
  assertEquals([reader.liveOffset, (await reader.next())?.offset], [1n, 0n]);
  await reader.caughtUp;
  await orders.publish("y");
  assertEquals([(await reader.next())?.offset, reader.stats.dropped], [3n, 0n]);
});

Deno.test("clients: without authority nothing is written, until it is back [FO10]", async () => {
  await using all = await three(0);
  const { brokers, a, links } = all;
  brokers.caches = [{ ...QUORUM_CACHE, consistency: "Leader" }];
  await brokers.tell({ replicas: ["b", "c"] }, [{ ...QUORUM_STREAM, consistency: "Leader" }]);
  await using client = await all.connectRaw();
  const key = { cache: "prices", key: "k" };
  const group = { stream: "orders", shard: 0, group: "g" };
  const requests = [
    { type: "cache_put", ...key, value: "", ttl_ms: null },
    { type: "counter_add", ...key, delta: 1 },
    { type: "group_poll", ...group, max_records: 1, wait_ms: 0 },
    { type: "group_ack", ...group, offset: 0 },
  ];
  const authority = new LeadAuthority(true);
  for (const isValid of [true, false, true]) {
    authority.look(a.copies.replicas(), { isValid, usableMs: 1 }, 0);
    if (isValid) await poll(() => a.map.serves(SHARD) && a.map.serves(CACHE_SHARD));
    const stream = await client.stream();
    await stream.send(
      publish({ namespace: "ns", stream: "orders", requestId: 1, payloads: ["x"] }),
    );
    assertEquals(readAck(await stream.frame()).ok, isValid);
    const forwarded = await links.serve!(SHARD, "all", FORWARDED);
    assertEquals(forwarded.kind === "refused", !isValid);
    for (const request of requests) {
      const { code } = await stream.ask({ ...SCOPE, ...request, request_id: 2 });
      assertEquals(code, isValid ? undefined : "shard_unavailable", request.type);
    }
  }
  assertEquals(a.copies.logOf(SHARD)!.tail, 4);
});
