// Brokers as the control plane knows them (spec/controlplane.md §7).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** Where a broker is in its life. */
export type Lifecycle = "live" | "draining" | "down" | "left";

/** What a broker says of itself. */
export interface NodeSpec {
  /** Where other brokers reach it. */
  readonly advertiseAddr: string;
  /** Where clients reach it, if elsewhere. */
  readonly clientAddr?: string;
  /** Where Kafka clients reach it. */
  readonly kafkaAddr?: string;
  /** Its region. */
  readonly region: string;
  /** Its zone. */
  readonly zone?: string;
  /** Whatever its operator wrote on it. */
  readonly labels: Readonly<Record<string, string>>;
  /** `weight` is its part of the shards beside that of others; `maxShards` `null`: no bound. */
  readonly capacity: { readonly maxShards: number | null; readonly weight: number };
}

/** A broker and how it stands. */
export interface NodeInfo {
  /** What is stored of it. */
  readonly node: {
    /** Its id. */
    readonly nodeId: string;
    /** What it says of itself. */
    readonly spec: NodeSpec;
    /** Times are milliseconds since 1970. */
    readonly status: {
      readonly lifecycle: Lifecycle;
      readonly lastHeartbeatAtMillis: number;
      readonly registeredAtMillis: number;
      readonly incarnation: bigint;
      readonly features?: readonly string[];
      readonly storeId?: string;
    };
  };
  /** Whether it gets new shards, and whether others forward to it; `reasons` says why not. */
  readonly placement: {
    readonly eligible: boolean;
    readonly routable: boolean;
    readonly reasons: readonly string[];
    readonly heartbeatAgeMs: number;
  };
  /** From its last heartbeat; absent until the control plane's leader has received one. */
  readonly health?: {
    readonly version?: string;
    /** The volume of its data directory. `isLow`: it refuses new data. */
    readonly disk?: {
      readonly bytes: number;
      readonly freeBytes: number;
      readonly reserveBytes: number;
      readonly isLow: boolean;
    };
    /** `offsetMs`: how far it is ahead of the majority of brokers; `null`: no majority agrees. */
    readonly clock?: { readonly offsetMs: number | null; readonly isWrong: boolean };
    /** Of its certificate that expires first. */
    readonly certificateExpiresAtMillis?: number;
  };
}

/** Brokers. Needs `node.view` over the cluster, and `node.manage` to change them. */
export interface Nodes {
  /** All of them, by id. */
  list(): AsyncIterable<NodeInfo>;
  /** One. @throws {AdminError} `not_found` */
  get(id: string): Promise<NodeInfo>;
  /** Has its shards move to others; it serves until they have. */
  drain(id: string): Promise<void>;
  /** Has one that drains stay after all. */
  activate(id: string): Promise<void>;
  /** Takes one out of the cluster. */
  deregister(id: string): Promise<void>;
  /** Forgets one that is out and has no shards. @throws {AdminError} `conflict` */
  delete(id: string): Promise<void>;
  /**
   * Gives broker `id` the shards of broker `from`, whose data directory it was started with.
   * Answers how many they were, and how many go on naming `from`. It may be repeated.
   * @throws {AdminError} `other_store`, `source_not_gone`, `destination_not_live`, `unknown_node`
   */
  adopt(id: string, from: string): Promise<{ readonly adopted: number; readonly skipped: number }>;
}

const NODES = "/v1/nodes";

/** Brokers over `rest`. */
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
