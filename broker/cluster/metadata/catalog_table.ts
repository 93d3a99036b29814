// A broker's copy of one table of the control plane's catalog, updated from its change feed.

import { checkPage } from "./feed_page.ts";
import type { FeedChanges, FeedSnapshot, ResyncReason } from "./feed_page.ts";
import type { FollowedTable } from "./follow_feed.ts";

type Kind = "tenant" | "stream" | "cache" | "revocation";
type Names = Readonly<Record<string, string>>;

/** A feed change. The field named after the table holds the record, or `null` for a deletion. */
export interface CatalogChange {
  readonly seq: number;
  /** The changed record's key. For a tenant, the key's fields are on the change itself. */
  readonly key?: Names;
}

export class CatalogTable<Item extends object> implements FollowedTable<Item, CatalogChange> {
  /** Set on every change to the table; the consumer resets it to `false`. */
  changed = false;
  readonly #kind: Kind;
  /** Records that the control plane has deleted since the last `takeDeleted`. */
  #deleted: Item[] = [];
  /** Names changed since the last `takeChanged`, each with the record it had before the change. */
  readonly #touched = new Map<string, Item | undefined>();
  #items = new Map<string, Item>();
  #next: number | null = null;

  constructor(kind: Kind) {
    this.#kind = kind;
  }

  get next(): number | null {
    return this.#next;
  }

  get(names: Names): Item | undefined {
    return this.#items.get(this.#nameOf(names));
  }

  values(): IterableIterator<Item> {
    return this.#items.values();
  }

  /** The records that changed since the last call, in their previous and current versions. */
  takeChanged(): { before: Item[]; now: Item[] } {
    const before = [...this.#touched.values()].filter((item) => item !== undefined);
    const now = [...this.#touched.keys()].flatMap((name) => this.#items.get(name) ?? []);
    this.#touched.clear();
    return { before, now };
  }

  /** Includes the named record in the next `takeChanged`. */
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
   * Replaces all records. A record that the snapshot omits or replaces is no longer served, but
   * does not count as deleted, because the control plane may have lost its state.
   */
  applySnapshot({ items, next_seq }: FeedSnapshot<Item>, isReset = false): boolean {
    if (!isReset && next_seq < (this.#next ?? 0)) return false;
    for (const item of [...items, ...this.values()]) this.touch(item);
    this.#items = new Map(items.map((item) => [this.#nameOf(item), item]));
    this.#next = next_seq;
    this.changed = true;
    return true;
  }

  /** Loads cached records. The next snapshot replaces them, whatever its position. */
  restore(items: readonly Item[]): void {
    this.applySnapshot({ items, next_seq: 0 }, true);
    this.#next = null;
  }

  applyChanges(page: FeedChanges<CatalogChange>): ResyncReason | { readonly hasMore: boolean } {
    const checked = checkPage(this.#next, page);
    if (typeof checked === "string") return checked;
    for (const change of page.items) {
      const item = (change as unknown as Record<string, Item | null>)[this.#kind] ?? null;
      const name = this.#nameOf(change.key ?? change);
      this.touch(change.key ?? change);
      if (item === null) this.#delete(name);
      else this.#items.set(name, item);
      this.changed = true;
    }
    this.#next = checked.next;
    return { hasMore: checked.hasMore };
  }

  #delete(name: string): void {
    const item = this.#items.get(name);
    if (item !== undefined) this.#deleted.push(item);
    this.#items.delete(name);
  }

  /** Builds a record's map key by joining its names with `/`, which no name contains. */
  #nameOf(names: object): string {
    if (this.#kind === "revocation") return (names as Names)["id"]!;
    const { tenant_id, namespace, [this.#kind]: name } = names as Names;
    return this.#kind === "tenant" ? tenant_id! : `${tenant_id}/${namespace}/${name}`;
  }
}
