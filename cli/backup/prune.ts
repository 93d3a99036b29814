// Deletes old backups (spec/backup.md §2). Rules: a backup stays while a command reads it, while it
// has the last good copy of a stream or cache, or one that a new cluster has not restored; data
// goes only when no manifest references it.

import type { BackupFolder } from "./folder.ts";
import { labelOf, outdatedShards, piecesIn, piecesOf, resourcesOf, shardId } from "./manifest.ts";
import type { Manifest, Piece, Resource } from "./manifest.ts";

export interface Pruned {
  /** The numbers of the deleted backups. */
  readonly deleted: readonly number[];
  readonly freedBytes: number;
  /** The backups that held back a deletion; `reason` continues the sentence "backup N …". */
  readonly retained: readonly { readonly backup: number; readonly reason: string }[];
}

/**
 * Deletes all but the newest `keep` backups of a locked folder, and the data that none needs. Quick
 * backups do not count.
 */
export async function prune(folder: BackupFolder, keep: number): Promise<Pruned> {
  const all = await folder.usable();
  const deleted = await dropReplaced(folder, all);
  const usable = all.filter(({ number }) => !deleted.includes(number));
  const oldest = usable.filter(({ quick }) => !quick).at(-keep)?.number ?? 0;
  const kept = usable.filter(({ number }) => number >= oldest);
  const retained = [] as Pruned["retained"][number][];
  const checked = new Map<string, boolean>();
  const areIntact = async (pieces: readonly Piece[]): Promise<boolean> => {
    for (const piece of pieces) {
      const key = keyOf(piece);
      if (!checked.has(key)) checked.set(key, await folder.damageOf([piece]) === null);
      if (!checked.get(key)) return false;
    }
    return true;
  };
  let knowsAllFiles = true;
  for (const backup of (await folder.numbers()).reverse()) {
    const manifest = usable.find(({ number }) => number === backup);
    let reason: string;
    if (backup >= oldest) {
      if (manifest !== undefined) continue;
      reason = "has a damaged manifest: no data is deleted until you repair or delete it";
    } else {
      const last = manifest && await lastGoodCopy(manifest, kept, areIntact);
      const left = manifest && leftBehind(manifest, kept);
      if ((last ?? left) === undefined && await folder.remove(backup)) {
        deleted.push(backup);
        continue;
      }
      reason = last
        ? `stays: it has the last good copy of ${labelOf(last)}`
        : left
        ? `stays: ${labelOf(left)} was not restored from it; restore that, or delete its manifest`
        : "stays: it is in use";
    }
    retained.unshift({ backup, reason });
    if (manifest === undefined) knowsAllFiles = false;
    else kept.unshift(manifest);
  }
  deleted.sort((one, other) => one - other);
  const freedBytes = knowsAllFiles ? await removeDataOutside(folder, kept) : 0;
  return { deleted, freedBytes, retained };
}

/**
 * Deletes the manifests of the quick backups that a later one of `manifests` (oldest first) has
 * replaced, and returns their numbers.
 */
export async function dropReplaced(
  folder: BackupFolder,
  manifests: readonly Manifest[],
): Promise<number[]> {
  const deleted: number[] = [];
  for (const [at, old] of manifests.entries()) {
    if (!old.quick) continue;
    const later = manifests.slice(at + 1);
    if (!later.some((each) => replaces(each, old)) || leftBehind(old, later)) continue;
    if ((await folder.pinned()).includes(old.number)) continue;
    if (await folder.remove(old.number)) deleted.push(old.number);
  }
  return deleted;
}

/** Deletes the data that no backup of a locked folder needs, unless a manifest is damaged. */
export async function sweep(folder: BackupFolder): Promise<void> {
  const usable = await folder.usable();
  if (usable.length === (await folder.numbers()).length) await removeDataOutside(folder, usable);
}

async function removeDataOutside(folder: BackupFolder, kept: readonly Manifest[]): Promise<number> {
  const needed = [...kept.map(({ shards }) => shards), await folder.partial()].flatMap(piecesOf);
  return await folder.removeDataExcept(needed);
}

/** Whether a later backup makes a quick one needless. */
function replaces(later: Manifest, old: Manifest): boolean {
  if (old.outdated.length > 0) return true;
  if (later.outdated.length > 0) return false;
  return later.skewed === undefined || old.skewed !== undefined || !later.quick;
}

/**
 * A stream or cache of the newest backup that is intact and current in `old`, and in none of `kept`
 * (oldest first). Usually this reads only what the backup after `old` added.
 */
async function lastGoodCopy(
  old: Manifest,
  kept: readonly Manifest[],
  areIntact: (pieces: readonly Piece[]) => Promise<boolean>,
): Promise<Resource | undefined> {
  for (const resource of resourcesOf(kept.at(-1)!.metadata)) {
    const has = (manifest: Manifest) =>
      shardId(resource, 0) in manifest.shards && outdatedShards(manifest, resource).length === 0;
    if (!has(old)) continue;
    const own = piecesIn(old, resource);
    const shared = new Set(own.map(keyOf));
    let isReplaced = false;
    for (const other of kept.filter(has)) {
      // Damage to a piece that both have makes `old` no better than `other`.
      isReplaced ||= await areIntact(
        piecesIn(other, resource).filter((p) => !shared.has(keyOf(p))),
      );
    }
    if (!isReplaced && await areIntact(own)) return resource;
  }
}

/**
 * If `old` is the last backup before the directory passed to a restored cluster: a stream or cache
 * with records that is restored in none of `kept` (oldest first).
 */
function leftBehind(old: Manifest, kept: readonly Manifest[]): Resource | undefined {
  const identityOf = (each: Resource): string => `${shardId(each, 0)} ${each.restored_from}`;
  const next = resourcesOf(kept[0]!.metadata);
  const continued = new Set(next.map(identityOf));
  const written = resourcesOf(old.metadata).filter((each) => piecesIn(old, each).length > 0);
  if (!next.some((each) => each.restored_from !== undefined)) return undefined;
  if (written.some((each) => continued.has(identityOf(each)))) return undefined;
  const restored = kept.flatMap(({ metadata }) => resourcesOf(metadata));
  const labels = new Set(restored.filter((each) => each.restored_from).map(labelOf));
  return written.find((each) => !labels.has(labelOf(each)));
}

function keyOf({ file, bytes, crc32 }: Piece): string {
  return `${file} ${bytes} ${crc32}`;
}
