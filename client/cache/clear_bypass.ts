// Lets a client's calls go on during its own long `clear` (spec/client.md §9). Rule: a call passes
// only once the clear has deleted its key, and a write only if later slices will leave that key
// alone. Pure.

import { shardForKey } from "@felix/wire";
import type { Barrier, KeyTurns, Turn } from "./key_turns.ts";

/** Limits each of a slice's two lists. Further calls wait for a later slice, or for the last. */
const LIST_BYTES = 256 * 1024;
/** A key counts as this much more than its bytes, so that no list has over 2,000 keys. */
const KEY_BYTES = 132;

const encoder = new TextEncoder();

class KeyList {
  readonly keys = new Set<string>();
  #bytes = 0;

  /** Returns whether the list now has the key. */
  add(key: string): boolean {
    if (this.keys.has(key)) return true;
    const bytes = this.#bytes + KEY_BYTES + encoder.encode(key).length;
    if (bytes > LIST_BYTES) return false;
    this.#bytes = bytes;
    this.keys.add(key);
    return true;
  }
}

/** The calls that wait behind one running `clear`. */
export class ClearBypass<Call> {
  readonly #turns: KeyTurns<Call>;
  readonly #barrier: Barrier<Call>;
  /** For each shard, the keys that were written behind the clear; `null` once it is cleared. */
  readonly #kept: (KeyList | null)[];

  constructor(turns: KeyTurns<Call>, barrier: Barrier<Call>, shards: number) {
    this.#turns = turns;
    this.#barrier = barrier;
    this.#kept = Array.from({ length: shards }, () => new KeyList());
  }

  /** The keys that a shard's next slice must delete out of order, and those that it must keep. */
  nextSlice(shard: number): { first: string[]; keep: string[] } {
    const first = new KeyList();
    for (const { queue: { key } } of this.#blocking()) {
      if (this.#shardOf(key) === shard) first.add(key);
    }
    return { first: [...first.keys], keep: [...this.#kept[shard]!.keys] };
  }

  /** Lets calls pass after a slice that has deleted `first`, and before the shard's next slice. */
  cleared(shard: number, isLast: boolean, first: readonly string[] = []): void {
    if (isLast) this.#kept[shard] = null;
    const deleted = new Set(first);
    for (const turn of this.#blocking()) {
      if (this.#mayPass(turn, deleted)) this.#turns.letPass(turn);
    }
  }

  #mayPass({ queue: { key, waiting } }: Turn<Call>, deleted: ReadonlySet<string>): boolean {
    const kept = this.#kept[this.#shardOf(key)];
    if (!kept || kept.keys.has(key)) return true;
    if (!deleted.has(key)) return false;
    return [...waiting!].every(({ kind }) => kind === "read") || kept.add(key);
  }

  /** The barrier's turns that hold up a call, newest first: the oldest may be unable to pass. */
  #blocking(): Turn<Call>[] {
    const turns = [...this.#barrier.turns].reverse();
    return turns.filter(({ state, queue }) => state === "running" && queue.waiting?.size);
  }

  #shardOf(key: string): number {
    return shardForKey(encoder.encode(key), this.#kept.length);
  }
}
