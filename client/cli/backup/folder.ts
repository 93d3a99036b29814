// A directory that holds a series of backups (spec/backup.md §2). Rules: a manifest is written only
// after its data is fsynced; a data file is deleted only when no manifest references it.

import { join } from "node:path";
import { crc32 } from "node:zlib";
import { FelixError } from "../../errors/felix_error.ts";
import { usageError } from "../flags.ts";
import { damaged, PIECE_NAME, piecesOf, seal, unseal } from "./manifest.ts";
import type { Manifest, Piece } from "./manifest.ts";
import type { Volume } from "./volume.ts";

const MANIFEST_NAME = /^backup-(\d+)\.json$/;
const DATA = "data";
const LOCK = "lock";
/** The checkpoint of an interrupted backup. */
const PARTIAL = "partial.json";
/**
 * Bytes read from a data file at a time; small enough for the sending channel to reuse its buffer.
 */
const CHUNK_BYTES = 384 * 1024;

export class BackupFolder {
  constructor(readonly path: string, readonly volume: Volume) {}

  /** Lists the numbers of the backups in the directory, oldest first. */
  async numbers(): Promise<number[]> {
    const names = await this.volume.list(this.path);
    return names.flatMap((name) => MANIFEST_NAME.exec(name)?.[1] ?? []).map(Number)
      .sort((one, other) => one - other);
  }

  /**
   * Reads a backup's manifest, by default the newest. @throws {FelixError} it is missing or damaged
   */
  async manifest(number?: number): Promise<Manifest> {
    const numbers = await this.numbers();
    if (numbers.length === 0) usageError(`${this.path} holds no backup`);
    if (number !== undefined && !numbers.includes(number)) {
      usageError(`${this.path} has no backup ${number}, only ${numbers.join(", ")}`);
    }
    const path = join(this.path, manifestName(number ?? numbers.at(-1)!));
    return unseal(await this.volume.readText(path) ?? "", path);
  }

  /** The backups whose manifests are intact, oldest first. */
  async usable(): Promise<Manifest[]> {
    const manifests: Manifest[] = [];
    for (const number of await this.numbers()) {
      try {
        manifests.push(await this.manifest(number));
      } catch (error) {
        if (!(error instanceof FelixError) || error.code !== "backup_damaged") throw error;
      }
    }
    return manifests;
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
        const [bytesRead, buffer] = [await reading, buffers[0]!];
        if (bytesRead === null) throw damaged(`${path} is too short`);
        left -= bytesRead;
        // Avoid an unhandled rejection: a failed read is thrown when its chunk is awaited.
        if (left > 0) (reading = readNext()).catch(() => {});
        const chunk = buffer.subarray(0, bytesRead);
        sum = crc32(chunk, sum);
        yield chunk;
      }
    } finally {
      await reading.catch(() => {});
    }
    if (sum !== piece.crc32) throw damaged(`${path} fails its checksum`);
  }

  /** Creates the folder if needed, and locks it against other writers until disposed. */
  async lock(): Promise<Disposable> {
    const names = await this.volume.list(this.path);
    const isOurs = names.some((name) => name === LOCK || MANIFEST_NAME.test(name));
    if (!isOurs && names.some((name) => name !== DATA && !/^(\.|lost\+found$)/.test(name))) {
      usageError(`${this.path} holds other files: give a new or empty directory`);
    }
    await this.volume.makeDirectory(join(this.path, DATA));
    const lock = await this.volume.tryLock(join(this.path, LOCK));
    if (lock !== null) return lock;
    const message = `another backup is being written to ${this.path}: wait until it has finished`;
    throw new FelixError("backup_locked", { message, operation: "backup" });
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

  /** Deletes all but the newest `keep` backups, and the data that only they needed. */
  async prune(keep: number): Promise<void> {
    const numbers = await this.numbers();
    const retained = numbers.slice(-keep);
    const usable = (await this.usable()).filter(({ number }) => retained.includes(number));
    const needed = new Set(
      usable.flatMap(({ shards }) => piecesOf(shards)).map(({ file }) => file),
    );
    for (const number of numbers.slice(0, -keep)) {
      await this.volume.remove(join(this.path, manifestName(number)));
    }
    await this.volume.syncDirectory(this.path);
    // Delete no data if a retained manifest is damaged: it may be repaired, and it is unknown which
    // files it needs.
    if (usable.length < retained.length) return;
    for (const file of await this.volume.list(join(this.path, DATA))) {
      if (PIECE_NAME.test(file) && !needed.has(file)) {
        await this.volume.remove(this.pathOf({ file }));
      }
    }
  }

  async #replace(name: string, text: string): Promise<void> {
    await this.volume.syncDirectory(join(this.path, DATA));
    await this.volume.replace(join(this.path, name), text);
    await this.volume.syncDirectory(this.path);
  }
}

function manifestName(number: number): string {
  return `backup-${String(number).padStart(6, "0")}.json`;
}
