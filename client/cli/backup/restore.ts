// Restores a backup (spec/backup.md §4). Rules: existing resources are never replaced; a stream or
// cache is served only once its replicas hold all of its data; rerunning the command resumes an
// interrupted restore; until nothing is missing, some resource is `restoring`, which stops backups.

import { FelixError } from "../../errors/felix_error.ts";
import type { BackupFolder } from "./folder.ts";
import {
  damaged,
  holdsKafkaGroups,
  kindOf,
  labelOf,
  nameOf,
  shardId,
  storedShards,
} from "./manifest.ts";
import type { Manifest, Metadata, Resource, SavedLog } from "./manifest.ts";
import type { Progress } from "./progress.ts";
import { shardOf } from "./site.ts";
import type { Site } from "./site.ts";

/** Maximum metadata entries per request; the control plane accepts bodies of up to 2 MiB. */
const ENTRIES_AT_ONCE = 200;
/** Maximum number of conflicts listed in an error message. */
const MAX_LISTED = 10;

/** A stream or cache of the backup, and the names that it is restored under. */
export interface Selected {
  readonly source: Resource;
  readonly target: Resource;
}

interface PlannedReplica {
  readonly node_id: string;
  readonly store_id: string;
  readonly addr: string;
}

/** One run of `felix backup restore`. */
export class Restore {
  readonly #site: Site;
  readonly #folder: BackupFolder;
  readonly #manifest: Manifest;
  readonly #progress: Progress;

  constructor(site: Site, folder: BackupFolder, manifest: Manifest, progress: Progress) {
    this.#site = site;
    this.#folder = folder;
    this.#manifest = manifest;
    this.#progress = progress;
  }

  /**
   * Restores the selected resources and the `entries` that the cluster lacks. `confirm` throws
   * unless the operator agrees.
   */
  async run(
    wanted: readonly Selected[],
    entries: Metadata["entries"],
    confirm: (question: string) => void,
  ): Promise<void> {
    for (const { source } of wanted) await this.#checkFiles(source);
    const { streams, caches, entries: present } = await this.#site.metadata();
    const existing = new Map([...streams, ...caches].map((each) => [labelOf(each), each]));
    const selected = withKafkaOffsets(wanted.filter(({ target }) => this.#fits(target, existing)));
    if (this.#site.controlPlane === null) return await this.#intoBroker(selected, existing);
    const isOurs = ({ restored_from }: Resource) => restored_from === this.#manifest.id;
    refuseIfAny(
      selected.flatMap(({ target }) => existing.get(labelOf(target)) ?? [])
        .filter((held) => !held.restoring && !isOurs(held) && !holdsKafkaGroups(held)).map(labelOf),
      "exists already: delete it first, or restore single ones under other names with --as",
    );
    // If this backup was restored here before, an operator probably deleted the missing resources
    // on purpose, so ask before restoring them.
    const earlier = selected.flatMap(({ target }) => existing.get(labelOf(target)) ?? [])
      .filter((held) => isOurs(held) && storedShards(held).length > 0);
    const known = new Set([...existing.keys(), ...present.map(entryLabel)]);
    const lacking = [...entries.map(entryLabel), ...selected.map(({ target }) => labelOf(target))]
      .filter((label) => !known.has(label));
    if (earlier.length > 0 && lacking.length > 0 && !earlier.some(({ restoring }) => restoring)) {
      confirm(`This backup was restored here before. Bring back ${listed(lacking)}?`);
    }
    const isScope = ({ type }: { readonly type: string }) => ["tenant", "namespace"].includes(type);
    await this.#addEntries(entries.filter((entry) => isScope(entry) || entry.type === "setting"));
    // Reserve all names first, so that no application can create an empty stream or cache under one
    // of them during the restore.
    const begun: Selected[] = [];
    const isInMemory = ({ source }: Selected) => Number(storedShards(source).length === 0);
    for (const { source, target } of selected.toSorted((a, b) => isInMemory(a) - isInMemory(b))) {
      const held = existing.get(labelOf(target));
      if (held === undefined || held.restoring || !isOurs(held)) {
        begun.push(await this.#begin(source, target));
      } else this.#progress.note(`${labelOf(target)} was restored from this backup earlier`);
    }
    this.#progress.shards = begun.flatMap(({ source }) => storedShards(source)).length;
    const stored = begun.filter((each) => !isInMemory(each));
    const addRest = () => this.#addEntries(entries.filter((entry) => !isScope(entry)));
    if (stored.length === 0) await addRest();
    for (const [done, each] of stored.entries()) {
      await this.#fill(each, each === stored.at(-1) ? addRest : null).catch(async (error) => {
        if (await this.#isReplaced(each.target)) throw replaced(each.target);
        const more = done + 1 < stored.length ? ` and ${stored.length - done - 1} more` : "";
        this.#progress.note(`not served until restored or deleted: ${labelOf(each.target)}${more}`);
        throw error;
      });
    }
    for (const each of begun) await this.#awaitServed(each);
  }

  /**
   * Whether to restore `target`. False only for a tenant's Kafka groups, if the broker has no Kafka
   * listener or they could overwrite groups that are in use.
   */
  #fits(target: Resource, existing: ReadonlyMap<string, Resource>): boolean {
    if (!holdsKafkaGroups(target)) return true;
    const { id } = this.#manifest;
    const held = existing.get(labelOf(target));
    const hasTopics = [...existing.values()].some(({ tenant_id, durable, restored_from }) =>
      tenant_id === target.tenant_id && durable === true && restored_from !== id
    );
    const isAlone = this.#site.controlPlane === null;
    const isInUse = held !== undefined && !held.restoring && held.restored_from !== id && hasTopics;
    if (isAlone ? held !== undefined : !isInUse) return true;
    const why = isAlone ? "the broker has no Kafka listener" : "the tenant has other topics";
    this.#progress.note(`the Kafka groups of ${target.tenant_id} are not restored: ${why}`);
    return false;
  }

  #logsOf(source: Resource, shard: number): readonly SavedLog[] {
    return this.#manifest.shards[shardId(source, shard)] ?? [];
  }

  async #checkFiles(source: Resource): Promise<void> {
    const logs = storedShards(source).flatMap((shard) => this.#logsOf(source, shard));
    const piece = await this.#folder.firstLacking(logs.flatMap(({ pieces }) => pieces));
    if (piece === undefined) return;
    throw damaged(`${this.#folder.pathOf(piece)} of ${labelOf(source)} is missing or too short`);
  }

  /** Restores into a standalone broker, whose catalog file must already list the resources. */
  async #intoBroker(
    selected: readonly Selected[],
    existing: ReadonlyMap<string, Resource>,
  ): Promise<void> {
    const stored = selected.filter(({ source }) => storedShards(source).length > 0);
    const shapeOf = (resource: Resource): string =>
      `${labelOf(resource)} (shards: ${resource.shards}` +
      `${resource.routing === "jump_hash" ? ", routing: jump_hash" : ""}` +
      `${resource.durable ? ", durable: true" : ""})`;
    const listed = new Set([...existing.values()].map(shapeOf));
    refuseIfAny(
      stored.map(({ target }) => shapeOf(target)).filter((shape) => !listed.has(shape)),
      "has to be in the broker's catalog first",
    );
    const shards = stored.flatMap(({ source, target }) =>
      storedShards(source).map((shard) => {
        return { source, target: existing.get(labelOf(target))!, shard };
      })
    );
    this.#progress.shards = shards.length;
    // The broker refuses a shard that is in use, so check all shards before changing any.
    for (const { target, shard } of shards) await this.#upload(target, shard, null);
    for (const { source, target, shard } of shards) {
      await this.#upload(target, shard, this.#logsOf(source, shard));
      this.#progress.shardsDone++;
    }
  }

  async #addEntries(entries: Metadata["entries"]): Promise<void> {
    for (let at = 0; at < entries.length; at += ENTRIES_AT_ONCE) {
      const body = { entries: entries.slice(at, at + ENTRIES_AT_ONCE) };
      await this.#site.ask("POST", "/v1/restore/entries", body);
    }
  }

  async #begin(source: Resource, resource: Resource): Promise<Selected> {
    const { id: backup, metadata: { features } } = this.#manifest;
    const { incarnation } = await this.#site.ask<{ incarnation: number }>(
      "POST",
      "/v1/restore/begin",
      { backup, features, resource },
    );
    return { source, target: { ...resource, incarnation } };
  }

  /** Whether `target` has been deleted, or another restore has begun under its name. */
  async #isReplaced(target: Resource): Promise<boolean> {
    const asking = this.#site.controlPlane?.get<Metadata>("/v1/backup", { isVerbatim: true });
    // If the control plane does not respond, return false, so that the caller reports its original
    // error.
    const metadata = await asking?.catch(() => undefined);
    if (metadata === undefined) return false;
    const held = [...metadata.streams, ...metadata.caches]
      .find((each) => labelOf(each) === labelOf(target));
    return held?.incarnation !== target.incarnation;
  }

  /**
   * Uploads each shard to the brokers planned as its replicas, then has the control plane assign
   * the shard to those brokers. `beforeFinish` runs in between.
   */
  async #fill(
    { source, target }: Selected,
    beforeFinish: (() => Promise<void>) | null,
  ): Promise<void> {
    const { tenant_id, namespace, incarnation } = target;
    const key = { tenant_id, namespace, stream: nameOf(target), kind: kindOf(target) };
    const { shards } = await this.#site.ask<{ shards: PlannedReplica[][] }>(
      "GET",
      `/v1/restore/plan?${new URLSearchParams(key)}`,
    );
    let generation = 0;
    for (const [shard, replicas] of shards.entries()) {
      const logs = this.#logsOf(source, shard);
      for (const { epochs } of logs) {
        generation = Math.max(generation, epochs.at(-1)?.generation ?? 0);
      }
      await Promise.all(replicas.map(({ addr }) => this.#upload(target, shard, logs, addr)));
      this.#progress.shardsDone++;
    }
    await beforeFinish?.();
    await this.#site.ask("POST", "/v1/restore/finish", { key, incarnation, generation, shards });
  }

  /** Uploads a shard's logs. If `logs` is `null`, only checks that the broker would accept them. */
  #upload(
    target: Resource,
    shard: number,
    logs: readonly SavedLog[] | null,
    address?: string,
  ): Promise<void> {
    let furthestBytes = 0;
    const pieces = (logs ?? []).flatMap(({ pieces }) => pieces);
    const bytes = BigInt(pieces.reduce((sum, piece) => sum + piece.bytes, 0));
    return this.#site.transfer({
      request: { type: "deno.restore_open", shard: shardOf(target, shard), bytes },
      opened: "ok",
      address,
      // Do not retry on a full disk: each attempt would refill it and block other streams' writes.
      isWorthRetrying: async ({ code, detail }) =>
        code === "not_found" ? !await this.#isReplaced(target) : detail?.reason !== "disk_full",
      run: async (stream, _, progressed) => {
        if (logs === null || logs.length === 0) return;
        let sentBytes = 0;
        for (const { log, base, next, epochs: saved, pieces } of logs) {
          const epochs = saved.map(({ generation, start }) => {
            return { generation: BigInt(generation), start: BigInt(start) };
          });
          const extent = { base: BigInt(base), next: BigInt(next) };
          stream.send({ type: "deno.restore_log", log: { log, ...extent, epochs } });
          for (const piece of pieces) {
            for await (const chunk of this.#folder.read(piece)) {
              await stream.sendRecords(chunk);
              sentBytes += chunk.length;
              // Only bytes that no earlier attempt reached count as progress, which restarts the
              // timeout.
              if (sentBytes > furthestBytes) progressed();
              furthestBytes = Math.max(furthestBytes, sentBytes);
              await this.#progress.add(chunk.length);
            }
          }
        }
        stream.send({ type: "deno.restore_commit" });
        await stream.message("ok");
      },
    });
  }

  /** Waits until each shard has a leader, and checks that its logs are complete. */
  async #awaitServed({ source, target }: Selected): Promise<void> {
    for (const shard of storedShards(source)) {
      const served = await this.#site.transfer({
        request: { type: "deno.backup_open", shard: shardOf(target, shard), held: [] },
        opened: "deno.backup_opened",
        run: (_, { logs }) => Promise.resolve(logs),
      });
      const isComplete = this.#logsOf(source, shard).every(({ log, next }) =>
        served.some((each) => each.log === log && each.next >= next)
      );
      if (isComplete) continue;
      const message = `${labelOf(target)}/${shard} lacks records: delete it and restore it again`;
      throw new FelixError("restore_incomplete", { message, operation: "restore" });
    }
  }
}

/**
 * Sets `original_incarnation` on each durable stream that is restored together with its tenant's
 * Kafka groups, because their committed offsets refer to that incarnation.
 */
function withKafkaOffsets(selected: readonly Selected[]): Selected[] {
  const tenants = new Set(
    selected.map(({ target }) => target).filter(holdsKafkaGroups).map((each) => each.tenant_id),
  );
  return selected.map(({ source, target: { original_incarnation: earlier, ...target } }) => {
    const isTopic = target.durable === true && tenants.has(target.tenant_id);
    const original_incarnation = earlier ?? source.incarnation ?? 0;
    return { source, target: isTopic ? { ...target, original_incarnation } : target };
  });
}

/** Names an entry of the metadata, so that it can be recognized in another cluster. */
function entryLabel({ type, tenant_id, namespace, name, ...rest }: Metadata["entries"][number]) {
  const path = [tenant_id, namespace, name].filter((part) => part !== undefined).join("/");
  const { issuer, policy, grouping } = rest as Record<string, Record<string, unknown> | undefined>;
  const rule = Object.entries(policy ?? grouping ?? {}).sort().map(([, value]) => value);
  return [type, path, ...issuer ? [issuer.issuer] : rule].join(" ");
}

function listed(labels: readonly string[]): string {
  const more = labels.length > MAX_LISTED ? ` and ${labels.length - MAX_LISTED} more` : "";
  return labels.slice(0, MAX_LISTED).join(", ") + more;
}

function replaced(target: Resource): FelixError {
  const message = `${labelOf(target)} was deleted, or another restore has taken it over`;
  return new FelixError("restore_conflict", { message, operation: "restore" });
}

function refuseIfAny(labels: readonly string[], problem: string): void {
  if (labels.length === 0) return;
  const message = `nothing was restored: ${listed(labels)} ${problem}`;
  throw new FelixError("restore_conflict", { message, operation: "restore" });
}
