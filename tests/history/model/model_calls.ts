// The model broker's log, and the seeded timing and outcome of each call to the broker.

import type { Random } from "../../simulation/random.ts";
import type { Call, Entry, Outcome } from "../entry.ts";

/** Maximum time between a call's effect and its start or end, in milliseconds. */
export const SLOWEST_MS = 20;

/** Generates the timing and outcomes of model calls. */
export class ModelCalls {
  readonly entries: Entry[] = [];
  readonly random: Random;
  /** The time at which the current call takes effect. */
  nowMs = 1000;

  constructor(random: Random) {
    this.random = random;
  }

  /** One of the outcomes that a call may have, mostly `ok`. */
  outcome(others: readonly Outcome[] = ["fail", "unknown"]): Outcome {
    return this.random.chance(0.8) ? "ok" : this.random.pick(others);
  }

  /** Whether a call with this outcome takes effect; a coin toss if the outcome is `unknown`. */
  lands(outcome: Outcome): boolean {
    return outcome === "ok" || outcome === "unknown" && this.random.chance(0.5);
  }

  call(client: string, object: string, outcome: Outcome = "ok"): Call {
    const invokedMs = this.nowMs - this.random.between(0, SLOWEST_MS);
    // A call with an unknown outcome may end before now, which models one that takes effect after
    // its caller has timed out.
    const from = outcome === "unknown" ? invokedMs : this.nowMs;
    return { client, object, invokedMs, completedMs: from + this.random.next(), outcome };
  }
}

/** A model log. In `values`, `null` is an offset without a record. */
export interface ModelLog {
  readonly object: string;
  readonly shard: number;
  readonly values: (string | null)[];
  readonly states: Map<string, { readonly value: string; readonly version: number }>;
  producer: { readonly client: string; sequence: number };
  subscribedTo: number;
}
