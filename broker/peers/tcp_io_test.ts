// Brokers that connect over TCP with mutual TLS, alone and among brokers that use QUIC only
// (spec/replication.md §4.4).

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { TLSSocket } from "node:tls";
import { RecordRun } from "@felix/storage";
import { nativeTransport, tcpTransport, TransportError } from "@felix/transport";
import type { Connection, Transport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { delayRelay } from "../../tests/support/delay_relay.ts";
import { freeUdpPort } from "../../tests/support/free_ports.ts";
import { poll } from "../../tests/support/poll.ts";
import { assertNoneAsked, authority, clusterTest, fence, SHARD } from "./testing/peers_fixture.ts";
import type { BrokerOptions, TestBroker } from "./testing/peers_fixture.ts";
import { forwardError } from "./forward_handler.ts";
import { Kind } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";
import { RawStream } from "./testing/raw_broker_fixture.ts";
import { ALPN, CloseCode, DEFAULT_PEER_SETTINGS, type PeerCertificate } from "./setup.ts";

const STORED = { kind: "stored", durable: 7 } as const;
const foreign = await createCertificateAuthority("Test CA");

/** Options for a broker that uses TCP. `fallbacks` collects the peers that it reached over QUIC. */
function overTcp(connect = tcpTransport.connect): BrokerOptions & { fallbacks: string[] } {
  const fallbacks: string[] = [];
  const onFallback = (node: string) => void fallbacks.push(node);
  return { tcp: { transport: { ...tcpTransport, connect }, onFallback }, fallbacks };
}

/** Dials as through a firewall that drops every packet. */
const blocked: Transport["connect"] = ({ signal }) =>
  new Promise((_, reject) => {
    signal!.addEventListener("abort", () => reject(new TransportError("dial_failed", "aborted")));
  });

const portOf = ({ peers }: TestBroker) => Number(peers.address.split(":")[1]);

function dialTcp(to: TestBroker, clientCertificate?: PeerCertificate): Promise<Connection> {
  return tcpTransport.connect({
    hostname: "127.0.0.1",
    port: portOf(to),
    serverName: to.node,
    caCerts: [authority.cert],
    alpn: ALPN,
    ...(clientCertificate && { clientCertificate }),
  });
}

clusterTest(
  "tcp: a client certificate authenticates a broker, with no connection back",
  async (cluster) => {
    const withoutUdp = { transport: { ...nativeTransport, connect: blocked } };
    const a = await cluster.start("broker-a", { ...overTcp(), ...withoutUdp });
    const b = await cluster.start("broker-b", { ...overTcp(), ...withoutUdp });
    assertEquals(await fence(a, "broker-b"), STORED);
    assertEquals(b.asked.map(([from]) => from.node), ["broker-a"]);
    assertEquals([a.peers.counters.overTcp, b.peers.counters.overTcp], [1, 1]);
    assertEquals(a.peers.counters.inbound, 0);
    await a.peers.close();
    await poll(() => a.peers.counters.overTcp + b.peers.counters.overTcp === 0);
  },
);

clusterTest("tcp: a list of cipher suites is enforced, and QUIC is not used", async (cluster) => {
  const unused = () => Promise.reject(new TransportError("unsupported", "QUIC was used"));
  const allowing = (suite: string): BrokerOptions => ({
    transport: { ...nativeTransport, listen: unused, connect: unused },
    tcp: { ...overTcp().tcp!, cipherSuites: [suite] },
  });
  const a = await cluster.start("broker-a", allowing("TLS_AES_256_GCM_SHA384"));
  await cluster.start("broker-b", allowing("TLS_AES_256_GCM_SHA384"));
  await cluster.start("broker-c", allowing("TLS_CHACHA20_POLY1305_SHA256"));
  assertEquals(await fence(a, "broker-b"), STORED);
  assertEquals(await fence(a, "broker-c"), null);
});

for (const [name, connect] of Object.entries({ refused: tcpTransport.connect, blocked })) {
  for (const first of ["TCP", "QUIC"]) {
    clusterTest(
      `tcp: QUIC is used when TCP is ${name}; the ${first} broker dials first`,
      async (cluster) => {
        const options = overTcp(connect);
        const a = await cluster.start("broker-a", {
          ...options,
          settings: { handshakeTimeoutMs: 4000 },
        });
        const b = await cluster.start("broker-b");
        const [one, other] = first === "TCP" ? [a, b] : [b, a];
        assertEquals(await fence(one, other.node), STORED);
        assertEquals(await fence(other, one.node), STORED);
        assertEquals([a.peers.counters.overTcp, options.fallbacks], [0, ["broker-b"]]);
      },
    );
  }
}

clusterTest("tcp: brokers connect if TCP is blocked in one direction", async (cluster) => {
  const settings = { handshakeTimeoutMs: 4000 };
  const a = await cluster.start("broker-a", { ...overTcp(blocked), settings });
  const b = await cluster.start("broker-b", overTcp());
  assertEquals(await fence(a, "broker-b"), STORED);
  assertEquals(await fence(b, "broker-a"), STORED);
  assertEquals([b.peers.counters.inbound, b.peers.counters.overTcp], [1, 1]);
});

clusterTest("tcp: a refused first TCP dial is retried before QUIC is used", async (cluster) => {
  let dials = 0;
  const options = overTcp((options) =>
    dials++ === 0
      ? Promise.reject(new TransportError("dial_failed", "refused"))
      : tcpTransport.connect(options)
  );
  const a = await cluster.start("broker-a", options);
  const b = await cluster.start("broker-b", overTcp());
  assertEquals(await fence(a, "broker-b"), STORED);
  assertEquals([b.peers.counters.overTcp, options.fallbacks], [1, []]);
  await poll(() => b.peers.counters.inbound === 1, { what: "the end of the QUIC connection" });
});

clusterTest("tcp: switching from QUIC back to TCP fails no request", async (cluster) => {
  let isOpen = false;
  const options = overTcp((options) =>
    isOpen ? tcpTransport.connect(options) : Promise.reject(new TransportError("dial_failed", "no"))
  );
  const a = await cluster.start("broker-a", { ...options, settings: { tcpRetryMs: 20 } });
  const b = await cluster.start("broker-b", overTcp());
  b.answer = () => new Promise((resolve) => setTimeout(resolve, 10, STORED));
  assertEquals([await fence(a, "broker-b"), options.fallbacks], [STORED, ["broker-b"]]);

  const answers: Promise<unknown>[] = [];
  const load = setInterval(() => answers.push(fence(a, "broker-b", 2 + answers.length)), 1);
  await poll(() => answers.length > 50);
  isOpen = true;
  await poll(() => a.peers.counters.overTcp === 1).finally(() => clearInterval(load));
  assertEquals(await Promise.all(answers), answers.map(() => STORED));
  const generations = b.asked.map(([{ generation }]) => generation);
  assertEquals(generations, generations.map((_, at) => at + 1));
});

clusterTest("tcp: a missing, foreign or expired certificate is refused", async (cluster) => {
  await cluster.start("broker-a");
  const b = await cluster.start("broker-b", overTcp());
  const names = ["broker-a"];
  const past = { validFrom: new Date(2020, 0), validUntil: new Date(2021, 0) };
  const certificates = [
    undefined,
    await issueCertificate(foreign, { names }),
    await issueCertificate(authority, { names, ...past }),
  ];
  for (const certificate of certificates) {
    const error = await assertRejects(() => dialTcp(b, certificate), TransportError);
    assertEquals(error.code, "handshake_failed");
  }
  await poll(() => b.peers.counters.rejected.handshake === certificates.length);
});

clusterTest(
  "tcp: a broker with an untrusted CA gets no answer over either transport",
  async (cluster) => {
    const certificate = await issueCertificate(foreign, { names: ["broker-a"] });
    const a = await cluster.start("broker-a", { ...overTcp(), ...certificate });
    const b = await cluster.start("broker-b", overTcp());
    assertEquals([await fence(a, "broker-b"), await fence(b, "broker-a")], [null, null]);
    assertNoneAsked(a, b);
  },
);

const hello = (node: string): PeerMessage => ({ kind: Kind.helloCapable, node, bits: 0n });
const REFUSED: Readonly<Record<string, readonly [certified: string, PeerMessage]>> = {
  "another broker's name": ["broker-x", hello("broker-a")],
  "a name that is not in the cluster": ["broker-x", hello("broker-x")],
  "the listener's name": ["broker-b", hello("broker-b")],
  "a request before the hello": ["broker-a", { kind: Kind.ping }],
};

for (const [what, [certified, message]] of Object.entries(REFUSED)) {
  clusterTest(`tcp: ${what} closes the connection`, async (cluster) => {
    await cluster.start("broker-a");
    const b = await cluster.start("broker-b", overTcp());
    const connection = await dialTcp(b, await issueCertificate(authority, { names: [certified] }));
    assertEquals(await new RawStream(connection).ask(message), null);
    assertEquals((await connection.closed).applicationCode, CloseCode.unproven);
    assertEquals(b.peers.counters.rejected.unproven, 1);
  });
}

clusterTest("tcp: a renewed certificate is used for dialling and listening", async (cluster) => {
  const names = ["broker-a"];
  const unusable = await issueCertificate(foreign, { names });
  const renewed = await issueCertificate(authority, { names });
  const a = await cluster.start("broker-a", { ...overTcp(), ...unusable });
  const b = await cluster.start("broker-b", overTcp());
  a.peers.renewCertificate(renewed.cert, renewed.key);
  assertThrows(() => a.peers.renewCertificate(unusable.cert, renewed.key), TransportError);
  assertEquals([await fence(a, "broker-b"), await fence(b, "broker-a")], [STORED, STORED]);
  assertEquals(b.peers.counters.overTcp, 2);
});

clusterTest("tcp: a port in use fails the start and leaves nothing open", async (cluster) => {
  const hostname = "127.0.0.1";
  const takers = [
    (port: number) => Deno.listenDatagram({ transport: "udp", hostname, port }),
    (port: number) => Deno.listen({ hostname, port }),
  ];
  const port = await freeUdpPort();
  const start = () => cluster.start("broker-a", { ...overTcp(), port });
  for (const take of takers) {
    const taken = take(port);
    assertEquals((await assertRejects(start, TransportError)).code, "bind_failed");
    taken.close();
  }
  await start();
});

clusterTest("requests of many shards share a socket write, as do responses", async (cluster) => {
  const [a] = [await cluster.start("a", overTcp()), await cluster.start("b", overTcp())];
  const records = RecordRun.of([{ payload: new Uint8Array(100), timestampMicros: 1 }]);
  const batch = { first: 6, records, commit: 6, epochs: [{ generation: 1, start: 0 }] };
  const ship = (shard: number) =>
    a.peers.ask("b", { ...SHARD, shard }, "stream", { node: "a", generation: 1 }, {
      kind: "records",
      batch,
    });
  await ship(0);

  let writes = 0;
  const { _write } = TLSSocket.prototype;
  TLSSocket.prototype._write = function (...args) {
    writes++;
    _write.apply(this, args);
  };
  try {
    const answers = await Promise.all(Array.from({ length: 64 }, (_, shard) => ship(shard)));
    assertEquals(answers, Array(64).fill(STORED));
  } finally {
    TLSSocket.prototype._write = _write;
  }
  // One write in each direction; a keep-alive may add one on each side.
  assert(writes >= 2 && writes <= 4, `${writes} writes`);
});

clusterTest(
  "tcp: the default timeouts allow a handshake at a round trip of 300 ms",
  async (cluster) => {
    const options = { ...overTcp(), settings: DEFAULT_PEER_SETTINGS };
    const [a, b] = [await cluster.start("a", options), await cluster.start("b", options)];
    await using relay = await delayRelay(portOf(b), 300);
    cluster.addresses.set("b", `127.0.0.1:${relay.port}`);
    await poll(() => a.peers.ping("b"));
    await a.peers.close();
  },
);

clusterTest("tcp: a forward outlasts its timeout while its bytes are arriving", async (cluster) => {
  // The receiver accepts 1000 bytes in each round trip, so the request takes four seconds.
  const listen: Transport["listen"] = (options) =>
    tcpTransport.listen({ ...options, streamWindowBytes: 1000, maxStreamWindowBytes: 0 });
  const a = await cluster.start("a", overTcp());
  const b = await cluster.start("b", {
    tcp: { transport: { ...tcpTransport, listen }, onFallback() {} },
  });
  await using relay = await delayRelay(portOf(b), 100);
  cluster.addresses.set("b", `127.0.0.1:${relay.port}`);
  const outcome = await a.peers.forward(
    "b",
    {
      kind: Kind.authorizedForwardPublish,
      shard: { ...SHARD, generation: 1 },
      ack: "on_commit",
      payloads: { count: 10_000, parts: [new Uint8Array(40_000)] },
      credential: "token",
    },
    null,
    2000,
  );
  await a.peers.close();
  assertEquals(typeof outcome === "string" ? outcome : outcome.kind, Kind.forwardPublishError);
});

clusterTest(
  "tcp: a forward waits while its shard or earlier ones progress",
  async (cluster) => {
    const answers: (() => void)[] = [];
    const a = await cluster.start("a", overTcp());
    const b = await cluster.start("b", {
      ...overTcp(),
      answerForward: (message) =>
        new Promise((resolve) =>
          answers.push(() => resolve(forwardError(message, "overload", "")))
        ),
    });
    const forward = async (name: string) => {
      const message = {
        kind: Kind.authorizedForwardPublish,
        shard: { ...SHARD, name, generation: 1 },
        ack: "on_commit",
        payloads: { count: 1, parts: [new Uint8Array(4)] },
        credential: "token",
      } as const;
      const outcome = await a.peers.forward("b", message, null, 2000);
      return typeof outcome === "string" ? outcome : "answered";
    };
    using stack = new DisposableStack();
    stack.adopt(
      setInterval(() => b.peers.noteProgress({ ...SHARD, kind: "stream" }), 100),
      clearInterval,
    );
    const moving = forward(SHARD.name);
    assertEquals(await forward("stuck"), "timed_out");
    for (const answer of answers.splice(0)) answer();
    assertEquals(await moving, "answered");

    stack.adopt(setInterval(() => answers.shift()?.(), 100), clearInterval);
    const queued = await Promise.all(Array.from({ length: 30 }, () => forward("queued")));
    assertEquals(new Set(queued), new Set(["answered"]));
  },
);
