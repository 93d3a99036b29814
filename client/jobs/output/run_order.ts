// The order of an output's chunks in one run of a handler (spec/jobs.md §14). A chunk that replaces
// an earlier one is appended, and so lands after those that the run later repeats or replays.
// Rule: only chunks that contradict the run are sorted, so parallel steps stay interleaved. Pure.

import type { Chunk } from "./output_format.ts";

/** When something happened, in the ticks of a run. */
interface Span {
  readonly from: number;
  to: number;
}

export class RunOrder {
  /** When the run has written or repeated each chunk. */
  readonly #chunks = new WeakMap<Chunk, Span>();
  /** By the name of a step, from its latest call until that has settled. */
  readonly #steps = new Map<string, Span>();
  #ticks = 0;

  written(chunk: Chunk): void {
    const tick = this.#ticks++;
    this.#chunks.set(chunk, { from: tick, to: tick });
  }

  called(step: string): void {
    this.#steps.set(step, { from: this.#ticks++, to: Infinity });
  }

  settled(step: string): void {
    const span = this.#steps.get(step);
    if (span !== undefined) span.to = this.#ticks++;
  }

  /** `chunks` in an order that the run could have written. `outerOf` names a step's caller. */
  sorted(
    chunks: readonly Chunk[],
    outerOf: (step: string) => string | undefined,
  ): readonly Chunk[] {
    const starts = new Map<Chunk, number>();
    let start = 0;
    let latestStart = 0;
    let isInOrder = true;
    for (const chunk of chunks) {
      const span = this.#spanOf(chunk, outerOf);
      // The chunks of a step that the run has not called stay after their predecessor.
      start = span?.from ?? start;
      starts.set(chunk, start);
      if (span !== undefined && span.to < latestStart) isInOrder = false;
      latestStart = Math.max(latestStart, start);
    }
    return isInOrder ? chunks : chunks.toSorted((a, b) => starts.get(a)! - starts.get(b)!);
  }

  /** A chunk of a step that was replayed counts as written at any time during that call. */
  #spanOf(chunk: Chunk, outerOf: (step: string) => string | undefined): Span | undefined {
    let span = this.#chunks.get(chunk);
    // Deploys can nest two steps in each other.
    const seen = new Set<string>();
    for (let step = chunk.step; step !== "" && !seen.has(step); step = outerOf(step) ?? "") {
      seen.add(step);
      const call = this.#steps.get(step);
      if (call !== undefined && (span === undefined || span.to < call.from)) span = call;
    }
    return span;
  }
}
