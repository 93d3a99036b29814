// Collects the data from which the leader derives cluster findings (spec/controlplane.md §7.9).
// Rule: the leader responds only after confirming its leadership with a majority, so a deposed
// leader never reports a healthy cluster.

import type { LeaderRequests } from "../leader/leader_requests.ts";
import type { Heartbeats } from "../leader/heartbeats.ts";
import type { ShardPlacement } from "../leader/shard_placement.ts";
import { countLacking, listReplication, type ShardsLacking } from "../placement/listings.ts";
import { backupAgeMs } from "../state/last_backup.ts";
import { type MetadataStore, StoreUnavailable } from "../store/metadata_store.ts";
import type { Finding } from "./finding.ts";
import { type Evidence, findingsOf } from "./findings.ts";

/** Cluster-wide figures for the metrics. */
export interface ClusterFigures extends ShardsLacking {
  readonly findings: readonly Finding[];
  readonly backupAgeMs?: number | undefined;
}

/** Reports a cluster's findings: the problems that `felix cluster status` shows. */
export class ClusterStatus {
  /** Fetches the findings from the leader. @throws {StoreUnavailable} */
  readonly findings: (nothing: null) => Promise<readonly Finding[]>;
  readonly #store: MetadataStore;
  readonly #heartbeats: Heartbeats;
  readonly #placement: ShardPlacement;

  constructor(
    store: MetadataStore,
    desk: LeaderRequests,
    heartbeats: Heartbeats,
    placement: ShardPlacement,
  ) {
    this.#store = store;
    this.#heartbeats = heartbeats;
    this.#placement = placement;
    this.findings = desk.add("findings", async () => {
      await store.barrier();
      if (!store.leads) throw new StoreUnavailable("the leader has changed");
      return findingsOf(this.#evidence());
    });
  }

  /** The figures for one scrape; all zero on an instance that does not lead. */
  figures(): ClusterFigures {
    if (!this.#store.leads) return { underReplicated: 0, missing: 0, halted: 0, findings: [] };
    const evidence = this.#evidence();
    const { items } = listReplication(evidence.input);
    const findings = findingsOf(evidence, items);
    return { ...countLacking(items), findings, backupAgeMs: evidence.backupAgeMs };
  }

  #evidence(): Evidence {
    const input = this.#placement.input();
    const heardOf = this.#heartbeats.fleet.reader();
    return {
      input,
      health: new Map(input.nodes.map((node) => [node.node_id, heardOf(node)?.health])),
      group: this.#store.consensus,
      droppedMoves: this.#placement.droppedMoves,
      pendingFeatures: this.#placement.pendingFeatures(),
      backupAgeMs: backupAgeMs(this.#store.state, input.nowMillis),
    };
  }
}
