// Shares one worker's memory among its budgets (spec/operations.md §3.15). Jobs and keys cannot be
// evicted, so each may take what the other leaves, and caches shrink to make room for both.
// Beyond the pool, they may take memory that the process really leaves unused.
// What waits to be sent borrows the memory that all entries leave.
// A budget that the operator has set never changes, but what it holds counts against the others.

/** Resident bytes for each byte of jobs, which leave much garbage between collections. */
const JOB_WEIGHT = 1.5;
/** The part of its default that a cache keeps when jobs and keys have taken everything else. */
const CACHE_FLOOR = 1 / 4;
/** The part of the pool, or of the heap, that one kind keeps however much the others hold. */
const FLOOR = 1 / 16;
/** Resident bytes for each byte that waits to be sent, with garbage and the transport's copy. */
const SEND_WEIGHT = 8;
const MORE_MEMORY = "give the broker more memory (FELIX_MEMORY_BYTES)";
const MORE_HEAP = "raise the heap limit (DENO_V8_FLAGS=--max-old-space-size=MIB)";

/** A budget whose owner refuses new entries near its limit. */
export interface Budget {
  budgetBytes: number;
  readonly usedBytes: number;
  /** What a refusal tells the operator to do. */
  advice?: string;
  /** Set by the pool, for the owner to call before it refuses an entry. */
  review?: () => void;
}

/** A budget whose owner evicts entries at its limit. */
export interface Evictable {
  readonly budgetBytes: number;
  /** Bytes in use. */
  readonly bytes: number;
  /** Sets `budgetBytes`, and evicts what no longer fits. */
  resize(budgetBytes: number): void;
}

/** A budget in the pool. Only that of the keys can grow beyond its size at the start. */
export interface Member<Kind> {
  readonly budget: Kind;
  /** Whether the operator has set its size. */
  readonly isFixed: boolean;
}

export interface PoolOptions {
  /** What all entries may take together. */
  readonly poolBytes: number;
  /** Measures how much the entries may still grow, even beyond `poolBytes`. */
  readonly spareBytes: () => number;
  /** Whether more memory would not raise the heap limit. */
  readonly isHeapCapped: boolean;
  readonly jobs: Member<Budget>;
  /** The keys of durable caches, and counters. */
  readonly keys: Member<Budget>;
  /** The part of `keys` that is in the heap. Its size at the start is the heap limit. */
  readonly counters: Budget;
  readonly caches: readonly Member<Evictable>[];
  /** Answers, replays and the queues of subscribers. */
  readonly sending: { budgetBytes: number };
}

export class MemoryPool {
  readonly #options: PoolOptions;
  readonly #maxJobBytes: number;
  readonly #heapBytes: number;
  readonly #fixedCaches: readonly Evictable[];
  readonly #shrinkingCaches: readonly { readonly cache: Evictable; readonly maxBytes: number }[];
  readonly #maxCacheBytes: number;
  #balancedKeyBytes = 0;

  constructor(options: PoolOptions) {
    const { jobs, keys, counters, caches } = options;
    this.#options = options;
    this.#maxJobBytes = jobs.budget.budgetBytes;
    this.#heapBytes = counters.budgetBytes;
    this.#fixedCaches = caches.filter(({ isFixed }) => isFixed).map(({ budget }) => budget);
    this.#shrinkingCaches = caches.filter(({ isFixed }) => !isFixed)
      .map(({ budget }) => ({ cache: budget, maxBytes: budget.budgetBytes }));
    this.#maxCacheBytes = this.#shrinkingCaches.reduce((sum, { maxBytes }) => sum + maxBytes, 0);
    this.balance();
    // A shard that has just loaded its keys must not wait for the next regular balance.
    keys.budget.review = () => {
      if (keys.budget.usedBytes > this.#balancedKeyBytes + FLOOR * options.poolBytes) {
        this.balance();
      }
    };
  }

  /** Sets each budget to what the others leave now. */
  balance(): void {
    const { poolBytes, isHeapCapped, jobs, keys, counters, sending } = this.#options;
    const heapAdvice = isHeapCapped ? MORE_HEAP : MORE_MEMORY;
    const sharedBytes = this.#fixedCaches.reduce((left, { bytes }) => left - bytes, poolBytes);
    const plannedBytes = sharedBytes - CACHE_FLOOR * this.#maxCacheBytes;
    const jobBytes = JOB_WEIGHT * jobs.budget.usedBytes;
    const keyBytes = keys.budget.usedBytes;
    const isFilling = jobBytes + keyBytes > plannedBytes / 2;
    const measuredBytes = isFilling ? jobBytes + keyBytes + this.#options.spareBytes() : -Infinity;
    const roomBytes = Math.max(plannedBytes, measuredBytes);
    this.#balancedKeyBytes = keyBytes;

    if (!jobs.isFixed) {
      const inPool = leftOf(poolBytes, (roomBytes - keyBytes) / JOB_WEIGHT);
      const inHeap = leftOf(this.#heapBytes, this.#heapBytes - counters.usedBytes);
      jobs.budget.budgetBytes = Math.min(inPool, inHeap, this.#maxJobBytes);
      jobs.budget.advice = jobs.budget.budgetBytes === inPool ? MORE_MEMORY : heapAdvice;
    }
    if (!keys.isFixed) {
      keys.budget.budgetBytes = leftOf(poolBytes, roomBytes - jobBytes);
      keys.budget.advice = MORE_MEMORY;
    }
    counters.budgetBytes = leftOf(this.#heapBytes, this.#heapBytes - jobs.budget.usedBytes);
    counters.advice = heapAdvice;

    const share = Math.max(CACHE_FLOOR, (sharedBytes - jobBytes - keyBytes) / this.#maxCacheBytes);
    let unusedBytes = sharedBytes - jobBytes - keyBytes;
    for (const { cache, maxBytes } of this.#shrinkingCaches) {
      cache.resize(Math.min(maxBytes, Math.floor(share * maxBytes)));
      unusedBytes -= cache.bytes;
    }
    sending.budgetBytes = leftOf(poolBytes, unusedBytes / SEND_WEIGHT);
  }
}

/** `leftBytes` in whole bytes, but at least the floor of `totalBytes`. */
function leftOf(totalBytes: number, leftBytes: number): number {
  return Math.floor(Math.max(leftBytes, FLOOR * totalBytes));
}
