// A running cluster switches from QUIC to TCP and back, one broker at a time. At every stage it
// replicates and forwards, and it fails over while mixed (spec/replication.md §4.4).

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import type { ClusterBroker } from "./cluster_broker.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";
import { isLedByAnother } from "./strike.ts";

const stream = "orders";
/**
 * Gives TCP a long head start over QUIC when a broker dials a peer, so that TCP wins even on a busy
 * machine. The head start derives from this handshake timeout.
 */
const LONG_HEAD_START = { FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "8000" };
const tcpConnections = (broker: ClusterBroker) =>
  broker.metric("felix_broker_peer_tcp_connections");

Deno.test("brokers switch to TCP and back under load, and fail over while mixed", async () => {
  const brokers = { ...LONG_HEAD_START, FELIX_INTERNAL_TRANSPORT: "quic" };
  await using cluster = await ReplicatedCluster.start({
    hasShortTimeouts: true,
    settings: { brokers },
  });
  await cluster.createStream(stream);
  await using load = await Load.start(cluster, stream);
  const usesTcp = new Set<ClusterBroker>();

  async function restart(broker: ClusterBroker, transport: "quic" | "tcp"): Promise<void> {
    if (broker.isRunning) assertEquals(await broker.terminate(), 0);
    broker.start({ env: { FELIX_INTERNAL_TRANSPORT: transport } });
    usesTcp[transport === "tcp" ? "add" : "delete"](broker);
    await cluster.settled();
    await load.flows();
  }

  const [first, second, third] = cluster.brokers as [ClusterBroker, ClusterBroker, ClusterBroker];
  await restart(first, "tcp");
  await restart(second, "tcp");
  const leader = await cluster.leaderOf(stream);
  await leader.kill();
  await isLedByAnother({ cluster, stream, load }, leader.id);
  await restart(leader, usesTcp.has(leader) ? "tcp" : "quic");
  await poll(async () => await tcpConnections(first) > 0, { what: "a TCP connection" });
  assertEquals(await tcpConnections(third), 0);

  await restart(third, "tcp");
  for (const broker of cluster.brokers) {
    await poll(async () => {
      const all = await broker.metric("felix_broker_peer_connections");
      return all > 0 && all === await tcpConnections(broker);
    }, { what: `only TCP connections at ${broker.id}` });
  }

  for (const broker of cluster.brokers) await restart(broker, "quic");
  assertEquals(await Promise.all(cluster.brokers.map(tcpConnections)), [0, 0, 0]);
  assertEquals(await load.finish(), []);
});

Deno.test("a cluster of TCP and QUIC brokers forwards over both transports", async () => {
  await using cluster = await ReplicatedCluster.start({
    hasOneEntry: true,
    settings: { brokers: { ...LONG_HEAD_START, FELIX_INTERNAL_TRANSPORT: "tcp" } },
  });
  const [entry, , last] = cluster.brokers as [ClusterBroker, ClusterBroker, ClusterBroker];
  await last.terminate();
  last.start({ env: { FELIX_INTERNAL_TRANSPORT: "quic" } });
  await cluster.settled();
  await cluster.createStream(stream);
  await using client = await cluster.connect({ addresses: [entry.address] });
  const forwarded = () => entry.metric("felix_broker_forwards_total", 'outcome="ok"');
  for (const leader of cluster.brokers.slice(1)) {
    if (await cluster.leaderOf(stream) !== leader) await cluster.move(stream, leader.id);
    await poll(async () => await cluster.leaderOf(stream) === leader);
    await cluster.settled();
    const before = await forwarded();
    await client.stream(stream).publish(leader.id);
    await poll(async () => await forwarded() > before, { what: `a forward to ${leader.id}` });
  }
  assertEquals([await tcpConnections(entry) > 0, await tcpConnections(last)], [true, 0]);
});

Deno.test("over TCP, a killed leader is replaced without waiting for a timeout", async () => {
  const never = "600000";
  await using cluster = await ReplicatedCluster.start({
    settings: {
      controlPlane: { FELIX_NODE_EXPIRY_TIMEOUT_MS: never, FELIX_NODE_REGRANT_MARGIN_MS: "150000" },
      brokers: {
        ...LONG_HEAD_START,
        FELIX_INTERNAL_TRANSPORT: "tcp",
        FELIX_LEADER_SUSPECT_AFTER_MS: never,
      },
    },
  });
  await cluster.createStream(stream);
  await using load = await Load.start(cluster, stream);
  for (const broker of cluster.brokers) {
    await poll(async () => await tcpConnections(broker) === 4, { what: "connections both ways" });
  }
  await load.flows();
  const leader = await cluster.leaderOf(stream);
  await leader.kill();
  await isLedByAnother({ cluster, stream, load }, leader.id);
});
