// The settings, counters and clocks that all groups of a broker share. The clocks are injected, so
// that tests can simulate time.

import type { JobEnvironment } from "./job_environment.ts";

/** Bounds of consumer groups (spec/semantics.md §8.12). */
export interface GroupSettings {
  /** Default visibility timeout of a claim, in milliseconds. */
  readonly visibilityMs: number;
  /** Maximum visibility timeout of a claim, and maximum delay of a nack, in milliseconds. */
  readonly maxVisibilityMs: number;
  /** Maximum milliseconds that a poll waits. */
  readonly maxWaitMs: number;
  /** Deliveries after which a record becomes a dead letter; 1 or more. */
  readonly maxAttempts: number;
  /** Records of one group on one shard that may be in flight; 1 or more. */
  readonly maxInFlight: number;
}

/** Counters of all groups. */
export interface GroupCounters {
  /** Polls that got fewer records than they requested because of the in-flight limit. */
  capped: number;
  /** Records handed out. */
  claims: number;
  /** Deliveries of records that had been delivered before. */
  redeliveries: number;
  deadLetters: number;
  /** Records that retention removed before a group was done with them. */
  trimmed: number;
}

/** What the groups of one broker share. */
export interface GroupEnvironment {
  readonly settings: GroupSettings;
  readonly counters: GroupCounters;
  readonly jobs: JobEnvironment;
  /** Monotonic milliseconds, so that a step of the wall clock affects no claim. */
  readonly nowMs: () => number;
  /** Milliseconds since the Unix epoch, for the due times in the journal. */
  readonly wallMs: () => number;
  /** Whether the wall clock is reliable enough to fire timers and expire results. Default: true. */
  readonly isClockTrusted?: () => boolean;
  /** Calls `run` after `delayMs`; returns a function that cancels it. */
  readonly after: (delayMs: number, run: () => void) => () => void;
  /** Logs an inconsistency that was repaired, or a limit that holds jobs back. */
  readonly warn: (what: string) => void;
}

export function groupCounters(): GroupCounters {
  return { capped: 0, claims: 0, redeliveries: 0, deadLetters: 0, trimmed: 0 };
}
