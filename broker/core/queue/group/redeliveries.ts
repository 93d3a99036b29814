// The order of the records that await redelivery in a group without lanes (spec/jobs.md §4). Most
// go before all new records, lowest offset first. A job whose back-off has ended goes after the
// records that were in the log by then, so that jobs that keep retrying cannot starve them.

import { Ring } from "../../ring.ts";
import { OffsetSet } from "../journal/offset_set.ts";

/** A job that lets the waiting records below `tail` go first. */
interface Yielding {
  readonly offset: number;
  readonly tail: number;
}

export class Redeliveries {
  readonly #urgent = new OffsetSet();
  readonly #yielding = new Map<number, Yielding>();
  /** The yielding jobs in the order of their arrival. A deleted job stays until it is in front. */
  readonly #line = new Ring<Yielding>();

  /** Adds a record. With `tail`, the records below that offset go first. */
  add(offset: number, tail?: number): void {
    if (tail === undefined) return void this.#urgent.add(offset);
    const job = { offset, tail };
    this.#yielding.set(offset, job);
    this.#line.push(job);
  }

  delete(offset: number): void {
    if (!this.#yielding.delete(offset)) return void this.#urgent.delete(offset);
    const line = this.#line;
    while (line.front && this.#yielding.get(line.front.offset) !== line.front) line.shift();
  }

  deleteAll(offsets: OffsetSet): void {
    for (const [from, to] of offsets.runs()) this.#urgent.delete(from, to);
    for (const offset of this.#yielding.keys()) if (offsets.has(offset)) this.delete(offset);
  }

  /** The record to deliver before the new record at `offset`, if there is one. */
  before(offset: number): number | undefined {
    if (!this.#urgent.empty) return this.#urgent.first;
    const { front } = this.#line;
    return front !== undefined && front.tail <= offset ? front.offset : undefined;
  }
}
