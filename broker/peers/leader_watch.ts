// Detects leaders that this broker cannot reach (spec/replication.md §20). No I/O. A leader is
// suspected only if its process is gone, or if it was watched and silent for a timeout (the
// window).

/** Tracks when each watched leader was last heard from. */
export class LeaderWatch {
  readonly #windowMs: number;
  #heardMs = new Map<string, number>();
  #lookedMs = -Infinity;

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Replaces the watched leaders; a new one's silence is measured from now. */
  watch(leaders: Iterable<string>, nowMs: number): void {
    // If this broker was itself paused for longer than the timeout, the leaders' silence proves
    // nothing, so restart all their timeouts.
    const isAwake = nowMs - this.#lookedMs <= this.#windowMs;
    const heardMs = (node: string) => (isAwake ? this.#heardMs.get(node) : undefined) ?? nowMs;
    this.#heardMs = new Map(Array.from(leaders, (node) => [node, heardMs(node)]));
    this.#lookedMs = nowMs;
  }

  /** Records contact with a leader. */
  heard(node: string, nowMs: number): void {
    if (this.#heardMs.has(node)) this.#heardMs.set(node, nowMs);
  }

  /** Records that a leader's process has ended; it is suspected until heard from again. */
  gone(node: string): void {
    this.heard(node, -Infinity);
  }

  /** The leaders that have been silent for the whole timeout, sorted by id. */
  suspects(nowMs: number): string[] {
    return [...this.#heardMs].filter(([, heardMs]) => nowMs - heardMs >= this.#windowMs)
      .map(([node]) => node).sort();
  }
}
