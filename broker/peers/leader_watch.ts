// Detects leaders that this broker cannot reach (spec/replication.md §20). No I/O. A leader is
// suspected only if its process is gone, or if it was watched and silent for a timeout (the
// window).

/** Tracks when each watched leader was last heard from. */
export class LeaderWatch {
  readonly #windowMs: number;
  #heardMs = new Map<string, number>();
  readonly #reached = new Map<string, number>();

  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** Replaces the watched leaders; a new one's silence is measured from now. */
  watch(leaders: Iterable<string>, nowMs: number): void {
    const heardMs = (node: string) => this.#heardMs.get(node) ?? nowMs;
    this.#heardMs = new Map(Array.from(leaders, (node) => [node, heardMs(node)]));
    for (const node of this.#reached.keys()) {
      if (!this.#heardMs.has(node)) this.#reached.delete(node);
    }
  }

  /**
   * Subtracts `deafMs`, for which this broker was itself too busy to read responses, from every
   * leader's silence.
   */
  excuse(deafMs: number, nowMs: number): void {
    for (const [node, heardMs] of this.#heardMs) {
      this.#heardMs.set(node, Math.min(nowMs, heardMs + Math.max(0, deafMs)));
    }
  }

  /** Records contact with a leader. */
  heard(node: string, nowMs: number): void {
    if (this.#heardMs.has(node)) this.#heardMs.set(node, nowMs);
  }

  /** Records the response to a ping that was sent after `node` had registered as `incarnation`. */
  answered(node: string, incarnation: number): void {
    if (incarnation > (this.#reached.get(node) ?? 0)) this.#reached.set(node, incarnation);
  }

  /** The newest incarnation of each watched broker that has responded. */
  get reached(): Record<string, number> {
    return Object.fromEntries(this.#reached);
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
