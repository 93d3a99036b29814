// A run of an ordered group, as its member works through it (spec/client.md §11.2). The broker
// knows only the claim on the first record. Rule: the first request about a follower ends the run
// with one ack of that claim, which either finishes the follower too or passes the claim to it.

import type { HeldClaim, Run, RunEnd } from "./claim_types.ts";

export class ClaimRun implements Run {
  readonly head: HeldClaim;
  readonly records: HeldClaim[];
  /** The index of the record that is being handled. */
  #at = 0;
  #hasEnded = false;
  /** Once chosen it stays, because the broker may have applied an ack that seemed to fail. */
  #end: RunEnd | undefined;
  #acking: Promise<void> | undefined;

  constructor(head: HeldClaim) {
    this.head = head;
    this.records = [head];
  }

  advance(): HeldClaim | undefined {
    if (this.#hasEnded || this.#at + 1 === this.records.length) return undefined;
    this.#at++;
    return this.records[this.#at];
  }

  /** Whether the run has advanced beyond `record`. */
  hasPassed({ offset }: HeldClaim): boolean {
    return offset < this.records[this.#at]!.offset;
  }

  /** Lets no further follower start, because a settlement frees the subqueue. */
  stop(): void {
    this.#hasEnded = true;
  }

  /**
   * Ends the run at its current follower, which `isDone` or else needs the claim. Resolves to
   * whether the ack, which `send` makes, has finished that follower.
   */
  async end(isDone: boolean, send: (end: RunEnd) => Promise<void>): Promise<boolean> {
    this.stop();
    if (this.#end === undefined) {
      const rest = this.records.slice(1, this.#at + 1).map(({ offset }) => offset);
      const next = isDone ? undefined : rest.pop();
      this.#end = { rest, next };
    }
    this.#acking ??= send(this.#end).catch((error: unknown) => {
      this.#acking = undefined;
      throw error;
    });
    await this.#acking;
    return this.#end.next === undefined;
  }
}
