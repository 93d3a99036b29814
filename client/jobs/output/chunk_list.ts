// The chunks of one output that count, and the frames that change them (spec/jobs.md §14). Rule:
// when a handler or step runs again, a chunk that repeats its earlier one is skipped, and the first
// that differs discards the rest of them. Pure.

import type { Chunk, Frame } from "./output_format.ts";
import { RunOrder } from "./run_order.ts";

export class ChunkList {
  readonly order: RunOrder = new RunOrder();
  readonly #chunks: Chunk[] = [];
  /** By step, the chunks of its earlier runs that its current run has not repeated; last first. */
  readonly #unrepeated = new Map<string, Chunk[]>();
  readonly #isSame: (one: Uint8Array, other: Uint8Array) => boolean;

  constructor(isSame: (one: Uint8Array, other: Uint8Array) => boolean) {
    this.#isSame = isSame;
  }

  get length(): number {
    return this.#chunks.length;
  }

  /** Applies a frame that is stored, or about to be. */
  apply(frame: Frame): void {
    if (!("keep" in frame)) this.#chunks.push(frame);
    else if (frame.keep < this.#chunks.length) this.#chunks.length = frame.keep;
  }

  /** Notes that the function of `step` starts; the empty name stands for the handler. */
  start(step: string): void {
    const earlier = this.#chunks.filter((chunk) => chunk.step === step);
    if (earlier.length > 0) this.#unrepeated.set(step, earlier.reverse());
  }

  /** The frames that add a chunk. */
  write(chunk: Chunk): Frame[] {
    const unrepeated = this.#unrepeated.get(chunk.step);
    const earlier = unrepeated?.at(-1);
    const isRepeat = earlier !== undefined && this.#isSame(earlier.data, chunk.data);
    this.order.written(isRepeat ? earlier : chunk);
    if (earlier === undefined) return [chunk];
    if (!isRepeat) return [...this.end(chunk.step), chunk];
    unrepeated!.pop();
    return [];
  }

  /** The frames that put the chunks into the order of this run; see `RunOrder.sorted`. */
  sort(outerOf: (step: string) => string | undefined): Frame[] {
    const sorted = this.order.sorted(this.#chunks, outerOf);
    const keep = sorted.findIndex((chunk, at) => chunk !== this.#chunks[at]);
    return keep < 0 ? [] : [{ keep }, ...sorted.slice(keep)];
  }

  /** The frames that discard what the function of `step` has not repeated before its return. */
  end(step: string): Frame[] {
    const rest = new Set(this.#unrepeated.get(step));
    this.#unrepeated.delete(step);
    return rest.size === 0 ? [] : this.#discard((chunk) => rest.has(chunk));
  }

  /** The frames that discard all chunks of a step. */
  drop(step: string): Frame[] {
    this.#unrepeated.delete(step);
    return this.#discard((chunk) => chunk.step === step);
  }

  /** The frames that leave the first `from` chunks, followed by `chunks`. */
  replace(from: number, chunks: readonly Chunk[]): Frame[] {
    const differs = ({ data }: Chunk, at: number): boolean => {
      const earlier = this.#chunks[from + at];
      return earlier === undefined || !this.#isSame(earlier.data, data);
    };
    const first = chunks.findIndex(differs);
    const keep = from + (first < 0 ? chunks.length : first);
    return [...keep < this.#chunks.length ? [{ keep }] : [], ...chunks.slice(keep - from)];
  }

  /** The other chunks after the first discarded one are written again. */
  #discard(isDiscarded: (chunk: Chunk) => boolean): Frame[] {
    const keep = this.#chunks.findIndex(isDiscarded);
    if (keep < 0) return [];
    return [{ keep }, ...this.#chunks.slice(keep).filter((chunk) => !isDiscarded(chunk))];
  }
}
