// Decides what a follower does with a batch (spec/replication.md §7.1). Pure. Rule: if the follower
// has records of an older generation that are not known to match the leader's, it compares them
// before it appends after them. It may truncate no other records.

export interface HeldLog {
  /** The offset of the oldest record in the follower's log. */
  readonly base: number;
  /** The offset after the last record in the follower's log. */
  readonly tail: number;
  /** One past the last record known to be committed. */
  readonly commit: number;
  /** The generation that wrote the newest record; 0 when there is none. */
  readonly newest: number;
  /** Records below this offset match the leader's, by direct comparison or by their generations. */
  readonly verified: number;
}

export type BatchVerdict =
  /** The batch does not continue the follower's log: the leader must resend from `expected`. */
  | { readonly kind: "gap"; readonly expected: number }
  /** The follower already has the offsets [from, to): compare those, then append the rest. */
  | { readonly kind: "compare"; readonly from: number; readonly to: number };

/** Decides what a follower does with a non-empty batch of the offsets [first, end). */
export function checkBatch(
  held: HeldLog,
  generation: number,
  first: number,
  end: number,
): BatchVerdict {
  const { base, tail, commit, newest, verified } = held;
  const compared = Math.max(commit, verified, base);
  if (newest < generation && compared < tail && first > compared) {
    return { kind: "gap", expected: compared };
  }
  if (first > tail) return { kind: "gap", expected: tail };
  if (end <= base) return { kind: "gap", expected: base };
  return { kind: "compare", from: Math.max(first, base), to: Math.min(end, tail) };
}

/**
 * What a differing record means. `cut`: the local records from there on were never acknowledged.
 * `below_commit`: the leader contradicts a committed record. `conflict`: the local log already has
 * records of the leader's generation or a newer one, or the offset was already verified.
 */
export type Difference = "cut" | "conflict" | "below_commit";

/** Classifies the first offset at which the leader's record differs from the local one. */
export function checkDifference(held: HeldLog, generation: number, offset: number): Difference {
  const { commit, newest, verified } = held;
  if (offset < commit) return "below_commit";
  return newest < generation && offset >= verified ? "cut" : "conflict";
}

/** What a follower does when its leader requests a rebuild. */
export type RebuildVerdict =
  /** The log has no committed record at or after `base`, so it is reset to `base`. */
  | { readonly kind: "reset"; readonly base: number }
  /** Truncate to the committed records at `cut`; compare them with the leader's from `next` on. */
  | { readonly kind: "keep"; readonly cut: number; readonly next: number };

/** Decides how to rebuild when the leader's log begins at `base` (spec/replication.md §7.3). */
export function checkRebuild(held: HeldLog, base: number): RebuildVerdict {
  const from = Math.max(held.base, base);
  const committedEnd = Math.min(held.commit, held.tail);
  return from >= committedEnd
    ? { kind: "reset", base }
    : { kind: "keep", cut: committedEnd, next: from };
}
