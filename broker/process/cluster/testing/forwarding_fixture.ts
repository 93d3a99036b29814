// Linked brokers in one process that serve clients under a fake control plane. Stream `orders` and
// cache `kv` have one shard each.

import { silentLog } from "@felix/service";
import { nativeTransport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { RawConnection } from "../../../../tests/conformance/raw_client.ts";
import type { RawTarget } from "../../../../tests/conformance/raw_client.ts";
import { testCertificates } from "../../../../tests/support/certificates.ts";
import { simulatedStore } from "../../../../tests/support/simulated_store.ts";
import { AuthRefused } from "../../../auth/grants.ts";
import type { TokenVerifier } from "../../../auth/grants.ts";
import { load } from "../../../config/testing/config_fixture.ts";
import { ClusterMap } from "../../../cluster/metadata/cluster_map.ts";
import { ControlPlane } from "../../../cluster/control_plane/control_plane_client.ts";
import { assignmentOf, QUORUM_STREAM } from "../../../cluster/testing/cluster_fixture.ts";
import type { ServeForward } from "../../../server/forwarding/types.ts";
import { startBroker } from "../../../server/server.ts";
import { makeParts } from "../../assemble.ts";
import { PeerService } from "../peer_service.ts";

const FIRST = { tenant: "t1", namespace: "ns", shard: 0 };
export const ORDERS = { ...FIRST, kind: "stream", name: "orders" } as const;
export const KV = { ...FIRST, kind: "cache", name: "kv" } as const;

const CACHE = { tenant_id: "t1", namespace: "ns", cache: "kv", shards: 1, incarnation: 5 };

/** The CA of all peer certificates. */
export const authority = await createCertificateAuthority("test");
/** Holds each broker's peer certificate and key, as `NODE.pem` and `NODE.key`. */
export const directory = Deno.makeTempDirSync();
Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

/**
 * A fake token is the list of its permitted actions, such as `stream.publish,cache.read`. The token
 * `late` has expired.
 */
const tokens: (node: string) => TokenVerifier = (node) => ({
  verify: (tenant, token) => {
    // Only `a`, which the client connects to, accepts the token `late`; the leader rejects it as
    // expired.
    const isRefused = token === "late" && node !== "a";
    if (isRefused) return Promise.reject(new AuthRefused("expired", "the token has expired"));
    const allows = (action: string) =>
      token === "all" || token === "late" || token.includes(action);
    return Promise.resolve({
      tenant,
      subject: "p:test",
      expiresAtSeconds: Infinity,
      // Each broker authorizes independently; `a` allows everything.
      allows: (action) => node === "a" || allows(action),
      allowsGroup: allows,
      keysOf: (action) => token !== "keys" ? [] : [action === "cache.read" ? "own:1" : "own:*"],
      subjectsOf: () => token === "keys" ? ["own.*"] : [],
      sees: () => true,
    });
  },
});

export type LinkedBroker = Awaited<ReturnType<typeof startLinked>>;

interface LinkedOptions {
  /** Runs the brokers without storage. */
  readonly memory?: boolean;
  /** Replicates both shards on every broker, with this consistency level. */
  readonly consistency?: "Leader" | "Quorum";
  readonly env?: Readonly<Record<string, string>>;
}

/** Creates a broker's peer certificate and settings. */
export async function configurePeer(node: string, env: Readonly<Record<string, string>>) {
  const { cert, key } = await issueCertificate(authority, { names: [node] });
  const files = { cert: `${directory}/${node}.pem`, key: `${directory}/${node}.key` };
  Deno.writeTextFileSync(files.cert, cert);
  Deno.writeTextFileSync(files.key, key);
  const { settings } = load({
    env: {
      FELIX_INTERNAL_BIND: "127.0.0.1:0",
      FELIX_INTERNAL_TLS_CERT: files.cert,
      FELIX_INTERNAL_TLS_KEY: files.key,
      FELIX_INTERNAL_TLS_CA: "ca.pem",
      FELIX_INTERNAL_HANDSHAKE_TIMEOUT_MS: "10000",
      ...env,
    },
  });
  return { settings, identity: { cert, key, ca: authority.cert } };
}

async function startLinked(node: string, options: LinkedOptions) {
  const { settings, identity } = await configurePeer(node, {
    FELIX_QUIC_BIND: "127.0.0.1:0",
    FELIX_INTERNAL_REQUEST_TIMEOUT_MS: "30000",
    FELIX_PUBLISH_QUORUM_TIMEOUT_MS: "20000",
    ...(options.memory ? {} : { FELIX_DURABLE_STORAGE_DIR: "/data" }),
    ...options.env,
  });
  const store = options.memory ? null : await simulatedStore();
  const map = new ClusterMap({ node_id: node, addr: `${node}:1` }, node);
  const parts = makeParts(settings, store, map, silentLog, (shard) => !!map.replicas?.has(shard));
  const link = await PeerService.open({
    settings,
    identity,
    storage: options.consistency && store ? { store, storeId: node, retention: {} } : null,
    map,
    catalog: parts.catalog,
    expiryTimeoutMs: () => 15_000,
    controlPlane: new ControlPlane({ urls: ["http://127.0.0.1"], token: () => "t", fetch }),
    log: silentLog,
  });
  const tls = await testCertificates();
  const { forwarding } = link;
  const served: ServeForward[] = [];
  const broker = await startBroker({
    settings,
    transport: nativeTransport,
    tls,
    catalog: parts.catalog,
    tokens: tokens(node),
    cluster: map,
    forwarding: {
      counters: link.counters,
      leaderOf: (shard) => forwarding.leaderOf(shard),
      mayForwardTo: (node) => forwarding.mayForwardTo(node),
      ask: (...request) => forwarding.ask(...request),
      serveWith: (serve) => {
        served.push(serve);
        forwarding.serveWith(serve);
      },
    },
    log: silentLog,
    metrics: parts.metrics,
  });
  return { node, map, store, link, broker, ca: tls.ca, catalog: parts.catalog, serve: served[0]! };
}

/** A set of brokers that know each other's addresses. */
export class LinkedBrokers implements AsyncDisposable {
  readonly #brokers: readonly LinkedBroker[];
  readonly #options: LinkedOptions;

  private constructor(brokers: readonly LinkedBroker[], options: LinkedOptions) {
    this.#options = options;
    this.#brokers = brokers;
  }

  /** Starts the brokers; each is a property of the result, named after its node. */
  static async start<Node extends string>(
    nodes: readonly Node[],
    options: LinkedOptions = {},
  ): Promise<LinkedBrokers & Record<Node, LinkedBroker>> {
    const brokers = await Promise.all(nodes.map((node) => startLinked(node, options)));
    const known = brokers.map(({ node, link: { port } }) => {
      const addr = `127.0.0.1:${port}`;
      return { node_id: node, addr, peer_addr: addr, isRoutable: true };
    });
    for (const { map } of brokers) map.setBrokers(known);
    const named = Object.fromEntries(brokers.map((broker) => [broker.node, broker]));
    return Object.assign(new LinkedBrokers(brokers, options), named as Record<Node, LinkedBroker>);
  }

  /** Tells each broker who leads both shards: `"b"` is `b` at generation 1, `"b 2"` at 2. */
  async assignLeaders(leaders: Readonly<Record<string, string>>): Promise<void> {
    const replicated = this.#options.consistency;
    const consistency = replicated ?? "Leader";
    const holders = replicated ? this.#brokers.map(({ node }) => node) : [];
    const stores = Object.fromEntries(this.#brokers.map(({ node }) => [node, node]));
    for (const { node, map, store, catalog, link } of this.#brokers) {
      const [leader, generation = "1"] = leaders[node]!.split(" ");
      const replicas = holders.filter((holder) => holder !== leader);
      const led = { leader: leader!, generation: Number(generation), replicas, stores };
      const durable = store !== null;
      map.streams.restore([{ ...QUORUM_STREAM, consistency, durable }]);
      map.caches.restore([{ ...CACHE, consistency }]);
      map.assignments.restore([
        assignmentOf("orders", led),
        assignmentOf("kv", { ...led, kind: "cache" }),
      ]);
      await catalog.apply(map.takeCatalog());
      for (const shard of [ORDERS, KV]) {
        await link.replicas?.follow(shard);
        await catalog.shards.place(shard);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { broker, link, catalog, store } of this.#brokers) {
      await broker.close();
      await link.close();
      await catalog.close();
      await store?.close();
    }
  }
}

/** Starts the brokers `a` and `b`, which both know that `b` leads. */
export async function ledByB(options: LinkedOptions = {}) {
  const all = await LinkedBrokers.start(["a", "b"], options);
  await all.assignLeaders({ a: "b", b: "b" });
  return all;
}

/** Connects to a broker as a client with this token. */
export function clientOf(
  { broker: { port }, ca }: LinkedBroker,
  token = "all",
  alpn: readonly string[] = [],
): Promise<RawConnection<RawTarget>> {
  return RawConnection.connect({ port, ca, token, tenant: "t1", namespace: "ns" }, alpn);
}
