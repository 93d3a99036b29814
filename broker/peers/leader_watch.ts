// Which leaders this broker cannot reach (spec/replication.md §20). Pure. Rule: a leader
// is named only when it is gone, or was silent for a whole window in which it was listened for.

/** Leaders, and when each gave its last sign of life. */
export class LeaderWatch {
  readonly #windowMs: number;
  #heardMs = new Map<string, number>();
  #lookedMs = -Infinity;

  /** Watches nobody yet. */
  constructor(windowMs: number) {
    this.#windowMs = windowMs;
  }

  /** From now on it watches `leaders`: who was not watched before has a whole window. */
  watch(leaders: Iterable<string>, nowMs: number): void {
    // Who slept itself has listened to nobody.
    const isAwake = nowMs - this.#lookedMs <= this.#windowMs;
    const heardMs = (node: string) => (isAwake ? this.#heardMs.get(node) : undefined) ?? nowMs;
    this.#heardMs = new Map(Array.from(leaders, (node) => [node, heardMs(node)]));
    this.#lookedMs = nowMs;
  }

  /** A leader gave a sign of life. */
  heard(node: string, nowMs: number): void {
    if (this.#heardMs.has(node)) this.#heardMs.set(node, nowMs);
  }

  /** A leader's process has ended: it is named until its next sign of life. */
  gone(node: string): void {
    this.heard(node, -Infinity);
  }

  /** Those that have been silent for too long, in the order of their names. */
  suspects(nowMs: number): string[] {
    return [...this.#heardMs].filter(([, heardMs]) => nowMs - heardMs >= this.#windowMs)
      .map(([node]) => node).sort();
  }
}
