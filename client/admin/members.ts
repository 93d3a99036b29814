// Raft membership of the control plane, and eviction of shards from a broker that is being removed
// (spec/controlplane.md §7.7). `felix cluster remove` combines these calls.

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import type { ShardKey } from "./shards.ts";

/** The identity of the Raft group. */
export interface MemberGroup {
  /** The cluster id, which changes on recovery; `null` if the metadata is held only in memory. */
  readonly clusterId: string | null;
  /** Ids of the members that may never join again. */
  readonly removed: readonly number[];
}

/** The shards still assigned to a broker that is being evicted. */
export interface Eviction {
  /** Number of shards still assigned to the broker. */
  readonly remaining: number;
  /**
   * Up to 100 of the remaining shards, each with the reason that it has not moved. Shards with a
   * `remedy` for the operator come first.
   */
  readonly shards: readonly (ShardKey & { readonly reason: string; readonly remedy?: string })[];
}

/** Calls that remove machines from a cluster. */
export interface Members {
  /** The group's id and its removed members. Needs no permission. */
  group(): Promise<MemberGroup>;
  /** Removes a member permanently. `conflict` if the others would have no quorum. */
  remove(id: number, options?: { readonly dryRun?: boolean }): Promise<void>;
  /**
   * Removes a draining or stopped broker from every replica set that no longer needs it. Call it
   * repeatedly until no shard remains.
   */
  evict(node: string, options?: { readonly dryRun?: boolean }): Promise<Eviction>;
}

const MEMBERS = "/v1/system/members";

export function membersOver(rest: Rest): Members {
  return {
    group: () => rest.get(MEMBERS),
    async remove(id, { dryRun = false } = {}) {
      await rest.change("DELETE", pathOf(MEMBERS, `${id}`), { query: { dry_run: dryRun } });
    },
    evict: (node, { dryRun = false } = {}) =>
      rest.change("POST", pathOf("/v1/nodes", node, "evict"), { query: { dry_run: dryRun } }),
  };
}
