// A directory that holds a series of backups (spec/backup.md §2). Rules: a manifest is written only
// after its data is fsynced; a data file is deleted only when no manifest references it.

import { join } from "node:path";
import { crc32 } from "node:zlib";
import { FelixError } from "@felix/client";
import { usageError } from "../flags.ts";
import { contentOf, damaged, PIECE_NAME, seal, unseal } from "./manifest.ts";
import type { Manifest, Piece } from "./manifest.ts";
import type { Volume } from "./volume.ts";

const MANIFEST_NAME = /^backup-(\d+)\.json$/;
const DATA = "data";
const LOCK = "lock";
/** A follower holds a shared lock on this file for as long as it runs. */
const FOLLOWER = "follower";
const PIN_NAME = /^restoring-(\d+)$/;
/** The checkpoint of an interrupted backup. */
const PARTIAL = "partial.json";
const KEEP = "keep.json";
/**
 * Bytes read from a data file at a time; small enough for the sending channel to reuse its buffer.
 */
const CHUNK_BYTES = 384 * 1024;

export class BackupFolder {
  constructor(readonly path: string, readonly volume: Volume) {}

  /** Lists the numbers of the backups in the directory, oldest first. */
  numbers(): Promise<number[]> {
    return this.#numbered(MANIFEST_NAME);
  }

  /**
   * Opens a backup, by default the newest. It is not pruned until the result is disposed.
   * @throws {FelixError} it is missing, or its manifest is damaged
   */
  async open(number?: number): Promise<{ readonly manifest: Manifest } & Disposable> {
    let vanished: number | undefined;
    for (;;) {
      const numbers = (await this.numbers()).filter((each) => each !== vanished);
      if (numbers.length === 0) usageError(`${this.path} holds no backup`);
      if (number !== undefined && !numbers.includes(number)) {
        usageError(`${this.path} has no backup ${number}, only ${numbers.join(", ")}`);
      }
      const chosen = number ?? numbers.at(-1)!;
      using held = new DisposableStack();
      // Lock before reading: a manifest that is still there then has all its data.
      const lock = held.use(await this.volume.share(this.#manifestPath(chosen)));
      const manifest = lock && await this.#manifest(chosen);
      if (manifest !== null) return Object.assign(held.move(), { manifest });
      vanished = chosen;
    }
  }

  /** The backups whose manifests are intact, oldest first. */
  usable(): Promise<Manifest[]> {
    return this.#backTo(() => false);
  }

  /** The newest backup whose manifest is intact. */
  async newest(): Promise<Manifest | undefined> {
    return (await this.#backTo(() => true))[0];
  }

  /** The newest intact backup that is not quick, and the quick ones after it. */
  recent(): Promise<Manifest[]> {
    return this.#backTo(({ quick }) => !quick);
  }

  /** Reads `pieces`, and returns the error of the first that is damaged. */
  async damageOf(
    pieces: readonly Piece[],
    onRead?: (bytes: number) => Promise<void>,
  ): Promise<FelixError | null> {
    try {
      for (const piece of pieces) {
        for await (const chunk of this.read(piece)) await onRead?.(chunk.length);
      }
      return null;
    } catch (error) {
      return asDamage(error);
    }
  }

  /** The first of `pieces` (ranges of saved records) whose data file is missing or too short. */
  async firstLacking(pieces: readonly Piece[]): Promise<Piece | undefined> {
    for (const piece of pieces) if (await this.sizeOf(piece) < piece.bytes) return piece;
  }

  pathOf({ file }: Pick<Piece, "file">): string {
    return join(this.path, DATA, file);
  }

  /** The size of a data file; -1 if it is missing. */
  sizeOf(piece: Piece): Promise<number> {
    return this.volume.size(this.pathOf(piece));
  }

  /**
   * Yields the bytes of a piece's data file in chunks, reading one ahead. A chunk is valid until
   * the next is requested.
   * @throws {FelixError} `backup_damaged`, at the latest after the last chunk
   */
  async *read(piece: Piece): AsyncGenerator<Uint8Array, void, void> {
    const path = this.pathOf(piece);
    using file = await this.volume.read(path);
    if (file === null) throw damaged(`${path} is missing`);
    const size = Math.min(CHUNK_BYTES, piece.bytes);
    const buffers = [new Uint8Array(size), new Uint8Array(size)];
    let left = piece.bytes;
    const readNext = () => file.read(buffers.reverse()[0]!.subarray(0, left));
    let reading = readNext();
    let sum = 0;
    try {
      while (left > 0) {
        const bytesRead = await reading;
        const buffer = buffers[0]!;
        if (bytesRead === null) throw damaged(`${path} is too short`);
        left -= bytesRead;
        // Avoid an unhandled rejection: a failed read is thrown when its chunk is awaited.
        if (left > 0) (reading = readNext()).catch(() => {});
        const chunk = buffer.subarray(0, bytesRead);
        sum = crc32(chunk, sum);
        yield chunk;
      }
    } catch (error) {
      throw (error as { code?: unknown }).code === "EIO" ? damaged(`${path} is unreadable`) : error;
    } finally {
      await reading.catch(() => {});
    }
    if (sum !== piece.crc32) throw damaged(`${path} fails its checksum`);
  }

  /**
   * Creates the folder if needed, and locks it against other writers until disposed. Waits for the
   * lock if a follower runs.
   */
  async lock(): Promise<Disposable> {
    await this.#prepare();
    const lock = await this.tryLock();
    if (lock !== null) return lock;
    if (await this.isFollowed()) return await this.volume.lock(join(this.path, LOCK));
    const message = `another backup is being written to ${this.path}, or it is being pruned: ` +
      "wait until that has finished";
    throw new FelixError("backup_locked", { message, operation: "backup" });
  }

  /** Locks an existing folder against other writers; `null` if it is locked already. */
  tryLock(): Promise<Disposable | null> {
    return this.volume.tryLock(join(this.path, LOCK));
  }

  /** Creates the folder if needed, and shows until disposal that a follower runs. */
  async markFollowed(): Promise<Disposable | null> {
    await this.#prepare();
    for (const name of [LOCK, FOLLOWER]) await this.#touch(name);
    return await this.volume.share(join(this.path, FOLLOWER));
  }

  /** Whether a follower runs. */
  async isFollowed(): Promise<boolean> {
    if (!await this.wasFollowed()) return false;
    using probe = await this.volume.tryLock(join(this.path, FOLLOWER));
    return probe === null;
  }

  /** Whether a follower has ever run. */
  async wasFollowed(): Promise<boolean> {
    return await this.volume.size(join(this.path, FOLLOWER)) >= 0;
  }

  /** How many backups the folder keeps. @throws {FelixError} `unsupported` */
  async storedKeep(): Promise<number | "none" | "damaged"> {
    const path = join(this.path, KEEP);
    const text = await this.volume.readText(path);
    return text === null ? "none" : contentOf<{ keep: number }>(text, path)?.keep ?? "damaged";
  }

  /** Stores how many backups a locked folder keeps. On a full disk, forgets the old number. */
  async storeKeep(keep: number): Promise<void> {
    try {
      await this.#replace(KEEP, seal({ keep }));
    } catch (error) {
      if ((error as { code?: unknown }).code !== "ENOSPC") throw error;
      await this.volume.remove(join(this.path, KEEP));
    }
  }

  /** The numbers of the backups whose restore is unfinished, oldest first. */
  pinned(): Promise<number[]> {
    return this.#numbered(PIN_NAME);
  }

  /** Keeps a follower from replacing a backup, if the folder has ever had one. */
  async pin(number: number): Promise<void> {
    if (await this.wasFollowed()) await this.#touch(`restoring-${number}`);
  }

  async unpin(number: number): Promise<void> {
    if (!(await this.pinned()).includes(number)) return;
    await this.volume.remove(join(this.path, `restoring-${number}`));
  }

  /** The logs that an interrupted backup had copied. */
  async partial(): Promise<Manifest["shards"]> {
    const path = join(this.path, PARTIAL);
    try {
      return unseal(await this.volume.readText(path) ?? "", path).shards;
    } catch (error) {
      if (error instanceof FelixError) return {};
      throw error;
    }
  }

  /** Writes a checkpoint. The caller must have fsynced the data files that it references. */
  savePartial(shards: Manifest["shards"]): Promise<void> {
    return this.#replace(PARTIAL, seal({ shards }));
  }

  /** Adds a backup's manifest. The caller must have fsynced its data files. */
  async add(manifest: Manifest): Promise<void> {
    await this.#replace(manifestName(manifest.number), seal(manifest));
    await this.volume.remove(join(this.path, PARTIAL));
  }

  /** Deletes a backup's manifest. Returns `false` if the backup is open. */
  async remove(number: number): Promise<boolean> {
    using lock = await this.volume.tryLock(this.#manifestPath(number));
    if (lock === null) return false;
    await this.unpin(number);
    await this.volume.remove(this.#manifestPath(number));
    return true;
  }

  /** Deletes all data but that of `needed`, and returns the number of bytes freed. */
  async removeDataExcept(needed: readonly Piece[]): Promise<number> {
    const lengths = new Map<string, number>();
    for (const { file, bytes } of needed) {
      lengths.set(file, Math.max(bytes, lengths.get(file) ?? 0));
    }
    // A deleted manifest must not come back after a power loss, without its data.
    await this.volume.syncDirectory(this.path);
    let freedBytes = 0;
    for (const file of await this.volume.list(join(this.path, DATA))) {
      if (!PIECE_NAME.test(file)) continue;
      const path = this.pathOf({ file });
      const bytes = lengths.get(file);
      const spareBytes = Math.max(0, await this.volume.size(path) - (bytes ?? 0));
      if (bytes === undefined) await this.volume.remove(path);
      else if (spareBytes > 0) await this.volume.truncate(path, bytes);
      freedBytes += spareBytes;
    }
    return freedBytes;
  }

  async #prepare(): Promise<void> {
    const names = await this.volume.list(this.path);
    const isOurs = names.some((name) => name === LOCK || MANIFEST_NAME.test(name));
    if (!isOurs && names.some((name) => name !== DATA && !/^(\.|lost\+found$)/.test(name))) {
      usageError(`${this.path} holds other files: give a new or empty directory`);
    }
    await this.volume.makeDirectory(join(this.path, DATA));
  }

  async #touch(name: string): Promise<void> {
    const file = await this.volume.append(join(this.path, name));
    file.close();
  }

  /** The numbers in the names that match `form`, in ascending order. */
  async #numbered(form: RegExp): Promise<number[]> {
    const names = await this.volume.list(this.path);
    return names.flatMap((name) => form.exec(name)?.[1] ?? []).map(Number)
      .sort((one, other) => one - other);
  }

  /** The intact manifests from the newest that `isFirst` accepts, or else all; oldest first. */
  async #backTo(isFirst: (manifest: Manifest) => boolean): Promise<Manifest[]> {
    const manifests: Manifest[] = [];
    for (const number of (await this.numbers()).reverse()) {
      const manifest = await this.#manifest(number).catch((error) => {
        asDamage(error);
        return null;
      });
      if (manifest === null) continue;
      manifests.unshift(manifest);
      if (isFirst(manifest)) break;
    }
    return manifests;
  }

  #manifestPath(number: number): string {
    return join(this.path, manifestName(number));
  }

  /** Reads a manifest; `null` if it has been pruned. @throws {FelixError} `backup_damaged` */
  async #manifest(number: number): Promise<Manifest | null> {
    const text = await this.volume.readText(this.#manifestPath(number));
    return text === null ? null : unseal<Manifest>(text, this.#manifestPath(number));
  }

  async #replace(name: string, text: string): Promise<void> {
    await this.volume.syncDirectory(join(this.path, DATA));
    await this.volume.replace(join(this.path, name), text);
    await this.volume.syncDirectory(this.path);
  }
}

/** Returns a `backup_damaged` error, and throws any other. */
function asDamage(error: unknown): FelixError {
  if (error instanceof FelixError && error.code === "backup_damaged") return error;
  throw error;
}

function manifestName(number: number): string {
  return `backup-${String(number).padStart(6, "0")}.json`;
}
