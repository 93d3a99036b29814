// Archives released job ids, so that finished jobs can still be found by id (spec/jobs.md §3). The
// ids are stored on disk in blocks. Memory holds only each block's Bloom filter, which costs two
// bytes per id.

import type { GroupJournal } from "../journal/group_journal.ts";
import {
  type ArchivedId,
  decodeBlock,
  encodeBlock,
  type IdBlock,
  idHash,
  mayHold,
} from "../journal/id_block.ts";
import { PREFIX } from "../journal/job_format.ts";

const BLOCK_IDS = 1024;
/** A last block with fewer ids than this absorbs new ones, to avoid many tiny blocks. */
const SMALL_BLOCK_IDS = 64;
/**
 * Maximum ids waiting to be written. Further ids are dropped, for example while writes are failing.
 */
const MAX_PENDING = 64 * BLOCK_IDS;

export class IdArchive {
  readonly #journal: GroupJournal;
  /** Ids that are not committed yet, oldest first. */
  readonly #pending: ArchivedId[] = [];
  /** The ids in the last written block, if it is small enough for new ids to be merged into it. */
  #small: readonly ArchivedId[] = [];
  #flushing: Promise<void> = Promise.resolve();
  /** The block that was read last. */
  #cached: { readonly block: IdBlock; readonly ids: readonly ArchivedId[] } | null = null;

  constructor(journal: GroupJournal) {
    this.#journal = journal;
  }

  /** Queues an id for the next `flush`, if the journal's version supports the archive. */
  add(id: ArchivedId): void {
    if (this.#journal.stores("archived_ids") && this.#pending.length < MAX_PENDING) {
      this.#pending.push(id);
    }
  }

  get hasPending(): boolean {
    return this.#pending.length > 0;
  }

  /** Resolves when the ids added so far are committed. @throws {StorageError} */
  flush(wallMs: number): Promise<void> {
    const write = () => this.#writePending(wallMs);
    this.#flushing = this.#flushing.then(write, write);
    return this.#flushing;
  }

  /** Deletes the blocks for which `isDoomed` holds. @throws {StorageError} */
  async remove(isDoomed: (block: IdBlock) => boolean): Promise<void> {
    const writes: Promise<unknown>[] = [];
    for (const [number, block] of this.#journal.jobs.idBlocks) {
      if (isDoomed(block)) writes.push(this.#journal.write(PREFIX.ids + number, null));
    }
    await Promise.all(writes);
    if (this.#journal.jobs.idBlocks.size === 0) this.#small = [];
  }

  /**
   * Finds the newest archived job with this id. If `request` is given, finds the job that the
   * request with this hash added. Ids archived before the Unix time `sinceMs` are ignored.
   * @throws {StorageError}
   */
  async find(id: string, request?: number, sinceMs = 0): Promise<ArchivedId | undefined> {
    const matches = (each: ArchivedId): boolean =>
      each.id === id && (request ?? each.request) === each.request;
    const pending = this.#pending.findLast(matches);
    if (pending !== undefined) return pending;
    const hash = idHash(id);
    const likely: [number, IdBlock][] = [];
    for (const entry of this.#journal.jobs.idBlocks) {
      if (entry[1].writtenMs >= sinceMs && mayHold(entry[1].filter, hash)) likely.push(entry);
    }
    for (const [number, block] of likely.sort(([one], [other]) => other - one)) {
      const found = (await this.#read(PREFIX.ids + number, block)).findLast(matches);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  dropCache(): void {
    this.#cached = null;
  }

  async #writePending(wallMs: number): Promise<void> {
    const { jobs } = this.#journal;
    for (let left = this.#pending.length; left > 0;) {
      const before = jobs.idBlocks.has(jobs.lastIdBlock) ? this.#small : [];
      const added = this.#pending.slice(0, BLOCK_IDS - before.length);
      const ids = [...before, ...added];
      if (before.length === 0) jobs.lastIdBlock++;
      this.#small = [];
      await this.#journal.write(PREFIX.ids + jobs.lastIdBlock, encodeBlock(ids, wallMs));
      if (ids.length < SMALL_BLOCK_IDS) this.#small = ids;
      left -= this.#pending.splice(0, added.length).length;
    }
  }

  async #read(key: string, block: IdBlock): Promise<readonly ArchivedId[]> {
    if (this.#cached?.block === block) return this.#cached.ids;
    const value = (await this.#journal.cache.valuesOf([key])).get(key);
    // A missing value means that the block expired while another block was being read.
    const ids = value === undefined ? [] : decodeBlock(value);
    this.#cached = { block, ids };
    return ids;
  }
}
