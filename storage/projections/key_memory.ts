// The memory budget for the keys of durable caches and counters (spec/storage.md §13.5). Every key
// in an index is charged, also above the budget. Only a leader's write of a new key is refused.

import { StorageError } from "../storage_error.ts";

/** How much of the memory that the other logs leave one log may take. */
const SHARE = 0.9;
/** What a log may take even if the others leave nothing, so that small caches keep working. */
const RESERVE = { share: 1 / 4096, minBytes: 64 * 1024 } as const;

/** The part of a refusal's message by which a forwarding broker recognizes it. */
export const KEY_MEMORY_FULL = "too many cache keys and counters";

/** The memory for keys that all cache and counter logs of a broker share. */
export interface KeyMemory {
  /** The limit, near which the largest logs refuse new keys with `StorageError` `key_memory`. */
  readonly budgetBytes: number;
  /** Bytes charged by the open logs. */
  usedBytes: number;
  /** What a refusal tells the operator to do; default: to raise `FELIX_KEY_MEMORY_BYTES`. */
  readonly advice?: string;
  /** Called before a new key is admitted or refused, so that the owner can adjust the budget. */
  readonly review?: () => void;
  /** A further budget, for the keys that are in the heap. */
  readonly heap?: KeyMemory;
}

/** One log's part of the key memory. */
export class KeyAccount {
  #memory: KeyMemory | undefined;
  readonly #heap: KeyAccount | null;
  #bytes = 0;

  /** Without `memory`, nothing is charged or refused. */
  constructor(memory: KeyMemory | undefined, isInHeap = false) {
    this.#memory = memory;
    this.#heap = isInHeap ? new KeyAccount(memory?.heap) : null;
  }

  /** Whether the log must refuse new keys. */
  get isFull(): boolean {
    if (this.#memory === undefined) return false;
    this.#memory.review?.();
    if (this.#heap?.isFull) return true;
    const { budgetBytes, usedBytes } = this.#memory;
    return this.#bytes >= SHARE * (budgetBytes - usedBytes + this.#bytes) &&
      this.#bytes >= Math.max(RESERVE.minBytes, RESERVE.share * budgetBytes);
  }

  /** Whether the budget has room for `count` temporary copies of the log's keys. */
  hasRoomForCopies(count: number): boolean {
    if (this.#memory === undefined) return true;
    return this.#memory.usedBytes + count * this.#bytes <= this.#memory.budgetBytes;
  }

  /** The error for a new key that the log named `label` refuses. */
  refusal(label: string): StorageError {
    if (this.#heap?.isFull) return this.#heap.refusal(label);
    const advice = this.#memory?.advice ?? "raise FELIX_KEY_MEMORY_BYTES";
    const message = `${label}: ${KEY_MEMORY_FULL}; delete some, or ${advice}`;
    return new StorageError("key_memory", message);
  }

  /** Replaces the log's charge. */
  set(bytes: number): void {
    if (this.#memory !== undefined) this.#memory.usedBytes += bytes - this.#bytes;
    this.#bytes = bytes;
    this.#heap?.set(bytes);
  }

  /** Returns the log's memory to the budget. A replay that is still in flight charges nothing. */
  close(): void {
    this.set(0);
    this.#heap?.close();
    this.#memory = undefined;
  }
}

const BEYOND_LATIN_1 = /[\u0100-\uffff]/;

/** The heap bytes of a text's characters. One character beyond Latin-1 doubles all of them. */
export function heapBytesOf(text: string): number {
  return BEYOND_LATIN_1.test(text) ? 2 * text.length : text.length;
}
