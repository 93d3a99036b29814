// What a client sees when a broker gains or loses leadership of replicated shards. The client uses
// a real connection; the brokers communicate in memory.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { silentLog } from "@felix/service";
import { nativeTransport } from "@felix/transport";
import { publish, readAck } from "../../../tests/conformance/frames.ts";
import { RawConnection } from "../../../tests/conformance/raw_client.ts";
import { testCertificates } from "../../../tests/support/certificates.ts";
import { poll } from "../../../tests/support/poll.ts";
import { load } from "../../config/testing/config_fixture.ts";
import { QUORUM_STREAM } from "../../cluster/testing/cluster_fixture.ts";
import type { ServeForward } from "../../server/forwarding/types.ts";
import { startBroker } from "../../server/server.ts";
import { makeParts } from "../assemble.ts";
import { Brokers, CACHE_SHARD, NODES, QUORUM_CACHE, SHARD } from "./testing/replicas_fixture.ts";

const SCOPE = { tenant_id: "t1", namespace: "ns" };
const FORWARDED = {
  kind: "publish",
  isAcked: true,
  count: 1,
  bodies: [new Uint8Array(4)],
} as const;
const RECORD = { namespace: "ns", stream: "orders", requestId: 1, payloads: ["x"] };
const GRANTS = {
  tenant: "t1",
  subject: "p:test",
  expiresAtSeconds: Infinity,
  allows: () => true,
  allowsGroup: () => true,
  keysOf: () => [],
  sees: () => true,
};

/** Starts three brokers; `a` serves clients. Requests wait `holdMs` for an unready shard. */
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
  const access = { token: "all", tenant: "t1", namespace: "ns" };
  return {
    brokers,
    a,
    links,
    connectRaw: () => RawConnection.connect({ ...access, port, ca: tls.ca }),
    [Symbol.asyncDispose]: () => server.close().then(() => brokers.close()),
  };
}

Deno.test("clients: a publish waits out an election, then succeeds on retry [FE9]", async () => {
  await using all = await three(60_000);
  all.brokers.isSilent = true;
  await all.brokers.assignLeaders({ replicas: ["b", "c"] });
  await using client = await all.connectRaw();
  const stream = await client.stream();
  await stream.send(publish(RECORD));
  await poll(() => all.links.looks > 2, { what: "a publish that is held" });
  assertEquals(all.a.replicas.inspect(SHARD)?.phase, "fencing");
  all.brokers.isSilent = false;
  assertStringIncludes(readAck(await stream.frame()).message, "has just moved to this broker");
  await stream.send(publish(RECORD));
  assertEquals(readAck(await stream.frame()).ok, true);
  assertEquals(all.a.replicas.logOf(SHARD)!.tail, 1);
});

Deno.test("clients: `live_offset` ignores trailing generation-start records [FE7]", async () => {
  await using all = await three(60_000);
  const lead = async (generation: number) => {
    await all.brokers.assignLeaders({ generation, replicas: ["b", "c"] });
    await poll(() =>
      all.a.replicas.replicaOf(SHARD)?.leader?.set.generation === generation &&
      all.a.map.serves(SHARD)
    );
  };
  await lead(1);
  await using client = await all.connectRaw();
  const stream = await client.stream();
  await stream.send(publish(RECORD));
  await stream.frame();
  await lead(3);
  await lead(5);
  const answer = await stream.ask({
    type: "subscribe",
    ...SCOPE,
    stream: "orders",
    start: "earliest",
  });
  assertEquals([answer["live_offset"], all.a.replicas.logOf(SHARD)!.tail], [1, 3]);
});

Deno.test("clients: writes stop when the lease is lost and resume on renewal [FO10]", async () => {
  await using all = await three(0);
  const { brokers, a, links } = all;
  brokers.caches = [{ ...QUORUM_CACHE, consistency: "Leader" }];
  await brokers.assignLeaders({ replicas: ["b", "c"] }, [{
    ...QUORUM_STREAM,
    consistency: "Leader",
  }]);
  await using client = await all.connectRaw();
  const key = { cache: "prices", key: "k" };
  const group = { stream: "orders", shard: 0, group: "g" };
  const requests = [
    { type: "cache_put", ...key, value: "", ttl_ms: null },
    { type: "counter_add", ...key, delta: 1 },
    { type: "group_poll", ...group, max_records: 1, wait_ms: 0 },
    { type: "group_ack", ...group, offset: 0 },
  ];
  for (const isValid of [true, false, true]) {
    a.replicas.checkLease({ isValid, usableMs: 1 }, 0, true);
    if (isValid) await poll(() => a.map.serves(SHARD) && a.map.serves(CACHE_SHARD));
    const stream = await client.stream();
    await stream.send(publish(RECORD));
    assertEquals(readAck(await stream.frame()).ok, isValid);
    const forwarded = await links.serve!(SHARD, "all", FORWARDED);
    assertEquals(forwarded.kind === "refused", !isValid);
    for (const request of requests) {
      const { code } = await stream.ask({ ...SCOPE, ...request, request_id: 2 });
      assertEquals(code, isValid ? undefined : "shard_unavailable", request.type);
    }
  }
  assertEquals(a.replicas.logOf(SHARD)!.tail, 4);
});

Deno.test("clients: a change to Quorum applies without a new generation [FO13]", async () => {
  await using all = await three(0);
  const { brokers, a } = all;
  for (const consistency of ["Leader", "Quorum"] as const) {
    brokers.caches = [{ ...QUORUM_CACHE, consistency }];
    await brokers.assignLeaders({ replicas: ["b", "c"] }, [{ ...QUORUM_STREAM, consistency }]);
    await poll(() => a.map.serves(SHARD) && a.map.serves(CACHE_SHARD));
  }
  await poll(() =>
    [SHARD, CACHE_SHARD].every((each) => a.replicas.replicaOf(each)!.leader?.isQuorum)
  );
  brokers.isSilent = true;
  await using client = await all.connectRaw();
  const stream = await client.stream();
  await stream.send(publish({ namespace: "ns", stream: "orders", requestId: 1, payloads: ["x"] }));
  await poll(() => a.replicas.logOf(SHARD)!.durable === 1);
  await brokers.assignLeaders({ generation: 2, leader: "b", replicas: ["a", "c"] });
  assertEquals(readAck(await stream.frame()).ok, false);
});
