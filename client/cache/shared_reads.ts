// The reads with which `getOrSet` begins (spec/client.md §9). Rule: a caller shares only a read
// that is sent after its call. The reads of a key are spread over a round trip, so a late caller
// waits for a small part of one.

import { microtask } from "../internal/microtask.ts";
import { startTimeout } from "../internal/timeout.ts";
import { monotonicMs } from "../runtime/runtime.ts";

/** The most reads in flight for one key. */
const MAX_READS = 8;
/** Several reads of a key are in flight only while their values fit into this. */
const MAX_BYTES = 32 * 1024;
/** A shorter pause is not worth a timer. */
const MIN_PAUSE_MS = 2;

type Value = Uint8Array | null;

/** The result of one read, for which callers can wait before it begins. */
class Read {
  resolve!: (value: Value) => void;
  reject!: (error: unknown) => void;
  readonly promise = new Promise<Value>((resolve, reject) => {
    this.resolve = resolve;
    this.reject = reject;
  });
}

/** The reads of a key while any is in flight. */
class KeyReads {
  /** The read that began in this tick: nothing is sent before that ends. */
  unsent: Promise<Value> | null = null;
  /** The read that late callers wait for. */
  #next: Read | null = null;
  #stopTimer: (() => void) | null = null;
  #inFlight = 0;
  /** One until a read has shown the size of the value. */
  #maxReads = 1;
  #startedMs = 0;
  /** How long the latest read took; 0 until one has ended. */
  #tookMs = 0;

  constructor(readonly get: () => Promise<Value>, readonly onIdle: () => void) {}

  read(): Promise<Value> {
    if (this.unsent !== null) return this.unsent;
    const { promise } = this.#next ??= new Read();
    this.#startIfDue();
    return promise;
  }

  #startIfDue(): void {
    if (this.#next === null || this.#inFlight >= this.#maxReads) return;
    const pauseMs = this.#startedMs + this.#tookMs / this.#maxReads - monotonicMs();
    if (this.#inFlight === 0 || pauseMs < MIN_PAUSE_MS) this.#start();
    else this.#stopTimer ??= startTimeout(() => this.#start(), pauseMs);
  }

  #start(): void {
    const startedMs = monotonicMs();
    const next = this.#takeNext()!;
    this.#inFlight++;
    this.#startedMs = startedMs;
    this.unsent = next.promise;
    microtask(() => this.unsent = null);
    this.get().then((value) => {
      this.#tookMs = monotonicMs() - startedMs;
      const fitting = Math.floor(MAX_BYTES / (value?.length || 1));
      this.#maxReads = Math.max(1, Math.min(MAX_READS, fitting));
      next.resolve(value);
      this.#ended();
    }, (error) => {
      next.reject(error);
      // They have waited for the same broker, and would wait as long again.
      this.#takeNext()?.reject(error);
      this.#ended();
    });
  }

  #takeNext(): Read | null {
    const next = this.#next;
    this.#stopTimer?.();
    this.#next = this.#stopTimer = null;
    return next;
  }

  #ended(): void {
    this.#inFlight--;
    this.#startIfDue();
    if (this.#inFlight === 0) this.onIdle();
  }
}

/** The shared reads of one client. */
export class SharedReads {
  readonly #keys = new Map<string, KeyReads>();

  /** The result of a `get` that is sent after this call. Its callers share the bytes. */
  read(id: string, get: () => Promise<Value>): Promise<Value> {
    let reads = this.#keys.get(id);
    if (reads === undefined) {
      reads = new KeyReads(get, () => this.#keys.delete(id));
      this.#keys.set(id, reads);
    }
    return reads.read();
  }

  get isIdle(): boolean {
    return this.#keys.size === 0;
  }

  /** Called before a key is written, so that later callers do not share an earlier read. */
  invalidate(id: string): void {
    const reads = this.#keys.get(id);
    if (reads !== undefined) reads.unsent = null;
  }

  /** Does what `invalidate` does for every id that begins with `prefix`. */
  invalidateAll(prefix: string): void {
    for (const id of this.#keys.keys()) if (id.startsWith(prefix)) this.invalidate(id);
  }
}
