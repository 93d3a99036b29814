// The polls of one worker on one shard whose responses did not arrive (spec/jobs.md §4). The broker
// may have claimed records for them, which would wait until those claims expire. Rule: every poll
// names them, until a poll that did so has been answered.

import { MAX_LOST_POLLS } from "@felix/wire/internal";

export class LostPolls {
  /** By the id of each lost poll, the id of the latest poll that has named it. */
  readonly #reports = new Map<bigint, bigint | null>();

  /** Notes that the worker will handle no record of this poll. */
  add(poll: bigint): void {
    // In an outage the first polls matter: the later ones have hardly reached the broker.
    if (this.#reports.size < MAX_LOST_POLLS) this.#reports.set(poll, null);
  }

  /** The ids that the new poll `by` must name. */
  report(by: bigint): bigint[] | undefined {
    if (this.#reports.size === 0) return undefined;
    const polls = [...this.#reports.keys()];
    for (const poll of polls) this.#reports.set(poll, by);
    return polls;
  }

  answered(poll: bigint): void {
    for (const [lost, by] of this.#reports) if (by === poll) this.#reports.delete(lost);
  }
}
