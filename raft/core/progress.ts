// What a leader knows of one follower's log, and what it may send it. Rules: `match` falls only
// when the follower no longer has what it acknowledged; answers may be late, doubled or out of
// order, and an old one changes nothing (spec/raft.md §5.3, "Leader progress per peer").

import type { Snapshot } from "./journal_record.ts";
import type { AppendResponse } from "./messages.ts";

/** Batches that may be under way to a follower whose log is known to agree. */
const MAX_INFLIGHT = 4;

/** A snapshot on its way to a follower. */
export interface SnapshotTransfer {
  readonly snapshot: Snapshot;
  /** The next byte that the follower wants. */
  offset: number;
  /** When the piece at `offset` was sent; `null` when it was not. */
  sentMs: number | null;
}

/** One follower as its leader sees it. */
export class Progress {
  /** The follower's log agrees with the leader's up to here, durably. */
  match = 0;
  /** `probe`: where the logs part is being looked for, one message at a time. */
  state: "probe" | "replicate" | "snapshot" = "probe";
  /** Last index of every batch that is under way. */
  inflight: number[] = [];
  transfer: SnapshotTransfer | null = null;
  /** When anything of this term came from it. */
  heardMs: number;
  /** The newest round that it answered. */
  round = 0;
  /** The newest round in which its log agreed. */
  agreedRound = 0;
  /** The commit index that it was told last. */
  sentCommit = 0;
  /** The journal that its answers are about; empty until the first one. */
  journalId = "";
  /** The newest level of commands that it knows; 1 until it says. */
  level = 1;

  constructor(
    /** The next entry to send. */
    public next: number,
    nowMs: number,
  ) {
    this.heardMs = nowMs;
  }

  /**
   * Whether a batch may be sent. One that is not `full` waits for the answer to the one before it:
   * until then more comes to it, and the follower's disk is busy anyway.
   */
  hasCapacity(full: boolean): boolean {
    if (this.state === "snapshot") return false;
    const most = full && this.state === "replicate" ? MAX_INFLIGHT : 1;
    return this.inflight.length < most;
  }

  /** A batch that ends with `last` has been sent. */
  sent(last: number): void {
    this.inflight.push(last);
    if (this.state === "replicate") this.next = last + 1;
  }

  /** The follower's log agrees up to `index`. */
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

  /** Whether a refusal is about what is being tried now, and not an old one. */
  isCurrent({ rejectedPrev }: AppendResponse): boolean {
    if (this.state === "probe") return rejectedPrev === this.next - 1;
    return this.state === "replicate" && rejectedPrev > this.match;
  }

  /**
   * Whether it refuses what it acknowledged before: its volume was replaced by an older copy. One
   * that only seems so, because answers came out of order, is sent something again.
   */
  hasForgotten({ rejectedPrev, round }: AppendResponse): boolean {
    return this.state !== "snapshot" && rejectedPrev <= this.match && round > this.agreedRound;
  }

  /** Looks for the place where the logs part, from `next` on. */
  probe(next = this.match + 1): void {
    this.state = "probe";
    this.transfer = null;
    this.inflight = [];
    this.next = Math.max(next, this.match + 1);
  }

  /** The log no longer holds what the follower needs: it gets `snapshot`. */
  sendSnapshot(snapshot: Snapshot): void {
    this.state = "snapshot";
    this.inflight = [];
    this.transfer = { snapshot, offset: 0, sentMs: null };
  }

  /** The follower says that it has another journal: what it acknowledged before is gone. */
  journalReplaced(journalId: string, next: number): void {
    this.journalId = journalId;
    this.forget(next);
  }

  /** Nothing that it acknowledged counts any longer. */
  forget(next: number): void {
    this.match = 0;
    this.probe(next);
  }
}
