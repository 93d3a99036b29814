// Test brokers that replicate one stream and one cache in memory. They receive metadata only when a
// test sends it.

import { silentLog } from "@felix/service";
import { LogStore, SimulatedDisk } from "@felix/storage";
import type { CatalogShard, ListedCatalog } from "../../../catalog/catalog.ts";
import { load } from "../../../config/testing/config_fixture.ts";
import { ClusterMap } from "../../../cluster/metadata/cluster_map.ts";
import type {
  ControlPlaneCache,
  ControlPlaneStream,
} from "../../../cluster/metadata/cluster_map.ts";
import { assignmentOf, QUORUM_STREAM } from "../../../cluster/testing/cluster_fixture.ts";
import { makeParts } from "../../assemble.ts";
import { startReplication } from "../start_replication.ts";
import type { Replication } from "../start_replication.ts";

export const NODES = ["a", "b", "c"];
export const SHARD = {
  kind: "stream",
  tenant: "t1",
  namespace: "ns",
  name: "orders",
  shard: 0,
} as const;
export const CACHE_SHARD = { ...SHARD, kind: "cache", name: "prices" } as const;
/** The cache, with quorum consistency. */
export const QUORUM_CACHE: ControlPlaneCache = {
  tenant_id: "t1",
  namespace: "ns",
  cache: "prices",
  shards: 1,
  incarnation: 5,
  consistency: "Quorum",
};

/** A broker's fixed clock value, in microseconds. */
export const clockOf = (node: string): number => 1 + NODES.indexOf(node);

type Assigned = Parameters<typeof assignmentOf>[1];

export interface Broker {
  readonly store: LogStore;
  readonly map: ClusterMap;
  readonly catalog: ListedCatalog;
  readonly replicas: Replication["driver"];
  readonly readings: Replication["readings"];
  readonly disk: SimulatedDisk;
  readonly keys: { readonly usedBytes: number };
}

/** Brokers that receive metadata only when the test sends it. */
export class Brokers {
  /** The caches in the catalog, besides the stream. */
  caches: readonly ControlPlaneCache[] = [];
  /** Drops all messages between brokers. */
  isSilent = false;
  /** Whether a leader's requests to `node` about `log` are dropped. */
  isLost: (node: string, log: string) => boolean = () => false;
  readonly #all = new Map<string, Broker>();

  async start(node: string): Promise<Broker> {
    const { settings } = load({ env: {} });
    const disk = new SimulatedDisk();
    const nowMicros = () => clockOf(node);
    const store = await LogStore.open({ disk, root: "/data", nowMicros, owner: null });
    const map = new ClusterMap({ node_id: node, addr: `${node}:1` }, `disk of ${node}`);
    const isReplicated = (shard: CatalogShard) => map.replicas?.has(shard) === true;
    const { catalog, keys } = makeParts(settings, store, map, silentLog, isReplicated);
    const { driver: replicas, readings } = startReplication({
      settings,
      storage: { store, storeId: `disk of ${node}`, retention: {} },
      map,
      shards: catalog.shards,
      log: silentLog,
      askAbout: (shard, leader, log) => async (other, request) => {
        await null;
        if (this.isSilent || this.isLost(other, log)) return null;
        return this.#all.get(other)?.replicas.answer(leader, shard, request, log) ?? null;
      },
      later: (delayMs, run) => {
        const timer = setTimeout(run, delayMs);
        return () => clearTimeout(timer);
      },
      onChange: () => {},
    });
    map.replicas = replicas;
    const broker = { store, map, catalog, replicas, readings, disk, keys };
    this.#all.set(node, broker);
    return broker;
  }

  /** Delivers control plane metadata to the brokers, in the same steps as production code. */
  async assignLeaders(
    assigned: Assigned,
    streams: readonly ControlPlaneStream[] = [QUORUM_STREAM],
  ): Promise<void> {
    const stores = Object.fromEntries(NODES.map((node) => [node, `disk of ${node}`]));
    for (const { map, catalog, replicas } of this.#all.values()) {
      map.setBrokers(NODES.map((id) => ({ node_id: id, addr: `${id}:1`, isRoutable: true })));
      map.streams.restore(streams);
      map.caches.restore(this.caches);
      map.assignments.restore([
        assignmentOf("orders", { stores, ...assigned }),
        assignmentOf("prices", { stores, kind: "cache", ...assigned }),
      ]);
      await replicas.dropGone();
      await catalog.apply(map.takeCatalog());
      for (const shard of [SHARD, CACHE_SHARD]) {
        await replicas.follow(shard);
        await catalog.shards.place(shard);
      }
    }
  }

  async close(): Promise<void> {
    for (const { catalog, replicas, store } of this.#all.values()) {
      replicas.stop();
      await catalog.close();
      await store.close();
    }
  }
}

/** Starts the brokers `a`, `b` and `c`, whose catalog has these caches. */
export async function threeBrokers(caches: readonly ControlPlaneCache[] = []) {
  const brokers = Object.assign(new Brokers(), { caches });
  const [a, b, c] = await Promise.all(NODES.map((node) => brokers.start(node)));
  return { brokers, a: a!, b: b!, c: c! };
}
