// This broker's view of the shard assignments (spec/controlplane.md §6, §11.3). Rule: a shard's
// generation never decreases.

import type { Assignment, AssignmentChange, AssignmentKey } from "./assignment.ts";
import { shardText } from "./assignment.ts";
import { checkPage } from "./feed_page.ts";
import type { FeedChanges, FeedSnapshot, ResyncReason } from "./feed_page.ts";
import type { FollowedTable } from "./follow_feed.ts";

/** The assignments, and their position in the feed. */
export class AssignmentTable implements FollowedTable<Assignment, AssignmentChange> {
  /** Shards whose assignment has changed, by `shardText`. The consumer deletes entries. */
  readonly changed: Map<string, AssignmentKey> = new Map();
  #held = new Map<string, Assignment>();
  #next: number | null = null;

  get next(): number | null {
    return this.#next;
  }

  get size(): number {
    return this.#held.size;
  }

  get(key: AssignmentKey): Assignment | undefined {
    return this.#held.get(shardText(key));
  }

  /** Every assignment, in no order. */
  values(): IterableIterator<Assignment> {
    return this.#held.values();
  }

  /**
   * Replaces all assignments. A snapshot from before the known position is refused unless the feed
   * was reset (`isReset`), because a lagging instance would revert assignments.
   */
  applySnapshot(snapshot: FeedSnapshot<Assignment>, isReset = false): boolean {
    if (!isReset && snapshot.next_seq < (this.#next ?? 0)) return false;
    const before = this.#held;
    this.#held = new Map(snapshot.items.map((item) => [shardText(item), item]));
    this.#next = snapshot.next_seq;
    for (const [text, held] of before) if (!this.#held.has(text)) this.changed.set(text, held);
    for (const [text, after] of this.#held) {
      if (before.get(text)?.generation !== after.generation) this.changed.set(text, after);
    }
    return true;
  }

  /** Loads cached assignments. The next snapshot replaces them, whatever its position. */
  restore(items: readonly Assignment[]): void {
    this.applySnapshot({ items, next_seq: 0 }, true);
    this.#next = null;
  }

  applyChanges(page: FeedChanges<AssignmentChange>): ResyncReason | { readonly hasMore: boolean } {
    const checked = checkPage(this.#next, page);
    if (typeof checked === "string") return checked;
    for (const { key, assignment, op } of page.items) {
      const text = shardText(key);
      const before = this.#held.get(text)?.generation ?? 0;
      if (op === "unassigned" || assignment === null) {
        // A removal has no generation, so the feed's order decides.
        if (!this.#held.delete(text)) continue;
      } else if (assignment.generation > before) this.#held.set(text, assignment);
      else continue;
      this.changed.set(text, key);
    }
    this.#next = checked.next;
    return { hasMore: checked.hasMore };
  }
}
