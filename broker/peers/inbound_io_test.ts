// How a broker responds to unexpected or invalid frames, and which peers it rejects.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { RecordRun } from "@felix/storage";
import { nativeTransport, TransportError } from "@felix/transport";
import { assertNoneAsked, authority, clusterTest, SHARD } from "./testing/peers_fixture.ts";
import { Kind } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";
import { RawBroker } from "./testing/raw_broker_fixture.ts";

const { tenant, namespace, name, shard } = SHARD;
const ref = { tenant, namespace, name, shard, generation: 1 };
const fence: PeerMessage = { kind: Kind.fence, shard: ref, log: "stream" };

clusterTest("an authenticated peer gets a response to each frame [PT3]", async (cluster) => {
  const b = await cluster.start("broker-b");
  await using raw = await RawBroker.dial(cluster, "broker-r", "broker-b");
  assertEquals(await raw.prove("broker-r", "broker-b"), { kind: Kind.proven });
  const stream = raw.open();
  assertEquals(await stream.ask(fence), { kind: Kind.replicateOk, durable: 7 });
  assertEquals(b.asked.map(([from]) => from), [{ node: "broker-r", generation: 1 }]);
  assertEquals(await stream.ask({ kind: Kind.hello, node: "broker-r" }), {
    kind: Kind.helloOk,
    node: "broker-b",
  });

  const unknown = await stream.askCorrupted({ kind: Kind.ping }, (frame) => frame[7] = 41);
  assertEquals(unknown, { kind: 3, code: "unsupported_kind", detail: "kind 41" });
  const unserved = await stream.ask({ ...fence, kind: 31, from: 0, maxBytes: 1 } as PeerMessage);
  assert(unserved?.kind === Kind.replicateError && unserved.code === "unsupported_kind");
  b.answer = () => Promise.reject(new Error("the disk is gone"));
  const detail = "the disk is gone";
  assertEquals(await stream.ask(fence), { kind: 9, code: "storage_failed", expected: 0, detail });

  const malformed = await stream.askCorrupted(fence, (frame) => frame[frame.length - 1] = 9);
  assert(malformed?.kind === Kind.replicateError && malformed.code === "malformed");
  assertEquals(await stream.next(), null, "the stream ends, and the connection goes on");
  assertEquals(await raw.open().ask({ kind: Kind.ping }), { kind: Kind.pong });
  raw.open().send({ kind: Kind.hello, node: "broker-a" });
  assertEquals((await raw.connection.closed).applicationCode, 3);
});

clusterTest("an authentication proof computed for another broker is rejected", async (cluster) => {
  const b = await cluster.start("broker-b");
  await using raw = await RawBroker.dial(cluster, "broker-r", "broker-b");
  assertEquals(await raw.prove("broker-r", "broker-c"), null);
  assertEquals((await raw.connection.closed).applicationCode, 3);
  assertNoneAsked(b);
});

const UNPROVEN: Readonly<Record<string, readonly [PeerMessage, number]>> = {
  "asks for a shard": [fence, 3],
  "is not known": [{ kind: Kind.introduce, node: "broker-x", ticket: new Uint8Array(16) }, 3],
  "has the name of who listens": [
    { kind: Kind.introduce, node: "broker-b", ticket: new Uint8Array(16) },
    3,
  ],
  "has the name of another one": [
    { kind: Kind.introduce, node: "broker-a", ticket: new Uint8Array(16) },
    3,
  ],
  "proves what nobody asked": [{ kind: Kind.proof, proof: new Uint8Array(32) }, 3],
  "sends much": [
    {
      kind: Kind.replicateTimedRecords,
      shard: ref,
      log: "stream",
      first: 0,
      commit: 0,
      epochs: [],
      records: RecordRun.of([{ payload: new Uint8Array(1024) }]),
    },
    0,
  ],
};

for (const [who, [message, code]] of Object.entries(UNPROVEN)) {
  clusterTest(`a peer that ${who} before authenticating is rejected`, async (cluster) => {
    const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
    await using raw = await RawBroker.dial(cluster, "broker-r", "broker-b");
    raw.open().send(message);
    const { by, applicationCode } = await raw.connection.closed;
    assertEquals([by, applicationCode], ["peer", code]);
    assertNoneAsked(a, b);
  });
}

clusterTest("a silent peer is rejected at the handshake timeout", async (cluster) => {
  const b = await cluster.start("broker-b", { settings: { handshakeTimeoutMs: 100 } });
  await using raw = await RawBroker.dial(cluster, "broker-r", "broker-b");
  assertEquals((await raw.connection.closed).applicationCode, 3);
  assertEquals(b.peers.counters.rejected.unproven, 1);
});

clusterTest("peer authentication with an unknown ticket is refused", async (cluster) => {
  await cluster.start("broker-b");
  await using raw = await RawBroker.dial(cluster, "broker-r", "broker-b");
  const [ticket, challenge] = [new Uint8Array(16), new Uint8Array(32)];
  const answer = await raw.open().ask({ kind: Kind.challenge, ticket, challenge });
  assertEquals(answer, { kind: 3, code: "unauthorized", detail: "unknown or expired ticket" });
});

clusterTest("a missing or wrong ALPN protocol is refused [PT1]", async (cluster) => {
  const b = await cluster.start("broker-b");
  const port = Number(b.peers.address.split(":")[1]);
  for (const alpn of [[], ["felix/1"]]) {
    const dialling = nativeTransport.connect({
      hostname: "127.0.0.1",
      port,
      serverName: "broker-b",
      caCerts: [authority.cert],
      alpn,
    });
    const error = await assertRejects(() => dialling, TransportError);
    assertEquals(error.code, "handshake_failed");
  }
});
