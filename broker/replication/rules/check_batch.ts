// What a follower makes of a batch before and after it has compared it with its own log
// (spec/replication.md §7.1). Pure. Rule: what an older generation wrote and is not known to be the
// leader's is compared before anything behind it is kept, and may be cut; nothing else is.

/** What a follower has of a log. */
export interface HeldLog {
  /** The oldest offset that is held. */
  readonly base: number;
  /** Offset of the next record. */
  readonly tail: number;
  /** One past the last record known to be committed. */
  readonly commit: number;
  /** The generation that wrote the newest record; 0 when there is none. */
  readonly newest: number;
  /** Everything below is the leader's too, by its batches or by the history of both logs. */
  readonly verified: number;
}

/** What to do with a batch. */
export type BatchVerdict =
  /** It cannot be compared: the leader goes on at `expected`. */
  | { readonly kind: "gap"; readonly expected: number }
  /** The records from `from` to before `to` are held: compare them, then append the rest. */
  | { readonly kind: "compare"; readonly from: number; readonly to: number };

/** Judges a batch of the records from `first` to before `end`, of which there is one at least. */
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
 * What a difference means. `cut`: the own records from there on were never acknowledged.
 * `below_commit`: the leader contradicts what is committed.
 */
export type Difference = "cut" | "conflict" | "below_commit";

/** Judges the first offset at which a leader's record is not the one that is held. */
export function checkDifference(held: HeldLog, generation: number, offset: number): Difference {
  const { commit, newest, verified } = held;
  if (offset < commit) return "below_commit";
  return newest < generation && offset >= verified ? "cut" : "conflict";
}

/** What a follower does when its leader asks it to begin anew. */
export type RebuildVerdict =
  /** Nothing is left that must stay: the log begins at `base`. */
  | { readonly kind: "reset"; readonly base: number }
  /** What is committed stays, and is compared from `next` on. */
  | { readonly kind: "keep"; readonly cut: number; readonly next: number };

/** Judges a rebuild of a log that begins at `base` on its leader (spec/replication.md §7.3). */
export function checkRebuild(held: HeldLog, base: number): RebuildVerdict {
  const from = Math.max(held.base, base);
  const kept = Math.min(held.commit, held.tail);
  return from >= kept ? { kind: "reset", base } : { kind: "keep", cut: kept, next: from };
}
