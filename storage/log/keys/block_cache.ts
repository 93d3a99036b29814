// The key index blocks that a store holds in memory, within a byte budget. They belong to a segment
// object, and truncation, shortening and reopening make a new one, so none is ever stale.

import type { KeyBlock } from "../../format/key_block.ts";

/** What the objects around a block's entries take. */
const OVERHEAD_BYTES = 512;

interface Entry<Block> {
  readonly block: Block;
  readonly bytes: number;
  readonly number: number;
  readonly siblings: Map<number, Entry<Block>>;
}

/** An LRU cache of blocks, by segment and block number. */
export class BlockCache<Block extends { readonly bytes: number } = KeyBlock> {
  bytes = 0;
  readonly #segments = new WeakMap<object, Map<number, Entry<Block>>>();
  /** Least recently used first. */
  readonly #entries = new Set<Entry<Block>>();

  constructor(readonly budgetBytes: number = 32 * 1024 * 1024) {}

  get(segment: object, number: number): Block | undefined {
    return this.#segments.get(segment)?.get(number)?.block;
  }

  /** Adds a block, or notes that it was used and may have grown. */
  keep(segment: object, number: number, block: Block): void {
    const siblings = this.#segments.get(segment) ?? new Map<number, Entry<Block>>();
    this.#segments.set(segment, siblings);
    const known = siblings.get(number);
    if (known !== undefined) this.#evict(known);
    const entry = { block, bytes: block.bytes + OVERHEAD_BYTES, number, siblings };
    siblings.set(number, entry);
    this.#entries.add(entry);
    this.bytes += entry.bytes;
    while (this.bytes > this.budgetBytes) this.#evict(this.#entries.values().next().value!);
  }

  #evict(entry: Entry<Block>): void {
    this.#entries.delete(entry);
    entry.siblings.delete(entry.number);
    this.bytes -= entry.bytes;
  }
}
