// The leader's view of one follower's log, and flow control for it. `match` decreases only if the
// follower has lost acknowledged entries. Responses may be late, duplicated or reordered; stale
// ones are ignored (spec/raft.md §5.3, "Leader progress per peer").

import type { Snapshot } from "./journal_record.ts";
import type { AppendResponse } from "./messages.ts";

/** Maximum batches in flight to a follower in the `replicate` state. */
const MAX_INFLIGHT = 4;

/** A snapshot being sent to a follower. */
export interface SnapshotTransfer {
  readonly snapshot: Snapshot;
  /** The next byte offset that the follower expects. */
  offset: number;
  /** When the chunk at `offset` was sent; `null` if not yet. */
  sentMs: number | null;
}

/** One follower as its leader sees it. */
export class Progress {
  /** The follower's log agrees with the leader's up to here, durably. */
  match = 0;
  /** `probe`: the leader searches for the last matching index, one message at a time. */
  state: "probe" | "replicate" | "snapshot" = "probe";
  /** The last entry index of each batch in flight. */
  inflight: number[] = [];
  transfer: SnapshotTransfer | null = null;
  /** The round in which the last batch or chunk was sent, if it was large; otherwise -1. */
  largeRound = -1;
  /** When the follower last responded in this term. */
  heardMs: number;
  /** The latest heartbeat round that the follower answered. */
  round = 0;
  /** Number of the latest heartbeat broadcast (round) whose append the follower accepted. */
  agreedRound = 0;
  /** The last commit index sent to the follower. */
  sentCommit = 0;
  /** The follower's journal id; empty until its first response. */
  journalId = "";
  /** The highest compatibility level that the follower supports; 1 until it reports one. */
  level = 1;
  /** Whether an acknowledgement has shown that the follower's vote is durably not withheld. */
  mayVote = false;

  constructor(
    /** The next entry to send. */
    public next: number,
    nowMs: number,
  ) {
    this.heardMs = nowMs;
  }

  /**
   * Whether a batch may be sent. A batch that is not `full` waits for the previous response: it can
   * grow meanwhile, and the follower's disk is busy anyway.
   */
  hasCapacity(full: boolean): boolean {
    if (this.state === "snapshot") return false;
    const max = full && this.state === "replicate" ? MAX_INFLIGHT : 1;
    return this.inflight.length < max;
  }

  /**
   * Whether a large batch or chunk may still be on its way. Once the follower has answered
   * a later heartbeat, it has arrived or is lost.
   */
  get isInTransit(): boolean {
    return this.round <= this.largeRound;
  }

  /** Records that a batch ending at index `last` was sent. */
  sent(last: number): void {
    this.inflight.push(last);
    if (this.state === "replicate") this.next = last + 1;
  }

  /** Records that the follower's log matches up to `index`. */
  matches(index: number): void {
    this.match = Math.max(this.match, index);
    this.inflight = this.inflight.filter((last) => last > this.match);
    const found = this.state === "probe"
      ? index >= this.next - 1
      : this.state === "snapshot" && this.match >= this.transfer!.snapshot.index;
    if (found) {
      this.state = "replicate";
      this.transfer = null;
      this.inflight = [];
      this.next = this.match + 1;
    } else if (this.state !== "snapshot") {
      this.next = Math.max(this.next, this.match + 1);
    }
  }

  /** Whether the follower's rejection answers a current append request, not an outdated one. */
  isCurrent({ rejectedPrev }: AppendResponse): boolean {
    if (this.state === "probe") return rejectedPrev === this.next - 1;
    return this.state === "replicate" && rejectedPrev > this.match;
  }

  /**
   * Whether the follower rejects entries that it had acknowledged, as after a restore from an older
   * volume. A false positive from reordered responses only causes a resend.
   */
  hasForgotten({ rejectedPrev, round }: AppendResponse): boolean {
    return this.state !== "snapshot" && rejectedPrev <= this.match && round > this.agreedRound;
  }

  /** Enters the `probe` state, starting at `next`. */
  probe(next = this.match + 1): void {
    this.state = "probe";
    this.transfer = null;
    this.inflight = [];
    this.next = Math.max(next, this.match + 1);
  }

  /** Enters the `snapshot` state, because the entries that the follower needs were compacted. */
  sendSnapshot(snapshot: Snapshot): void {
    this.state = "snapshot";
    this.inflight = [];
    this.transfer = { snapshot, offset: 0, sentMs: null };
  }

  /** Records that the follower has a new journal, so its earlier acknowledgements are void. */
  journalReplaced(journalId: string, next: number): void {
    this.journalId = journalId;
    this.forget(next);
  }

  /** Discards the follower's acknowledgements and probes from `next`. */
  forget(next: number): void {
    this.match = 0;
    this.mayVote = false;
    this.probe(next);
  }
}
