// Takes a backup (spec/backup.md §3). Rules: only records that the backup folder lacks are copied;
// a shard is added to the manifest only when all its logs come from the same snapshot; an
// unavailable shard does not stop the backup of the others.

import { crc32 } from "node:zlib";
import type { BackupLog } from "@felix/wire";
import { ProtocolError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import type { BackupFolder } from "./folder.ts";
import {
  holdsKafkaGroups,
  kindOf,
  labelOf,
  resourcesOf,
  shardId,
  storedShards,
} from "./manifest.ts";
import type { Manifest, Metadata, Piece, Resource, SavedLog } from "./manifest.ts";
import { PieceWriter } from "./piece_writer.ts";
import type { Progress } from "./progress.ts";
import { isTransient, shardOf, SHORT_TIMEOUT_MS } from "./site.ts";
import type { Site } from "./site.ts";
import type { TransferStream } from "./transfer_stream.ts";

/** Number of page requests that are pipelined ahead of the responses. */
const PAGES_IN_FLIGHT = 4;
/** Interval between checkpoints, from which an interrupted backup continues. */
const CHECKPOINT_MS = 10_000;

type Shards = Record<string, readonly SavedLog[]>;

/**
 * Adds a backup to a locked folder. Any `cycle` consecutive backups together recheck all the data
 * that they build on, and leave out the records that the brokers had removed before them.
 */
export async function createBackup(
  site: Site,
  folder: BackupFolder,
  progress: Progress,
  cycle: number,
): Promise<Manifest> {
  const numbers = await folder.numbers();
  const earlier = await folder.usable();
  const previous = earlier.at(-1)?.shards ?? {};
  if (earlier.at(-1)?.number !== numbers.at(-1)) {
    progress.note(`the manifest of backup ${numbers.at(-1)} is damaged: copying its records again`);
  }
  const started_at = new Date().toISOString();
  const metadata = await site.metadata();
  refuseUnfinishedRestore(metadata, earlier);
  const number = (numbers.at(-1) ?? 0) + 1;
  const isDue = (name: string) => (number + crc32(name)) % cycle === 0;
  const held = { ...previous, ...await folder.partial() };
  const copier = new Copier(site, folder, progress, held, isDue);
  // Copy Kafka groups first, so that no committed offset is past the end of its stream's backup.
  const resources = resourcesOf(metadata).filter((each) => !each.restoring)
    .sort((one, other) => Number(holdsKafkaGroups(other)) - Number(holdsKafkaGroups(one)));
  const ids = resources.flatMap((each) => storedShards(each).map((at) => shardId(each, at)));
  const isRestored = resources.some((each) => earlier.some(({ id }) => id === each.restored_from));
  const listed = new Set(ids);
  if (!isRestored) refuseOtherCluster(folder, previous, (id) => listed.has(id));
  progress.shards = ids.length;
  const shards: Shards = {};
  const outdated: string[] = [];
  const saved = new Set(resources);
  try {
    for (const resource of resources) {
      const own: Shards = {};
      for (const shard of storedShards(resource)) {
        const id = shardId(resource, shard);
        const result = await copier.copy(resource, shard, outdated.length > 0);
        if (result === "deleted") {
          saved.delete(resource);
          break;
        }
        if (result instanceof FelixError) {
          outdated.push(`${labelOf(resource)}/${shard}`);
          progress.note(`${outdated.at(-1)} cannot be read: ${result.message}`);
        }
        own[id] = result instanceof FelixError ? previous[id] ?? [] : result;
        progress.shardsDone++;
      }
      if (saved.has(resource)) Object.assign(shards, own);
    }
  } finally {
    await copier.checkpoint();
  }
  // A standalone broker that lost its disk still lists the same shards, so also check that their
  // end offsets have not gone back since the previous backup.
  const hasGrown = (id: string) => endOf(shards[id]) >= endOf(previous[id]);
  if (!isRestored) refuseOtherCluster(folder, previous, hasGrown);
  const [streams, caches] = [metadata.streams, metadata.caches].map((all) =>
    all.filter((resource) => saved.has(resource))
  );
  const manifest = {
    number,
    id: folder.volume.uniqueName(8),
    started_at,
    metadata: { ...metadata, streams: streams!, caches: caches! },
    shards,
    outdated,
  };
  await folder.add(manifest);
  return manifest;
}

function endOf(logs: readonly SavedLog[] = []): number {
  return Math.max(0, ...logs.map(({ next }) => next));
}

/**
 * Refuses to back up a cluster that a restore has yet to complete. A copy that is being restored
 * from this folder under a new name is no part of the cluster yet, and is only left out.
 */
function refuseUnfinishedRestore(metadata: Metadata, earlier: readonly Manifest[]): void {
  for (const resource of resourcesOf(metadata).filter(({ restoring }) => restoring)) {
    const label = labelOf(resource);
    const [backup, original] = resource.restored_from?.split(".") ?? [];
    // The backup that an abandoned copy came from may have been pruned since.
    const source = earlier.find(({ id }) => id === backup) ?? (original && earlier.at(-1));
    if (source && !resourcesOf(source.metadata).some((each) => labelOf(each) === label)) continue;
    const message = `no backup was taken, because the restore of ${label} is unfinished: ` +
      "wait for it, run felix backup restore again if it was interrupted, or delete that " +
      kindOf(resource);
    throw new FelixError("restore_unfinished", { message, operation: "backup" });
  }
}

/**
 * Refuses to back up an empty or different cluster into this folder, because `--keep` would then
 * prune the real backups.
 */
function refuseOtherCluster(
  { path }: BackupFolder,
  previous: Shards,
  continues: (shard: string) => boolean,
): void {
  const written = Object.keys(previous).filter((id) => endOf(previous[id]) > 0);
  if (written.length === 0 || written.some(continues)) return;
  const message = `no stream or cache continues the newest backup in ${path}, so this looks like ` +
    "another cluster or an emptied one: restore it first, or back up into a new directory";
  throw new FelixError("backup_mismatch", { message, operation: "backup" });
}

/** Copies shards into the folder. */
class Copier {
  readonly #site: Site;
  readonly #folder: BackupFolder;
  readonly #progress: Progress;
  readonly #writer: PieceWriter;
  /**
   * The logs already backed up, by shard. One shard's logs may have been copied at different times.
   */
  readonly #held: Shards;
  /** Whether it is this backup's turn for the data file or shard with this name. */
  readonly #isDue: (name: string) => boolean;
  #checkpointMs = performance.now();

  constructor(
    site: Site,
    folder: BackupFolder,
    progress: Progress,
    held: Shards,
    isDue: (name: string) => boolean,
  ) {
    this.#site = site;
    this.#folder = folder;
    this.#progress = progress;
    this.#writer = new PieceWriter(folder);
    this.#held = held;
    this.#isDue = isDue;
  }

  /**
   * Copies a shard and returns its saved logs, or the reason that the broker could not serve it.
   */
  async copy(
    resource: Resource,
    shard: number,
    isHurried: boolean,
  ): Promise<readonly SavedLog[] | "deleted" | FelixError> {
    const id = shardId(resource, shard);
    const logs: SavedLog[] = [];
    for (const log of this.#held[id] ?? []) logs.push(await this.#intactPart(id, log));
    this.#held[id] = logs;
    const heldNow = () =>
      this.#held[id]!.flatMap(({ log, pieces }) =>
        pieces.slice(-1).map(({ next, fingerprint }) => ({ log, next: BigInt(next), fingerprint }))
      );
    let isDeleted = false;
    try {
      await this.#site.transfer({
        get request() {
          return {
            type: "deno.backup_open",
            shard: shardOf(resource, shard),
            held: heldNow(),
          } as const;
        },
        opened: "deno.backup_opened",
        timeoutMs: isHurried ? SHORT_TIMEOUT_MS : undefined,
        isWorthRetrying: async ({ code }) =>
          !(isDeleted = code === "not_found" && !await this.#exists(resource)),
        run: (stream, opened, progressed) => this.#download(id, stream, opened.logs, progressed),
      });
    } catch (error) {
      if (isDeleted) return "deleted";
      if (isTransient(error) || (error instanceof FelixError && error.brokerCode === "storage")) {
        return error;
      }
      throw error;
    }
    if (this.#isDue(id)) await this.#dropRemoved(id);
    return this.#held[id]!;
  }

  /** Fsyncs the copied data and records the progress. */
  async checkpoint(): Promise<void> {
    await this.#writer.flush();
    await this.#folder.savePartial(this.#held);
    this.#checkpointMs = performance.now();
  }

  /** Returns `log` truncated before its first data file that is known or found to be damaged. */
  async #intactPart(id: string, log: SavedLog): Promise<SavedLog> {
    const pieces: Piece[] = [];
    for (const piece of log.pieces) {
      if (await this.#folder.sizeOf(piece) < piece.bytes) break;
      // `#dropRemoved` needs an intact first piece.
      const isDue = this.#isDue(piece.file) || (pieces.length === 0 && this.#isDue(id));
      const damage = isDue ? await this.#folder.damageOf([piece]) : null;
      if (damage !== null) {
        this.#progress.note(`${damage.message}: copying its records again`);
        break;
      }
      pieces.push(piece);
    }
    return { ...log, pieces };
  }

  /** Replaces each log's first piece if it has records below the base, so that they age out. */
  async #dropRemoved(id: string): Promise<void> {
    const logs: SavedLog[] = [];
    for (const log of this.#held[id]!) {
      const [first, ...rest] = log.pieces.filter(({ next }) => next > log.base);
      const head = first && log.base > 0 ? await this.#writer.from(first, log.base) : first;
      logs.push({ ...log, pieces: head ? [head, ...rest] : [] });
    }
    this.#held[id] = logs;
  }

  async #exists(resource: Resource): Promise<boolean> {
    const resources = resourcesOf(await this.#site.metadata());
    return resources.some((each) => shardId(each, 0) === shardId(resource, 0));
  }

  async #download(
    id: string,
    stream: TransferStream,
    opened: readonly BackupLog[],
    progressed: () => void,
  ): Promise<void> {
    const logs = opened.map(({ log, base, next, first, epochs }) => {
      const held = first !== undefined
        ? this.#held[id]!.find((each) => each.log === log)
        : undefined;
      return {
        log,
        // Replicas remove old records at different times, so use the higher base offset.
        base: Math.max(Number(base), held?.base ?? 0),
        next: Number(next),
        epochs: epochs.map(({ generation, start }) => {
          return { generation: Number(generation), start: Number(start) };
        }),
        pieces: held?.pieces.filter((piece) => piece.next > base) ?? [],
      };
    });
    this.#held[id] = logs;
    for (let page = 0; page < PAGES_IN_FLIGHT; page++) stream.send({ type: "deno.backup_read" });
    for (const { base, next: end, pieces } of logs) {
      for (let position = pieces.at(-1)?.next ?? base; position < end;) {
        const { records, next, fingerprint } = await stream.page();
        if (next <= position || next > end) {
          throw new ProtocolError({ message: "a page is out of sequence", operation: "backup" });
        }
        stream.send({ type: "deno.backup_read" });
        await this.#writer.append(pieces, records, next, fingerprint);
        position = next;
        progressed();
        await this.#progress.add(records.length);
        if (performance.now() - this.#checkpointMs > CHECKPOINT_MS) await this.checkpoint();
      }
    }
  }
}
