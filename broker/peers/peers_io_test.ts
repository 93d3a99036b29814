// Brokers on loopback: requests arrive with their sender's identity, unauthenticated peers are
// rejected, and pending requests fail when no response can come.

import { assert, assertEquals } from "@std/assert";
import { RecordRun } from "@felix/storage";
import { nativeTransport } from "@felix/transport";
import type { Transport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { poll, within } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import type { LogRequest } from "../replication/mod.ts";
import { partitionFile } from "./mod.ts";
import { assertNoneAsked, authority, clusterTest, fence, SHARD } from "./testing/peers_fixture.ts";

clusterTest(
  "requests and responses arrive intact, with the sender's identity",
  async (cluster) => {
    const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
    const batch = {
      first: 100,
      records: RecordRun.of([{ payload: new Uint8Array(300_000).fill(1), timestampMicros: 1 }]),
      commit: 99,
      epochs: [{ generation: 4, start: 0 }],
    };
    const exchanges: [LogRequest, Awaited<ReturnType<typeof b.answer>>][] = [
      [{ kind: "records", batch }, { kind: "stored", durable: 101 }],
      [{ kind: "bootstrap", base: 3 }, {
        kind: "refused",
        code: "log_gap",
        expected: 2,
        detail: "x",
      }],
      [{ kind: "rebuild", base: 3 }, { kind: "stored", durable: 3 }],
      [{ kind: "fence" }, { kind: "fenced", end: 3, commit: 2, lastGeneration: 1 }],
      [{ kind: "fetch", from: 3, maxBytes: 9 }, { kind: "fetched", batch }],
    ];
    for (const log of ["stream", "counters"] as const) {
      for (const [request, answer] of exchanges) {
        b.answer = () => Promise.resolve(answer);
        const leadership = { node: "broker-a", generation: 7 };
        assertEquals(await a.peers.ask("broker-b", SHARD, log, leadership, request), answer);
        assertEquals(b.asked.pop(), [leadership, SHARD, log, request]);
      }
    }
    assertEquals(await b.peers.ping("broker-a"), true);
  },
);

clusterTest(
  "brokers that dial each other simultaneously all connect",
  async (cluster) => {
    const nodes = ["broker-a", "broker-b", "broker-c"];
    for (let round = 0; round < 10; round++) {
      const brokers = await Promise.all(nodes.map((node) => cluster.start(node)));
      const answers = await Promise.all(
        brokers.flatMap((broker) =>
          nodes.filter((node) => node !== broker.node).map((node) => fence(broker, node))
        ),
      );
      assertEquals(answers, Array(6).fill({ kind: "stored", durable: 7 }));
      const attempts = brokers.map(({ peers }) => peers.counters.attempts.connected);
      assertEquals(attempts, [2, 2, 2], "one connection for each way");
      await Promise.all(brokers.map(({ peers }) => peers.close()));
    }
  },
);

clusterTest(
  "a peer with the wrong name or CA is refused [PT2]",
  async (cluster) => {
    const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
    const other = await createCertificateAuthority("Other CA");
    const stranger = await cluster.start("broker-s", {
      ...await issueCertificate(other, { names: ["broker-s"] }),
    });
    cluster.addresses.set("broker-c", b.peers.address);
    assertEquals(await fence(a, "broker-c"), null);
    assertEquals(await fence(a, "broker-s"), null);
    assertEquals(await fence(a, "broker-x"), null);
    cluster.addresses.set("broker-y", "nowhere");
    cluster.addresses.set("not a name", b.peers.address);
    assertEquals([await fence(a, "broker-y"), await fence(a, "not a name")], [null, null]);
    assertEquals(a.peers.counters.attempts, { connected: 0, unreachable: 4, handshake: 0 });
    assertEquals(await fence(stranger, "broker-b"), null);
    assertNoneAsked(a, b, stranger);
  },
);

clusterTest("a peer with an expired certificate is refused [PT2]", async (cluster) => {
  const past = { validFrom: new Date("2020-01-01"), validUntil: new Date("2020-02-01") };
  const expired = await issueCertificate(authority, { names: ["broker-b"], ...past });
  const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b", expired)];
  assertEquals([await fence(b, "broker-a"), await fence(a, "broker-b")], [null, null]);
  assertNoneAsked(a, b);
  const { cert, key } = await issueCertificate(authority, { names: ["broker-b"] });
  b.peers.renewCertificate(cert, key);
  assert(await poll(() => fence(b, "broker-a")));
});

clusterTest("a broker that claims another broker's id is rejected", async (cluster) => {
  const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
  const { address } = a.peers;
  const impostor = await cluster.start("broker-a");
  cluster.addresses.set("broker-a", address);
  assertEquals(await fence(impostor, "broker-b"), null);
  assertNoneAsked(a, b, impostor);
  assertEquals(await fence(a, "broker-b"), { kind: "stored", durable: 7 });
});

clusterTest("pending requests fail at once when the peer goes away [PT4]", async (cluster) => {
  const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
  b.answer = () => new Promise(() => {});
  const waiting = Array.from({ length: 100 }, () => fence(a, "broker-b"));
  await poll(() => b.asked.length === 100);
  await b.peers.close();
  assertEquals(new Set(await within(Promise.all(waiting), "the answers")), new Set([null]));
  assertEquals(a.peers.counters.requests.disconnected, 100);

  await cluster.start("broker-b");
  await poll(() => fence(a, "broker-b"), { what: "an answer of the broker that came back" });
});

clusterTest("a broker that died silently is reachable after a restart", async (cluster) => {
  let [dialled, isSilent] = [0, false];
  const transport: Transport = {
    ...nativeTransport,
    async connect(options) {
      const connection = await nativeTransport.connect(options);
      if (++dialled > 1) return connection;
      const open = connection.openBidirectional.bind(connection);
      connection.openBidirectional = async () => {
        const stream = await open();
        const write = stream.write.bind(stream);
        stream.write = (bytes) => isSilent ? Promise.resolve() : write(bytes);
        return stream;
      };
      return connection;
    },
  };
  const settings = { handshakeTimeoutMs: 2000 };
  const b = await cluster.start("broker-b", { transport, settings });
  await cluster.start("broker-a");
  assert(await fence(b, "broker-a") !== null);
  isSilent = true;
  const again = await cluster.start("broker-a");
  assert(await poll(() => fence(again, "broker-b")));
  assert(dialled > 1);
});

clusterTest("an unreachable broker is not redialled for every request", async (cluster) => {
  const settings = { handshakeTimeoutMs: 1500, reconnectBaseMs: 60_000, reconnectMaxMs: 60_000 };
  const a = await cluster.start("broker-a", { settings });
  const silent = Deno.listenDatagram({ transport: "udp", hostname: "127.0.0.1", port: 0 });
  cluster.addresses.set("broker-b", `127.0.0.1:${(silent.addr as Deno.NetAddr).port}`);
  for (let attempt = 0; attempt < 50; attempt++) assertEquals(await fence(a, "broker-b"), null);
  assertEquals(a.peers.counters.attempts.unreachable, 1);
  silent.close();

  await cluster.start("broker-b").then((b) => fence(b, "broker-a"));
  assert(await fence(a, "broker-b") !== null, "a sign of life ends the pause");
});

clusterTest(
  "an unanswered request times out without affecting others",
  async (cluster) => {
    const [a, b] = [
      await cluster.start("broker-a", { settings: { requestTimeoutMs: 2000 } }),
      await cluster.start("broker-b"),
    ];
    b.answer = ({ generation }) =>
      generation === 1 ? new Promise(() => {}) : Promise.resolve({ kind: "stored", durable: 1 });
    const late = fence(a, "broker-b", 1);
    assertEquals(await fence(a, "broker-b", 2), { kind: "stored", durable: 1 });
    assertEquals(await late, null);
    assertEquals(a.peers.counters.requests.timed_out, 1);
    assertEquals(a.peers.counters.attempts.connected, 1);
    assertEquals(await fence(a, "broker-b", 2), { kind: "stored", durable: 1 });
  },
);

clusterTest("requests beyond a peer's in-flight limit fail at once [PT5]", async (cluster) => {
  const a = await cluster.start("broker-a", { settings: { maxInFlight: 2 } });
  const b = await cluster.start("broker-b");
  b.answer = () => new Promise(() => {});
  const waiting = [fence(a, "broker-b"), fence(a, "broker-b")];
  assertEquals(await fence(a, "broker-b"), null);
  assertEquals(a.peers.counters.requests.shed, 1);
  await poll(() => b.asked.length === 2);
  await b.peers.close();
  assertEquals(await Promise.all(waiting), [null, null]);
});

for (const [setting, cap] of [["maxInbound", "total"], ["maxInboundPerSource", "per_source"]]) {
  clusterTest("[PT6] inbound peer connections are limited by " + setting, async (cluster) => {
    const [a, c] = [await cluster.start("broker-a"), await cluster.start("broker-c")];
    const b = await cluster.start("broker-b", { settings: { [setting!]: 1 } });
    assert(await fence(a, "broker-b") !== null);
    assertEquals(await fence(c, "broker-b"), null);
    const none = { handshake: 0, total: 0, per_source: 0, unproven: 0 };
    assertEquals(b.peers.counters.rejected, { ...none, [cap!]: 1 });
    await a.peers.close();
    assert(await poll(() => fence(c, "broker-b")));
  });
}

clusterTest("the partition file blocks both directions until it is emptied", async (cluster) => {
  await using folder = await temporaryFolder();
  const file = `${folder.path}/cut`;
  const a = await cluster.start("broker-a", { isCutOff: partitionFile(file) });
  const b = await cluster.start("broker-b");
  assert(await fence(a, "broker-b") !== null && await fence(b, "broker-a") !== null);
  await Deno.writeTextFile(file, "broker-x\nbroker-b\n");
  const asked = [a.asked.length, b.asked.length];
  for (let attempt = 0; attempt < 3; attempt++) {
    assertEquals([await fence(a, "broker-b"), await fence(b, "broker-a")], [null, null]);
  }
  assertEquals([a.asked.length, b.asked.length], asked);
  await Deno.writeTextFile(file, "broker-x\n");
  assert(await fence(a, "broker-b") !== null);
  assert(await poll(() => fence(b, "broker-a")));
});

clusterTest(
  "a new certificate applies to new connections only [PT2]",
  async (cluster) => {
    const [a, b] = [await cluster.start("broker-a"), await cluster.start("broker-b")];
    assert(await fence(a, "broker-b") !== null);
    const wrong = await issueCertificate(authority, { names: ["broker-x"] });
    b.peers.renewCertificate(wrong.cert, wrong.key);
    assert(await fence(a, "broker-b") !== null);
    const c = await cluster.start("broker-c");
    assertEquals(await fence(c, "broker-b"), null);
    const right = await issueCertificate(authority, { names: ["broker-b"] });
    b.peers.renewCertificate(right.cert, right.key);
    assert(await poll(() => fence(c, "broker-b")));
    assertEquals(a.peers.counters.attempts.connected, 1);
  },
);

clusterTest(
  "an idle connection is closed and reopened on demand",
  async (cluster) => {
    // Idle time counts from the dial, so it must exceed the longest handshake, as the default does.
    const a = await cluster.start("broker-a", { settings: { idleTimeoutMs: 2500 } });
    await cluster.start("broker-b");
    assert(await fence(a, "broker-b") !== null);
    await poll(() => a.peers.counters.dialled === 0);
    assert(await fence(a, "broker-b") !== null);
  },
);
