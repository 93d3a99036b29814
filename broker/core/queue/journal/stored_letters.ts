// The index of one group's dead letters. An outage can leave millions, so memory holds a few
// numbers for each, by offset and by time. Their reasons stay on disk.

import { SortedRows, type SortedView } from "../../sorted_rows.ts";
import type { Letter } from "./journal_format.ts";

/** A dead letter without its reason, which `GroupJournal.reasonsOf` reads. */
export type IndexedLetter = Omit<Letter, "reason">;

/** `mark` is twice the attempts, plus one if the dead letter finishes its record. */
type ByOffset = readonly [offset: number, sinceMs: number, epoch: number, mark: number];
type ByTime = readonly [sinceMs: number, offset: number];

/** The time of a dead letter from before journal version 4. */
export const UNDATED = -1;

/** The dead letters that are in one state. */
export interface LettersInState {
  readonly byOffset: SortedView<ByOffset>;
  readonly byTime: SortedView<ByTime>;
}

const STATES = ["dead", "redriven"] as const;

function newIndexes() {
  const inState = () => ({
    byOffset: new SortedRows<ByOffset>(4),
    byTime: new SortedRows<ByTime>(2, 2),
  });
  return { dead: inState(), redriven: inState() };
}

/** Shared by the groups that have no dead letter, and never changed. */
const EMPTY = newIndexes();

export class StoredLetters {
  #indexes = EMPTY;

  get dead(): LettersInState {
    return this.#indexes.dead;
  }

  get redriven(): LettersInState {
    return this.#indexes.redriven;
  }

  get size(): number {
    return this.dead.byOffset.size + this.redriven.byOffset.size;
  }

  has(offset: number): boolean {
    return this.stateOf(offset) !== undefined;
  }

  stateOf(offset: number): Letter["state"] | undefined {
    if (this.dead.byOffset.has(offset)) return "dead";
    return this.redriven.byOffset.has(offset) ? "redriven" : undefined;
  }

  get(offset: number): IndexedLetter | undefined {
    const state = this.stateOf(offset);
    return state && letterOf(state, this[state].byOffset.get(offset)!);
  }

  /** The offsets from `from` on: those of the dead jobs, and then those of the redriven ones. */
  keys(from = 0): IteratorObject<number, undefined> {
    return STATES.values().flatMap((state) => this[state].byOffset.keys(from));
  }

  /** The ranges of offsets within [from, to), in the order of `keys`. */
  runs(from: number, to: number): [from: number, to: number][] {
    return STATES.flatMap((state) => this[state].byOffset.runs(from, to));
  }

  set(offset: number, letter: IndexedLetter): void {
    const { state, sinceMs = UNDATED, epoch, attempts, finishes } = letter;
    this.delete(offset);
    if (this.#indexes === EMPTY) this.#indexes = newIndexes();
    this.#indexes[state].byOffset.set([offset, sinceMs, epoch, 2 * attempts + Number(finishes)]);
    this.#indexes[state].byTime.set([sinceMs, offset]);
  }

  delete(offset: number): boolean {
    const state = this.stateOf(offset);
    if (state === undefined) return false;
    const { byOffset, byTime } = this.#indexes[state];
    byTime.delete(byOffset.delete(offset)![1], offset);
    return true;
  }

  /** The offsets of the dead letters from before `epoch`. */
  before(epoch: number): number[] {
    return STATES.flatMap((state) =>
      this[state].byOffset.from(0).filter((row) => row[2] < epoch).map((row) => row[0]).toArray()
    );
  }
}

/** The part of `StoredLetters` that changes nothing. */
export type LettersView = Omit<StoredLetters, "set" | "delete">;

function letterOf(state: Letter["state"], [, sinceMs, epoch, mark]: ByOffset): IndexedLetter {
  return {
    state,
    epoch,
    attempts: Math.floor(mark / 2),
    finishes: mark % 2 === 1,
    sinceMs: sinceMs === UNDATED ? undefined : sinceMs,
  };
}
