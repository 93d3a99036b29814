// Brings what is known of one feed up to date: changes from where it stands, or a snapshot where
// they do not lead on (spec/controlplane.md §6, §11.2).

import type { FeedChanges, FeedSnapshot, ResyncReason } from "./feed_page.ts";

/** What a feed is kept in. */
export interface FollowedTable<Item, Change extends { readonly seq: number }> {
  readonly next: number | null;
  /** `false`: the snapshot is older than what is known. */
  applySnapshot(snapshot: FeedSnapshot<Item>, isReset: boolean): boolean;
  /** Why the page was not applied, or whether there is more. */
  applyChanges(page: FeedChanges<Change>): ResyncReason | { readonly hasMore: boolean };
}

/** Asks the control plane for `path`. */
export type Ask = <Answer>(path: string, waitMs?: number) => Promise<Answer>;

/**
 * Follows the feed `name` to its head; waits up to `waitMs` for a change when there is none.
 * Answers why there had to be another snapshot, if there had to be one.
 */
export async function followFeed<Item, Change extends { readonly seq: number }>(
  ask: Ask,
  name: string,
  table: FollowedTable<Item, Change>,
  waitMs: number,
): Promise<ResyncReason | null> {
  const snapshot = async (query: string, isReset: boolean) =>
    table.applySnapshot(await ask(`/v1/${name}/snapshot${query}`), isReset);
  if (table.next === null) await snapshot("", false);
  let fault: ResyncReason | null = null;
  for (let wait = waitMs;; wait = 0) {
    const query = `since=${table.next}${wait > 0 ? `&wait_ms=${wait}` : ""}`;
    const outcome = table.applyChanges(await ask(`/v1/${name}/changes?${query}`, wait));
    if (typeof outcome !== "string") {
      if (outcome.hasMore) continue;
      return fault;
    }
    // Once a round: who answers like this again will hardly do better at once.
    if (fault !== null) return fault;
    fault = outcome;
    const isReset = outcome === "sequence_reset";
    // An instance that is behind waits until it knows as much as this broker does.
    await snapshot(isReset ? "" : `?min_seq=${table.next}`, isReset);
  }
}
