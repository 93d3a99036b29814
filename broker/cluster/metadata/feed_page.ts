// Checks whether a page of a change feed can be applied (spec/controlplane.md §6). Rule: after a
// gap or a reset, only a snapshot is applied.

export interface FeedSnapshot<Item> {
  readonly items: readonly Item[];
  readonly next_seq: number;
}

export interface FeedChanges<Change extends { readonly seq: number }> {
  readonly items: readonly Change[];
  readonly next_seq: number;
}

/** Why a snapshot is needed: changes were evicted, or the feed's numbering was reset. */
export type ResyncReason = "gap_in_history" | "sequence_reset";

/** The position after a page that was requested with `since`, or why it must not be applied. */
export function checkPage(
  since: number | null,
  { items, next_seq }: FeedChanges<{ readonly seq: number }>,
): ResyncReason | { readonly next: number; readonly hasMore: boolean } {
  const first = items[0]?.seq ?? next_seq;
  if (since === null || first > since) return "gap_in_history";
  if (next_seq < since) return "sequence_reset";
  // The response does not say whether more changes exist, so continue after its last entry until a
  // page is empty.
  const last = items.at(-1);
  return last === undefined
    ? { next: next_seq, hasMore: false }
    : { next: last.seq + 1, hasMore: true };
}
