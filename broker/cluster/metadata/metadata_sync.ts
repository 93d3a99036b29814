// Synchronizes a broker's cluster map and catalog with the control plane (spec/controlplane.md
// §11.2, §11.3). Rule: while the control plane is unreachable, nothing changes.

import type { Logger } from "@felix/service";
import { StorageError } from "@felix/storage";
import { isUnreadable } from "@felix/storage/internal";
import type { CatalogFile } from "../../catalog/catalog_file.ts";
import type { CatalogShard } from "../../catalog/catalog.ts";
import type { RefusedChange } from "../../catalog/list_change.ts";
import { shardText } from "./assignment.ts";
import type { ClusterMap, KnownBroker } from "./cluster_map.ts";
import type { MetadataCache } from "./metadata_cache.ts";
import type { ControlPlane } from "../control_plane/control_plane_client.ts";
import { ControlPlaneError } from "../control_plane/control_plane_client.ts";
import { followFeed } from "./follow_feed.ts";
import type { Ask, FollowedTable } from "./follow_feed.ts";

export interface MetadataSyncOptions {
  readonly map: ClusterMap;
  readonly memory: MetadataCache;
  readonly controlPlane: ControlPlane;
  /** Milliseconds between two syncs with the control plane when nothing changes. */
  readonly syncIntervalMs: number;
  /** Applies catalog changes locally; returns those that were refused. */
  readonly apply: (file: CatalogFile) => Promise<readonly RefusedChange[]>;
  /** Starts or stops serving a shard, according to the map. */
  readonly place: (shard: CatalogShard) => Promise<void>;
  readonly log: Logger;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Resolves after `ms`, or at once when `signal` is aborted. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** Minimum interval between two saves of the map. */
const SAVE_MS = 5000;
/** Pause between syncs with the control plane, so that a burst of changes is applied together. */
const PAUSE_MS = 25;
/** Request timeout, on top of the long-poll wait. */
const TIMEOUT_MS = 5000;

interface NodePage {
  readonly items: readonly {
    readonly node: {
      readonly node_id: string;
      readonly spec: {
        readonly advertise_addr: string;
        readonly client_addr?: string;
        readonly kafka_addr?: string;
        readonly region: string;
        readonly zone?: string;
      };
      readonly status?: {
        readonly store_id?: string;
        readonly kafka_id?: number;
        readonly incarnation?: number;
        readonly lifecycle?: string;
      };
    };
    readonly placement: { readonly routable: boolean };
    /** Regions that may forward requests to this broker's region. */
    readonly bridged_from?: readonly string[];
  }[];
  readonly next_cursor?: string;
}

export class MetadataSync {
  readonly #options: MetadataSyncOptions;
  #isUnsaved = false;
  #savedMs = -Infinity;
  #isUnreachable = false;
  /** The last logged count of shards unserved because their data is in another data directory. */
  #refused = 0;
  /** Keys of shards that could not be opened. */
  readonly #unopened = new Set<string>();

  constructor(options: MetadataSyncOptions) {
    this.#options = options;
  }

  /**
   * Loads the metadata from the control plane or, if that is unreachable, from the cache. Resolves
   * once it is loaded, or when `signal` is aborted.
   */
  async start(signal: AbortSignal): Promise<void> {
    const { map, memory, log, sleep, syncIntervalMs } = this.#options;
    // Restore the fleet features from the cache. Only a registration returns them, and a control
    // plane without a leader serves reads but not registrations.
    if (memory.map !== null) map.features = new Set(memory.map.features);
    map.clusterId = memory.map?.clusterId;
    map.revocations.restore(memory.map?.revocations?.map((id) => ({ id })) ?? []);
    while (!signal.aborted) {
      if (await this.#round(0, signal)) return;
      if (memory.map !== null) {
        log.warn("serving from cached control plane metadata");
        map.restore(memory.map);
        return await this.#apply();
      }
      await sleep(syncIntervalMs, signal);
    }
  }

  async run(signal: AbortSignal): Promise<void> {
    const { memory, sleep, syncIntervalMs } = this.#options;
    while (!signal.aborted) {
      const isAnswered = await this.#round(syncIntervalMs, signal);
      // A restart during the outage must find the last changes.
      if (!isAnswered && this.#isUnsaved) this.#save();
      memory.flushKeys();
      await sleep(isAnswered ? PAUSE_MS : syncIntervalMs, signal);
    }
    if (this.#isUnsaved) this.#save();
  }

  /** Synchronizes every feed once; returns whether the control plane responded. */
  async #round(waitMs: number, signal: AbortSignal): Promise<boolean> {
    const { map, controlPlane, log } = this.#options;
    const ask: Ask = (path, waiting = 0) =>
      controlPlane.ask("GET", path, { timeoutMs: waiting + TIMEOUT_MS, signal });
    const follow = async <Item, Change extends { readonly seq: number }>(
      name: string,
      table: FollowedTable<Item, Change>,
      wait = 0,
    ) => {
      const reason = await followFeed(ask, name, table, wait);
      if (reason !== null) {
        log.warn("metadata feed restarted from a snapshot", { feed: name, reason });
      }
    };
    try {
      await follow("shard-assignments", map.assignments, waitMs);
      map.setBrokers(await listBrokers(ask));
      // Read the catalog after the assignments, so that a new stream is never known without its
      // leader.
      await follow("tenants", map.tenants);
      await follow("streams", map.streams);
      await follow("caches", map.caches);
      await follow("revocations", map.revocations);
    } catch (error) {
      if (!(error instanceof ControlPlaneError)) throw error;
      if (!this.#isUnreachable && !signal.aborted) {
        log.warn("control plane unreachable", { error });
      }
      this.#isUnreachable = true;
      map.trustAll();
      return false;
    }
    if (this.#isUnreachable) log.info("control plane reachable again");
    this.#isUnreachable = false;
    await this.#apply();
    map.isStale = false;
    this.#reportRefused();
    if (this.#isUnsaved && this.#options.nowMs() - this.#savedMs >= SAVE_MS) this.#save();
    return true;
  }

  async #apply(): Promise<void> {
    const { map, apply, place, log } = this.#options;
    const { tenants, streams, caches, assignments, revocations } = map;
    revocations.takeDeleted();
    if (revocations.takeChanged().now.length > 0) {
      // Save revocations at once: after a restart without the control plane, the broker must still
      // refuse the revoked tokens.
      this.#isUnsaved = true;
      this.#savedMs = -Infinity;
    }
    if ([tenants, streams, caches].some(({ changed }) => changed)) {
      tenants.changed = streams.changed = caches.changed = false;
      this.#isUnsaved = true;
      const change = map.takeCatalog();
      map.putBack(change, await apply(change));
    }
    for (const [key, assignment] of assignments.changed) {
      const { kind, tenant_id: tenant, namespace, stream: name, shard } = assignment;
      this.#isUnsaved = true;
      try {
        await place({ kind, tenant, namespace, name, shard });
        // Clear the change only if no newer one has arrived; that one is applied in the next round.
        if (assignments.changed.get(key) === assignment) assignments.changed.delete(key);
        if (this.#unopened.delete(key)) {
          log.info("shard opened after an earlier failure", { shard: key });
        }
      } catch (error) {
        if (!(error instanceof StorageError)) throw error;
        // Do not retry opening an unreadable shard, which cannot heal by itself. Other errors
        // are retried in every sync.
        if (isUnreadable(error)) assignments.changed.delete(key);
        if (this.#unopened.has(key)) continue;
        this.#unopened.add(key);
        log.error("a shard cannot be opened", { shard: key, code: error.code, error });
      }
    }
  }

  /** Logs when shards are refused because another data directory holds them, and when that ends. */
  #reportRefused(): void {
    const refused = this.#options.map.refused();
    if (refused.length === this.#refused) return;
    this.#refused = refused.length;
    const { log } = this.#options;
    if (refused.length === 0) return log.info("all shards are in this data directory again");
    log.error("shards are refused: their records are in another data directory", {
      code: "wrong_data_directory",
      shards: refused.slice(0, 10).map(shardText).join(", "),
      count: refused.length,
      hint: "start with that directory; `felix shard abandon` resets a shard",
    });
  }

  #save(): void {
    const { map, memory, nowMs } = this.#options;
    memory.saveMap(map.save());
    this.#isUnsaved = false;
    this.#savedMs = nowMs();
  }
}

async function listBrokers(ask: Ask): Promise<KnownBroker[]> {
  const brokers: KnownBroker[] = [];
  for (let cursor = "";;) {
    const page: NodePage = await ask(`/v1/nodes?limit=1000${cursor}`);
    for (const { node: { node_id, spec, status }, placement, bridged_from } of page.items) {
      const peer_addr = spec.advertise_addr;
      const addr = spec.client_addr ?? peer_addr;
      const store = status?.store_id === undefined ? {} : { store_id: status.store_id };
      const left = status?.lifecycle === "left" && { hasLeft: true } as const;
      const regions = bridged_from && { region: spec.region, bridged_from };
      const isRoutable = placement.routable;
      const kafka = spec.kafka_addr === undefined || status?.kafka_id === undefined
        ? {}
        : { kafka: { id: status.kafka_id, addr: spec.kafka_addr, zone: spec.zone ?? null } };
      brokers.push({
        node_id,
        addr,
        peer_addr,
        isRoutable,
        ...status?.incarnation !== undefined && { incarnation: status.incarnation },
        ...left,
        ...store,
        ...regions,
        ...kafka,
      });
    }
    if (page.next_cursor === undefined) return brokers;
    cursor = `&cursor=${encodeURIComponent(page.next_cursor)}`;
  }
}
