// The order of the records that await redelivery in a group without subqueues (spec/jobs.md §4).
// Most go before all new records, lowest offset first. A job whose back-off has ended goes after
// the records that were in the log by then, so that jobs that keep retrying cannot starve them.
// Jobs that resume after parking have a line of their own, which takes turns with all others.

import { Ring } from "../../ring.ts";
import { OffsetSet } from "../journal/offset_set.ts";

/** A job that lets the waiting records below `tail` go first. */
interface Yielding {
  readonly offset: number;
  readonly tail: number;
}

/** Jobs in the order of their arrival. */
class Line<Job extends { readonly offset: number }> {
  readonly #jobs = new Map<number, Job>();
  /** A deleted job stays until it is in front. */
  readonly #order = new Ring<Job>();

  get front(): Job | undefined {
    return this.#order.front;
  }

  push(job: Job): void {
    this.#jobs.set(job.offset, job);
    this.#order.push(job);
  }

  delete(offset: number): boolean {
    if (!this.#jobs.delete(offset)) return false;
    while (this.front && this.#jobs.get(this.front.offset) !== this.front) this.#order.shift();
    return true;
  }

  deleteAll(offsets: OffsetSet): void {
    for (const offset of this.#jobs.keys()) if (offsets.has(offset)) this.delete(offset);
  }
}

export class Redeliveries {
  readonly #urgent = new OffsetSet();
  readonly #yielding = new Line<Yielding>();
  readonly #resumed = new Line();

  /** The job that has resumed first. */
  get resumed(): number | undefined {
    return this.#resumed.front?.offset;
  }

  /** Adds a record. With `tail`, the records below that offset go first. */
  add(offset: number, tail?: number): void {
    if (tail === undefined) this.#urgent.add(offset);
    else this.#yielding.push({ offset, tail });
  }

  addResumed(offset: number): void {
    this.#resumed.push({ offset });
  }

  delete(offset: number): void {
    if (!this.#yielding.delete(offset) && !this.#resumed.delete(offset)) {
      this.#urgent.delete(offset);
    }
  }

  deleteAll(offsets: OffsetSet): void {
    for (const [from, to] of offsets.runs()) this.#urgent.delete(from, to);
    this.#yielding.deleteAll(offsets);
    this.#resumed.deleteAll(offsets);
  }

  /** The record to deliver before the new record at `offset`, apart from resumed jobs. */
  before(offset: number): number | undefined {
    if (!this.#urgent.empty) return this.#urgent.first;
    const { front } = this.#yielding;
    return front !== undefined && front.tail <= offset ? front.offset : undefined;
  }
}
