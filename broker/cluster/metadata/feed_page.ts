// What a page of a feed leads to (spec/controlplane.md §6). Rule: a feed that has a hole or has
// begun anew is never applied: only a snapshot closes the hole.

/** An answer of a snapshot route. */
export interface FeedSnapshot<Item> {
  readonly items: readonly Item[];
  readonly next_seq: number;
}

/** An answer of a change feed. */
export interface FeedChanges<Change extends { readonly seq: number }> {
  readonly items: readonly Change[];
  readonly next_seq: number;
}

/** Why the feed alone does not lead on: changes were evicted, or its numbering began anew. */
export type ResyncReason = "gap_in_history" | "sequence_reset";

/** Where to go on after a page that was asked for with `since`; or why it must not be applied. */
export function checkPage(
  since: number | null,
  { items, next_seq }: FeedChanges<{ readonly seq: number }>,
): ResyncReason | { readonly next: number; readonly hasMore: boolean } {
  const first = items[0]?.seq ?? next_seq;
  if (since === null || first > since) return "gap_in_history";
  if (next_seq < since) return "sequence_reset";
  // A page does not say whether it was cut: the last entry is what counts, and the end is empty.
  const last = items.at(-1);
  return last === undefined
    ? { next: next_seq, hasMore: false }
    : { next: last.seq + 1, hasMore: true };
}
