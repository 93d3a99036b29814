// Brokers as the control plane knows them (spec/controlplane.md §7).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** A broker's lifecycle state. */
export type Lifecycle = "live" | "draining" | "down" | "left";

/** The addresses, location and capacity that a broker registers. */
export interface NodeSpec {
  /** The address at which other brokers reach this broker. */
  readonly advertiseAddr: string;
  /** The address for clients, if it differs from `advertiseAddr`. */
  readonly clientAddr?: string;
  /** The address for Kafka clients. */
  readonly kafkaAddr?: string;
  /** The broker's region. */
  readonly region: string;
  /** The broker's zone. */
  readonly zone?: string;
  /** Operator-defined labels. */
  readonly labels: Readonly<Record<string, string>>;
  /** `weight`: the broker's relative share of shards. `maxShards`: `null` means unlimited. */
  readonly capacity: { readonly maxShards: number | null; readonly weight: number };
}

/** A broker and its status. */
export interface NodeInfo {
  /** The stored registration. */
  readonly node: {
    /** The broker's id. */
    readonly nodeId: string;
    /** The settings that the broker registered. */
    readonly spec: NodeSpec;
    /** The broker's lifecycle state and timestamps, in milliseconds since 1970. */
    readonly status: {
      readonly lifecycle: Lifecycle;
      readonly lastHeartbeatAtMillis: number;
      readonly registeredAtMillis: number;
      readonly incarnation: bigint;
      readonly features?: readonly string[];
      readonly storeId?: string;
    };
  };
  /** Whether the broker can receive new shards and forwarded requests; `reasons` says why not. */
  readonly placement: {
    readonly eligible: boolean;
    readonly routable: boolean;
    readonly reasons: readonly string[];
    readonly heartbeatAgeMs: number;
  };
  /** Health from the broker's last heartbeat; absent until the Raft leader has received one. */
  readonly health?: {
    readonly version?: string;
    /** Usage of the data directory's volume. `isLow`: the broker refuses new data. */
    readonly disk?: {
      readonly bytes: number;
      readonly freeBytes: number;
      readonly reserveBytes: number;
      readonly isLow: boolean;
    };
    /**
     * `offsetMs`: how far this broker's clock is ahead of the majority of brokers; `null` if no
     * majority agrees on the time.
     */
    readonly clock?: { readonly offsetMs: number | null; readonly isWrong: boolean };
    /** Earliest expiry time of the broker's certificates. */
    readonly certificateExpiresAtMillis?: number;
  };
}

/** Brokers. Needs `node.view` over the cluster, and `node.manage` to change them. */
export interface Nodes {
  /** Lists the brokers, sorted by id. */
  list(): AsyncIterable<NodeInfo>;
  /** Gets a broker. @throws {AdminError} `not_found` */
  get(id: string): Promise<NodeInfo>;
  /** Moves a broker's shards to other brokers. The broker serves each until it has moved. */
  drain(id: string): Promise<void>;
  /** Cancels a drain. */
  activate(id: string): Promise<void>;
  /** Takes a broker out of the cluster. */
  deregister(id: string): Promise<void>;
  /** Deletes a departed broker that has no shards. @throws {AdminError} `conflict` */
  delete(id: string): Promise<void>;
  /**
   * Reassigns the shards of broker `from` to broker `id`, which was started with its data
   * directory. Returns how many were adopted and how many remain assigned to `from`. Safe to
   * repeat.
   * @throws {AdminError} `other_store`, `source_not_gone`, `destination_not_live`, `unknown_node`
   */
  adopt(id: string, from: string): Promise<{ readonly adopted: number; readonly skipped: number }>;
}

const NODES = "/v1/nodes";

export function nodesOver(rest: Rest): Nodes {
  return {
    list: () => rest.pages(NODES),
    get: async (id) => await rest.get(pathOf(NODES, id)),
    async drain(id) {
      await rest.change("POST", pathOf(NODES, id, "drain"));
    },
    async activate(id) {
      await rest.change("PATCH", pathOf(NODES, id), { body: { lifecycle: "live" } });
    },
    async deregister(id) {
      await rest.change("POST", pathOf(NODES, id, "deregister"));
    },
    async adopt(id, from) {
      const { adopted, skipped } = await rest.change<{ adopted: number; skipped: unknown[] }>(
        "POST",
        pathOf(NODES, id, "adopt"),
        { body: { from } },
      );
      return { adopted, skipped: skipped.length };
    },
    async delete(id) {
      await rest.change("DELETE", pathOf(NODES, id));
    },
  };
}
