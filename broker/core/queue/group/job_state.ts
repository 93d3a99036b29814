// The states of a record in a consumer group, and the transitions between them (spec/jobs.md §1).
// `GroupTracker` holds the states, and refuses any transition that is not listed here (B15).

import type { Holder } from "../shared/claim.ts";

/** A consumer has the record. */
export interface ClaimedJob {
  readonly state: "claimed";
  /** Number of times that the record has been delivered, including this time. */
  readonly attempts: number;
  /**
   * `prefetched`: the worker had no free handler at delivery. `delivered`: it had one. `started`:
   * the worker has reported the start, or the consumer is not a worker. Only a started claim counts
   * as an attempt.
   */
  phase: "prefetched" | "delivered" | "started";
  readonly sinceMs: number;
  /** When the claim expires; `Infinity` until the poll is answered. */
  untilMs: number;
  /** `null` if the claim was restored from the journal. */
  readonly holder: Holder | null;
  /** The new connection of a reconnected consumer, which takes over this claim. */
  reservedFor: number | null;
  /**
   * The token of the poll, if the consumer is a job worker. It is `unknown`, and matches every
   * token, if the claim was restored from a journal entry that cannot store one.
   */
  readonly token: number | "unknown" | undefined;
  /** Whether the worker of the previous delivery stopped responding. */
  readonly wasLost: boolean;
  /** Number of wake-ups since the delivery, which child jobs send when they finish. */
  wakesReceived: number;
  /** Whether the job's handler got further, so that this delivery counts as its first attempt. */
  isRenewed: boolean;
  /** Set if the claim expires with the job's timeout: the back-off that follows. Not journaled. */
  timeoutBackoffMs: number | undefined;
}

/** The record is in back-off: its consumer has returned it with a delay. */
export interface RetryingJob {
  readonly state: "retrying";
  readonly attempts: number;
  readonly untilMs: number;
  /** Whether the other jobs with the same key also wait until the delay ends. */
  readonly blocksKey: boolean;
}

/** The job sleeps or awaits its children. There may be millions, so `state` takes no field. */
export class ParkedJob {
  /** `wakesNeeded`: number of further wake-ups that resume the job; with 0, none does. */
  constructor(readonly attempts: number, readonly untilMs: number, public wakesNeeded: number) {}

  get state(): "parked" {
    return "parked";
  }
}

/** The job's worker stopped responding, and the job is queued in `LostJobs`. */
export interface LostJob {
  readonly state: "lost";
  readonly attempts: number;
  /** The token of the expired claim, whose outcome still counts, until the next delivery. */
  readonly token: number | undefined;
}

/** The record's dead letter is being written. */
export interface BuriedJob {
  readonly state: "buried";
  readonly attempts: number;
  /** Whether it died because its worker stopped responding. */
  readonly wasLost: boolean;
  /** Whether it died because its claim expired with the job's timeout. */
  readonly hasTimedOut?: boolean;
}

/** The state of an unfinished record that the next poll cannot simply take. */
export type Held = ClaimedJob | RetryingJob | ParkedJob | LostJob | BuriedJob;

/** A read-only view of a held record. */
export type HeldView = Readonly<Held>;

/** Any state of a record. Ready and finished records are stored as ranges, not as objects. */
export type TrackedJob =
  | Held
  /** `resumes`: the job's parking ends with this transition. */
  | { readonly state: "ready"; readonly attempts: number; readonly resumes: boolean }
  | { readonly state: "finished" };

export type TrackedState = TrackedJob["state"];

const OPEN = ["claimed", "ready", "retrying", "parked", "lost", "buried"] as const;

const TRANSITIONS = {
  deliver: { from: ["ready", "lost"], to: ["claimed", "buried"] },
  takeOver: { from: ["claimed"], to: ["claimed", "buried"] },
  withdraw: { from: ["claimed"], to: ["ready", "lost"] },
  send: { from: ["claimed"], to: ["claimed"] },
  extend: { from: ["claimed"], to: ["claimed"] },
  lapse: { from: ["claimed"], to: ["ready", "lost", "buried", "retrying"] },
  refund: { from: ["claimed", "ready"], to: ["ready", "lost"] },
  nack: {
    from: ["claimed", "ready", "retrying", "parked", "lost"],
    to: ["ready", "retrying", "buried"],
  },
  park: { from: ["claimed", "lost"], to: ["parked", "retrying", "ready"] },
  wake: { from: ["parked"], to: ["ready"] },
  promote: { from: ["retrying", "parked"], to: ["ready"] },
  due: { from: ["retrying", "parked"], to: ["ready"] },
  bury: { from: OPEN, to: ["buried"] },
  unbury: { from: ["buried"], to: ["ready"] },
  finish: { from: [...OPEN, "finished"], to: ["finished"] },
  redrive: { from: ["finished"], to: ["ready"] },
  trim: { from: ["ready"], to: ["ready"] },
  restore: { from: ["ready", "finished"], to: ["ready", "claimed", "retrying", "parked", "lost"] },
} as const satisfies Record<string, Rule>;

interface Rule {
  readonly from: readonly TrackedState[];
  readonly to: readonly TrackedState[];
}

/** An event that changes a record's state. */
export type Transition = keyof typeof TRANSITIONS;

/** Whether `event` may take a record from one state to the other. */
export function isListed(event: Transition, from: TrackedState, to: TrackedState): boolean {
  const rule: Rule = TRANSITIONS[event];
  return rule.from.includes(from) && rule.to.includes(to);
}

/** The states in which clients see an unfinished job. */
export type OpenState = "waiting" | "active" | "retrying" | "parked";

const REPORTED = {
  ready: "waiting",
  lost: "waiting",
  claimed: "active",
  buried: "active",
  retrying: "retrying",
  parked: "parked",
} as const;

/** The state in which clients see an unfinished job; `held` is undefined if the job is ready. */
export function reportedStateOf(held: HeldView | undefined): OpenState {
  return isPrefetched(held) ? "waiting" : REPORTED[held?.state ?? "ready"];
}

/** Whether the job's worker stopped responding, and no later attempt has reported an outcome. */
export function wasLost(held: HeldView | undefined): boolean {
  if (held?.state === "claimed" || held?.state === "buried") return held.wasLost;
  return held?.state === "lost";
}

/** Whether the job is in a worker's reserve. */
export function isPrefetched(held: HeldView | undefined): boolean {
  return held?.state === "claimed" && held.phase === "prefetched";
}
