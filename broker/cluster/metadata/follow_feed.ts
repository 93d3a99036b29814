// Brings a table up to date with one feed: by its changes, or by a snapshot if they do not continue
// from the table's position (spec/controlplane.md §6, §11.2).

import type { FeedChanges, FeedSnapshot, ResyncReason } from "./feed_page.ts";

export interface FollowedTable<Item, Change extends { readonly seq: number }> {
  readonly next: number | null;
  /** Replaces the table's contents. Returns `false` if the snapshot is older than the table. */
  applySnapshot(snapshot: FeedSnapshot<Item>, isReset: boolean): boolean;
  /** Applies a page. Returns why a snapshot is needed instead, or whether more pages may follow. */
  applyChanges(page: FeedChanges<Change>): ResyncReason | { readonly hasMore: boolean };
}

export type Ask = <Answer>(path: string, waitMs?: number) => Promise<Answer>;

/**
 * Applies the feed `name` up to its latest change, waiting up to `waitMs` if there is none. If the
 * table had to be resynchronized from a snapshot, returns the reason.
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
    // Resynchronize at most once per round: an immediate retry would fail the same way.
    if (fault !== null) return fault;
    fault = outcome;
    const isReset = outcome === "sequence_reset";
    // `min_seq` makes a lagging control plane instance catch up with this table's position before
    // it returns a snapshot.
    await snapshot(isReset ? "" : `?min_seq=${table.next}`, isReset);
  }
}
