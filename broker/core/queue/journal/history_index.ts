// An in-memory index of the journal entries that hold job history, called parts. Small parts are
// merged, so the index needs about one `Part` per 1,024 jobs or per 256 KiB of results.

import { pageOf, SEPARATOR } from "./journal_format.ts";
import { describePart, type Part } from "./history_format.ts";

const NONE: readonly Part[] = [];

/** The index of one journal's job history entries (parts). */
export class HistoryIndex {
  /** History entries by group (`ownerKey`) and offset range, in sequence number order. */
  readonly owners: Map<string, Map<number, Part[]>> = new Map();
  /** The highest sequence number given to a history entry, including entries not yet committed. */
  lastSequence = 0;
  /** Number of history entries. */
  size = 0;

  /** The journal key for a new history entry of group `owner` in offset range `page`. */
  nextKey(owner: string, page: number): string {
    return [owner, page, ++this.lastSequence].join(SEPARATOR);
  }

  /** The history entries that may have events of the job at `offset`. */
  partsAt(owner: string, offset: number): readonly Part[] {
    return this.owners.get(owner)?.get(pageOf(offset)) ?? NONE;
  }

  /** Applies a put or a delete. @throws {SyntaxError} */
  apply(key: string, value: Uint8Array | null): void {
    const last = key.lastIndexOf(SEPARATOR);
    const end = key.lastIndexOf(SEPARATOR, last - 1);
    const owner = key.slice(0, end);
    const page = Number(key.slice(end + 1, last));
    const sequence = Number(key.slice(last + 1));
    if (!Number.isSafeInteger(page + sequence)) throw new SyntaxError("not a key of a job history");
    this.lastSequence = Math.max(this.lastSequence, sequence);
    const pages = this.owners.get(owner) ?? new Map<number, Part[]>();
    const parts = pages.get(page) ?? [];
    let at = parts.length;
    while (at > 0 && parts[at - 1]!.sequence >= sequence) at--;
    const replaced = parts[at]?.sequence === sequence ? 1 : 0;
    this.size += (value === null ? 0 : 1) - replaced;
    if (value === null) parts.splice(at, replaced);
    else parts.splice(at, replaced, describePart(key, sequence, value));
    if (parts.length > 0) pages.set(page, parts);
    else pages.delete(page);
    if (pages.size > 0) this.owners.set(owner, pages);
    else this.owners.delete(owner);
  }
}
