// One kind of thing in the control plane's catalog: tenants, streams, caches or revocations.

import { judgePage } from "./feed_page.ts";
import type { FeedChanges, FeedSnapshot, ResyncReason } from "./feed_page.ts";
import type { FollowedTable } from "./follow_feed.ts";

type Kind = "tenant" | "stream" | "cache" | "revocation";
type Names = Readonly<Record<string, string>>;

/** A change of a feed; the member named after the table holds the record, or `null`: it is gone. */
export interface CatalogChange {
  readonly seq: number;
  /** What names the record; a tenant's is in the change itself. */
  readonly key?: Names;
}

/** The records of one feed. */
export class CatalogTable<Item extends object> implements FollowedTable<Item, CatalogChange> {
  /** Whether there was a change since this was last set to `false`. */
  changed = false;
  readonly #kind: Kind;
  /** Records that the control plane deleted, since this was last taken. */
  #deleted: Item[] = [];
  /** Names that changed since this was last taken, each with the record that it had then. */
  readonly #touched = new Map<string, Item | undefined>();
  #items = new Map<string, Item>();
  #next: number | null = null;

  constructor(kind: Kind) {
    this.#kind = kind;
  }

  get next(): number | null {
    return this.#next;
  }

  /** The record of that name. */
  get(names: Names): Item | undefined {
    return this.#items.get(this.#nameOf(names));
  }

  /** Every record. */
  values(): IterableIterator<Item> {
    return this.#items.values();
  }

  /** The records that changed since the last call: as they were then, and as they are. */
  takeChanged(): { before: Item[]; now: Item[] } {
    const before = [...this.#touched.values()].filter((item) => item !== undefined);
    const now = [...this.#touched.keys()].flatMap((name) => this.#items.get(name) ?? []);
    this.#touched.clear();
    return { before, now };
  }

  /** Has the record of that name taken with the next change. */
  touch(names: object): void {
    const name = this.#nameOf(names);
    if (!this.#touched.has(name)) this.#touched.set(name, this.#items.get(name));
  }

  /** The records that were deleted since the last call. */
  takeDeleted(): Item[] {
    const deleted = this.#deleted;
    this.#deleted = [];
    return deleted;
  }

  /**
   * What a snapshot does not have, or has anew, is not served any more. Nobody said that it was
   * deleted: the control plane may have lost its state.
   */
  applySnapshot({ items, next_seq }: FeedSnapshot<Item>, isReset = false): boolean {
    if (!isReset && next_seq < (this.#next ?? 0)) return false;
    for (const item of [...items, ...this.values()]) this.touch(item);
    this.#items = new Map(items.map((item) => [this.#nameOf(item), item]));
    this.#next = next_seq;
    this.changed = true;
    return true;
  }

  /** Holds what was known before, which the next snapshot replaces whatever its position. */
  restore(items: readonly Item[]): void {
    this.applySnapshot({ items, next_seq: 0 }, true);
    this.#next = null;
  }

  applyChanges(page: FeedChanges<CatalogChange>): ResyncReason | { readonly hasMore: boolean } {
    const judged = judgePage(this.#next, page);
    if (typeof judged === "string") return judged;
    for (const change of page.items) {
      const item = (change as unknown as Record<string, Item | null>)[this.#kind] ?? null;
      const name = this.#nameOf(change.key ?? change);
      this.touch(change.key ?? change);
      if (item === null) this.#delete(name);
      else this.#items.set(name, item);
      this.changed = true;
    }
    this.#next = judged.next;
    return { hasMore: judged.hasMore };
  }

  #delete(name: string): void {
    const item = this.#items.get(name);
    if (item !== undefined) this.#deleted.push(item);
    this.#items.delete(name);
  }

  /** Names hold no `/`. */
  #nameOf(names: object): string {
    if (this.#kind === "revocation") return (names as Names)["id"]!;
    const { tenant_id, namespace, [this.#kind]: name } = names as Names;
    return this.#kind === "tenant" ? tenant_id! : `${tenant_id}/${namespace}/${name}`;
  }
}
