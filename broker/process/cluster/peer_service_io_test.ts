// Three brokers on loopback that replicate a shard under a fake control plane, and the address that
// a broker advertises to its peers.

import { silentLog } from "@felix/service";
import { assertEquals, assertRejects } from "@std/assert";
import { nativeTransport, TransportError } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { poll } from "../../../tests/support/poll.ts";
import { simulatedStore } from "../../../tests/support/simulated_store.ts";
import { load } from "../../config/testing/config_fixture.ts";
import { ALPN } from "../../peers/setup.ts";
import { ClusterMap } from "../../cluster/metadata/cluster_map.ts";
import { ControlPlane } from "../../cluster/control_plane/control_plane_client.ts";
import { assignmentOf, QUORUM_STREAM } from "../../cluster/testing/cluster_fixture.ts";
import { makeParts } from "../assemble.ts";
import { peerAddressOf } from "./cluster_node.ts";
import { PeerService } from "./peer_service.ts";
import { authority, configurePeer, directory } from "./testing/forwarding_fixture.ts";

const NODES = ["a", "b", "c"];
const SHARD = { tenant: "t1", namespace: "ns", name: "orders", shard: 0, incarnation: 4 };

/** A broker whose control plane is at `url`. */
async function start(node: string, url: string, env: Readonly<Record<string, string>> = {}) {
  const quick = { FELIX_CONTROLPLANE_SYNC_INTERVAL_MS: "50" };
  const { settings, identity } = await configurePeer(node, { ...quick, ...env });
  const store = await simulatedStore();
  const map = new ClusterMap({ node_id: node, addr: "127.0.0.1:1" }, `disk of ${node}`);
  const { catalog } = makeParts(settings, store, map, silentLog);
  const link = await PeerService.open({
    expiryTimeoutMs: () => 15_000,
    settings,
    identity,
    storage: { store, storeId: `disk of ${node}`, retention: {} },
    map,
    catalog,
    controlPlane: new ControlPlane({ urls: [url], token: () => "t", fetch }),
    log: silentLog,
  });
  return { node, store, map, link, catalog };
}

Deno.test("peer link: records reach followers, which are then reported as caught up", async () => {
  let caughtUp: readonly string[] = [];
  const controlPlane = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (asked) => {
      caughtUp = (await asked.json()).shards[0].caught_up;
      return Response.json({ shards: [] });
    },
  );
  const url = `http://127.0.0.1:${controlPlane.addr.port}`;
  const brokers = await Promise.all(NODES.map((node) => start(node, url)));
  const known = brokers.map(({ node, link: { port } }) => {
    const addr = `127.0.0.1:${port}`;
    return { node_id: node, addr, peer_addr: addr, isRoutable: true };
  });
  const stores = Object.fromEntries(NODES.map((node) => [node, `disk of ${node}`]));
  const items = [assignmentOf("orders", { replicas: ["b", "c"], stores })];
  await (await brokers[0]!.store.openLog("streams", SHARD)).append([{
    payload: new Uint8Array(3),
  }]);
  for (const { map, link } of brokers) {
    map.setBrokers(known);
    map.streams.restore([QUORUM_STREAM]);
    map.assignments.restore(items);
    link.replicas?.follow({ ...SHARD, kind: "stream" });
  }
  const stopping = new AbortController();
  const reporting = brokers[0]!.link.report(stopping.signal);
  await poll(() => caughtUp.length === 2, { what: "a report of two replicas that are in sync" });
  const tails = brokers.map(({ store }) => store.logs[0]?.tail);
  assertEquals(tails, [2, 2, 2], "the record and the one that begins the generation");
  assertEquals(brokers[0]!.link.replication?.followers, { lagRecords: 0, halted: 0 });
  stopping.abort();
  await reporting;
  const alone = [assignmentOf("orders", { generation: 2, stores })];
  for (const { map, link } of brokers) {
    map.assignments.restore(alone);
    link.replicas?.follow({ ...SHARD, kind: "stream" });
  }
  const open = () => brokers.map(({ store }) => store.logs.length);
  await poll(() => open()[1] === 0 && open()[2] === 0, { what: "both copies to be closed" });
  assertEquals(open(), [1, 0, 0], "the only copy is served on, from the same log");
  for (const { link, store } of brokers) {
    await link.close();
    await store.close();
  }
  await controlPlane.shutdown();
});

Deno.test("peer link: a reloaded certificate is presented to other brokers", async () => {
  const { link, store } = await start("a", "http://127.0.0.1", {
    FELIX_INTERNAL_TLS_CA: `${directory}/ca.pem`,
  });
  const next = await createCertificateAuthority("next");
  const { cert, key } = await issueCertificate(next, { names: ["a"] });
  Deno.writeTextFileSync(`${directory}/a.pem`, cert);
  Deno.writeTextFileSync(`${directory}/a.key`, key);
  Deno.writeTextFileSync(`${directory}/ca.pem`, next.cert);
  const { certified } = link;
  certified.show(await certified.read());
  const dial = ({ cert }: { readonly cert: string }) => {
    const { port } = link;
    const options = { hostname: "127.0.0.1", port, serverName: "a", caCerts: [cert], alpn: ALPN };
    return nativeTransport.connect(options);
  };
  await assertRejects(() => dial(authority), TransportError);
  const connection = await dial(next);
  connection.close();
  await connection.closed;
  await link.close();
  await store.close();
});

Deno.test("peer link: the peer listener skips ports that are taken or serve clients", async () => {
  const env = { FELIX_INTERNAL_BIND: "127.0.0.1:5001", FELIX_QUIC_BIND: "127.0.0.1:5002" };
  const brokers = [await start("a", "http://127.0.0.1", env)];
  brokers.push(await start("b", "http://127.0.0.1", env));
  const ports = brokers.map(({ link }) => link.port);
  for (const { link, store } of brokers) {
    await link.close();
    await store.close();
  }
  assertEquals(new Set([...ports, 5002]).size, 3);
});

Deno.test("peer link: the advertised address is the configured or the bound one", () => {
  const { settings } = load({ env: { FELIX_NODE_ADVERTISE_ADDR: "10.0.0.1:7000" } });
  assertEquals(peerAddressOf(settings, 5000, null), "10.0.0.1:7000", "nobody is listened to");
  assertEquals(peerAddressOf(settings, 5000, 5001), "10.0.0.1:7000", "a port is mapped");
  assertEquals(peerAddressOf(settings, 5000, 5002), "10.0.0.1:5002", "5001 was in use");
  assertEquals(peerAddressOf(settings, 7000, 5001), "10.0.0.1:5001", "clients are served there");
});
