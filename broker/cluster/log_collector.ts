// Deletes logs that this broker no longer needs (spec/replication.md §13.1). Rule: a log is deleted
// only on positive evidence: the control plane's feed records its deletion, or other brokers hold
// its records. A log that is merely unknown to the control plane is reported and left alone.

import type { Logger } from "@felix/service";
import { StorageError } from "@felix/storage";
import type { LogStore } from "@felix/storage";
import { isUnreadable } from "@felix/storage/internal";
import type { CatalogShard } from "../catalog/catalog.ts";
import { LOGS_ON_DISK as KINDS } from "../catalog/shard_keys.ts";
import { labelOf } from "../replication/mod.ts";
import type { AssignedShard, ShardAssignment } from "../replication/mod.ts";
import type { Assignment } from "./metadata/assignment.ts";
import type { ClusterMap } from "./metadata/cluster_map.ts";
import { ControlPlaneError } from "./control_plane/control_plane_client.ts";
import type { FeedChanges, FeedSnapshot } from "./metadata/feed_page.ts";
import type { Ask } from "./metadata/follow_feed.ts";

/** Time between two scans of the data directory. */
const SCAN_MS = 600_000;
/** Time until a second scan confirms that a log is unknown. */
const CONFIRM_MS = 30_000;
/** Initial backoff between checks that a shard's new replicas hold all its records. */
const CHECK_MS = 2000;
const MAX_CHECK_MS = 300_000;

export interface LogCollectorOptions {
  readonly store: LogStore;
  readonly storeId: string;
  readonly map: ClusterMap;
  readonly ask: Ask;
  readonly log: Logger;
}

/** The name, shard count and incarnation of an existing or deleted stream or cache. */
interface Resource {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream?: string;
  readonly cache?: string;
  readonly shards: number;
  readonly incarnation?: number;
}

interface Deletion {
  readonly seq: number;
  readonly key: Omit<Resource, "shards">;
  readonly deleted?: Pick<Resource, "shards" | "incarnation">;
}

export class LogCollector {
  readonly #options: LogCollectorOptions;
  /** Labels of the shards whose replica set includes this broker. */
  readonly #held = new Set<string>();
  /** Shards that are no longer assigned to this broker, but whose logs may still be on disk. */
  readonly #left = new Map<string, CatalogShard>();
  #removing: { readonly label: string; readonly done: Promise<unknown> } | null = null;
  #nextScanMs = 0;
  #check = { atMs: 0, delayMs: CHECK_MS };
  /** The directories that the last scan found unknown, and how many of them were reported. */
  #unknown = { paths: new Set<string>(), reported: 0 };

  constructor(options: LogCollectorOptions) {
    this.#options = options;
  }

  /** Notes whether the shard is still assigned to this broker; resolves once its logs may open. */
  async observe(shard: CatalogShard): Promise<void> {
    const { map } = this.#options;
    const label = labelOf(shard);
    const now = map.replicasOf(shard);
    if (now !== null && this.#isMember(now)) {
      this.#held.add(label);
      this.#left.delete(label);
    } else if (this.#held.delete(label) && now !== null) {
      this.#left.set(label, { ...now.shard, kind: shard.kind });
      this.#check = { atMs: 0, delayMs: CHECK_MS };
    }
    if (this.#removing?.label === label) await this.#removing.done;
  }

  /** Does the work that is due at the monotonic time `nowMs`. A later call retries failures. */
  async collect(nowMs: number): Promise<void> {
    // Cached metadata may be outdated, so nothing is deleted before the first sync.
    if (this.#options.map.caches.next === null) return;
    try {
      if (nowMs >= this.#nextScanMs) {
        const isConfirmed = this.#report(await this.#scan());
        this.#nextScanMs = nowMs + (isConfirmed ? SCAN_MS : CONFIRM_MS);
      }
      const { atMs, delayMs } = this.#check;
      if (this.#left.size === 0 || nowMs < atMs) return;
      this.#check = { atMs: nowMs + delayMs, delayMs: Math.min(MAX_CHECK_MS, 2 * delayMs) };
      await this.#collectLeft();
    } catch (error) {
      if (!(error instanceof ControlPlaneError || error instanceof StorageError)) throw error;
      this.#options.log.debug("unused logs could not be removed yet", { error });
    }
  }

  /** Makes the next `collect` scan the data directory. */
  rescan(): void {
    this.#nextScanMs = 0;
  }

  /** Returns the directories that belong to no stream or cache, existing or deleted. */
  async #scan(): Promise<Set<string>> {
    const { store, map, ask } = this.#options;
    const unknown = new Set(store.directories(true));
    const lives = new Set([...unknown].map((path) => Number(/\.(\d+)$/.exec(path)?.[1] ?? 0)));
    /** Returns the stream's or cache's shards on disk, and marks their directories as known. */
    const claim = (resource: Resource): CatalogShard[] =>
      (lives.has(resource.incarnation ?? 0) ? shardsOf(resource) : []).filter((shard) =>
        KINDS[shard.kind].filter((kind) => unknown.delete(store.directoryOf(kind, shard))).length >
          0
      );
    for (const shard of [...map.streams.values(), ...map.caches.values()].flatMap(claim)) {
      const label = labelOf(shard);
      if (!this.#held.has(label)) this.#left.set(label, shard);
    }
    for (const feed of ["streams", "caches"]) {
      for (let since = 0; unknown.size > 0;) {
        const page: FeedChanges<Deletion> = await ask(`/v1/${feed}/changes?since=${since}`);
        if (page.items.length === 0) break;
        since = page.next_seq;
        const deleted = page.items.flatMap(({ key, deleted }) =>
          deleted === undefined ? [] : claim({ ...key, ...deleted })
        );
        for (const shard of deleted) await this.#remove(shard, true);
      }
    }
    return unknown;
  }

  /**
   * Warns about the directories that two scans in a row have found unknown, and returns whether
   * that is all of `paths`. A control plane that has just started may lack its newest streams.
   */
  #report(paths: Set<string>): boolean {
    const unknown = paths.intersection(this.#unknown.paths);
    if (unknown.size > this.#unknown.reported) {
      this.#options.log.warn(
        "the data directory holds logs that this control plane does not know",
        {
          code: "unknown_logs",
          count: unknown.size,
          directories: [...unknown].slice(0, 5).join(", "),
          hint: "is FELIX_CONTROLPLANE_URL another cluster's, or was its metadata restored? " +
            "They are not served; delete them if they are no longer needed",
        },
      );
    }
    this.#unknown = { paths, reported: unknown.size };
    return unknown.size === paths.size;
  }

  async #collectLeft(): Promise<void> {
    const { map, ask } = this.#options;
    const snapshot: FeedSnapshot<Assignment & ShardAssignment> = await ask(
      "/v1/shard-assignments/snapshot",
    );
    const assignments = new Map(snapshot.items.map((item) => [
      labelOf({ ...item, tenant: item.tenant_id, name: item.stream }),
      item,
    ]));
    for (const [label, shard] of this.#left) {
      const now = map.replicasOf(shard);
      const listed = assignments.get(label);
      if (now !== null && now.shard.incarnation === shard.incarnation && !this.#isMember(now)) {
        const isComplete = listed?.generation === now.set.generation &&
          listed.copies?.every(({ durable_offset }) => durable_offset !== undefined);
        if (!isComplete) continue;
        const removal = this.#isContinued(shard, listed).then((is) => this.#remove(shard, is));
        this.#removing = { label, done: removal.catch(() => {}) };
        await removal;
      }
      this.#left.delete(label);
    }
  }

  /**
   * Whether this broker's log of the shard may be deleted, because the replicas now assigned
   * (`listed`) hold all its committed records.
   */
  async #isContinued(shard: CatalogShard, listed: Assignment & ShardAssignment): Promise<boolean> {
    const { store, map } = this.#options;
    const kind = `${shard.kind}s` as const;
    // Never delete a log written by an earlier release; such a log is missing from
    // `store.replicas`. Those releases did not record when an operator abandoned a shard's records,
    // so the new replicas may lack them.
    if (!store.replicas.has(store.directoryOf(kind, shard))) return false;
    if (map.replicas?.inspect(shard)?.failure) return false;
    try {
      const { history, accepted, commit } = (await store.openLog(kind, shard)).generations;
      const written = history.at(-1)?.generation ?? 0;
      // Delete the log only if an operator has not abandoned its records, the assignment is newer
      // than any this log has seen, and a new replica has reached this log's commit offset. The
      // last two can fail if the control plane was restored from an older backup.
      return written > (listed.abandoned_generation ?? -1) && accepted < listed.generation &&
        listed.copies!.some(({ durable_offset = 0 }) => durable_offset >= commit);
    } catch (error) {
      if (isUnreadable(error)) return false;
      throw error;
    }
  }

  async #remove(shard: CatalogShard, isObsolete: boolean): Promise<void> {
    const { store, log } = this.#options;
    for (const kind of KINDS[shard.kind]) {
      if (!isObsolete && store.has(kind, shard)) {
        log.warn("log of a reassigned shard was set aside", {
          code: "log_set_aside",
          shard: labelOf(shard),
          directory: await store.setAside(kind, shard),
          hint: "delete the directory unless the shard was abandoned and its records are needed",
        });
      }
      await store.removeLog(kind, shard);
    }
  }

  /**
   * Whether the shard's replica set includes this broker's node id or the id of its data directory.
   * The directory counts even if it is listed under another node id, because an operator could
   * restart this broker with that id.
   */
  #isMember({ set, stores }: AssignedShard): boolean {
    const { map, storeId } = this.#options;
    return [set.leader, ...set.followers].includes(map.nodeId) ||
      Object.values(stores).includes(storeId);
  }
}

function shardsOf(resource: Resource): CatalogShard[] {
  const { tenant_id: tenant, namespace, stream, cache, shards, incarnation } = resource;
  return Array.from({ length: shards }, (_, shard) => ({
    kind: stream === undefined ? "cache" : "stream",
    tenant,
    namespace,
    name: stream ?? cache!,
    shard,
    ...(incarnation === undefined ? {} : { incarnation }),
  }));
}
