// Selects records by subject for the readers of one shard (spec/semantics.md §4.10). Each record is
// looked up once, however many readers there are, and copied at most twice for all their queues.

import { Deferred, type Delivery, type Envelope } from "./envelope.ts";
import { RECORD_PREFIX_BYTES, skipRecords } from "./record_batch.ts";
import { SubjectTree } from "./subject_tree.ts";

/** A record that more audiences match is shared between them instead of copied for each. */
const MAX_COPIES = 2;

/** The readers that have the same filters. */
interface Audience<Reader> {
  readonly filters: readonly string[];
  readonly readers: Set<Reader>;
  /** The matches in the current batch, as `Envelope.select` takes them. */
  matches: number[] | null;
}

/** Readers with subject filters. */
export class SubjectReaders<Reader> {
  readonly #tree = new SubjectTree<Audience<Reader>>();
  readonly #audiences = new Map<string, Audience<Reader>>();
  readonly #audienceOf = new Map<Reader, Audience<Reader>>();
  /** The audiences with matches in the current batch. */
  #matched: Audience<Reader>[] = [];
  /** The record that is being looked up: its offset, and where its payload and its block begin. */
  #offset = 0;
  #bodyAt = 0;
  #blockAt = 0;
  /** How many audiences match that record, and the most that matched one of the batch. */
  #copies = 0;
  #maxCopies = 0;

  get size(): number {
    return this.#audienceOf.size;
  }

  add(reader: Reader, filters: readonly string[]): void {
    const name = JSON.stringify(filters);
    let audience = this.#audiences.get(name);
    if (audience === undefined) {
      this.#audiences.set(name, audience = { filters, readers: new Set(), matches: null });
      for (const filter of filters) this.#tree.add(filter, audience);
    }
    audience.readers.add(reader);
    this.#audienceOf.set(reader, audience);
  }

  /** Removes a reader, if it was added. May be called during `offer`. */
  remove(reader: Reader): void {
    const audience = this.#audienceOf.get(reader);
    if (audience === undefined) return;
    this.#audienceOf.delete(reader);
    audience.readers.delete(reader);
    if (audience.readers.size > 0) return;
    this.#audiences.delete(JSON.stringify(audience.filters));
    for (const filter of audience.filters) this.#tree.remove(filter, audience);
  }

  /** Calls `take` for each reader that has matches in `delivery`, with one batch of all of them. */
  offer(delivery: Delivery, take: (reader: Reader, selected: Envelope | Deferred) => void): void {
    const { envelope, blocks, base, count } = delivery;
    if (blocks === null) return;
    this.#bodyAt = delivery.bodyStart;
    this.#blockAt = this.#maxCopies = 0;
    for (this.#offset = base; this.#offset < base + count; this.#offset++) {
      const blockEnd = skipRecords(blocks, this.#blockAt, 1);
      this.#copies = 0;
      matchBlock(this.#tree, blocks, this.#blockAt + RECORD_PREFIX_BYTES, blockEnd, this.#note);
      this.#bodyAt = skipRecords(envelope.storage, this.#bodyAt, 1);
      this.#blockAt = blockEnd;
    }
    const matched = this.#matched;
    if (matched.length > 0) this.#matched = [];
    const shared = this.#maxCopies > MAX_COPIES
      ? share(delivery, matched.map(({ matches }) => matches!))
      : null;
    for (let at = 0; at < matched.length; at++) {
      const audience = matched[at]!;
      const selected = shared?.[at] ?? envelope.select(audience.matches!, blocks);
      audience.matches = null;
      for (const reader of audience.readers) take(reader, selected);
    }
  }

  readonly #note = (audience: Audience<Reader>): void => {
    const { matches } = audience;
    if (matches === null) {
      audience.matches = [this.#offset, this.#bodyAt, this.#blockAt];
      this.#matched.push(audience);
    } else if (matches[matches.length - 3] !== this.#offset) {
      matches.push(this.#offset, this.#bodyAt, this.#blockAt);
    } else return;
    this.#maxCopies = Math.max(this.#maxCopies, ++this.#copies);
  };
}

/**
 * Selects each audience's matches. Records that the same audiences match are copied once, into one
 * part, so a queue has neither a copy of its own nor a record that it does not match.
 */
function share(
  { envelope, blocks, base, count }: Delivery,
  audiences: readonly (readonly number[])[],
): (Envelope | Deferred)[] {
  // Each audience splits every part into the records that it matches and the others.
  const partOf = new Uint32Array(count);
  const renamed = new Map<number, number>();
  let names = 0;
  for (const matches of audiences) {
    renamed.clear();
    for (let at = 0; at < matches.length; at += 3) {
      const part = partOf[matches[at]! - base]!;
      if (!renamed.has(part)) renamed.set(part, ++names);
      partOf[matches[at]! - base] = renamed.get(part)!;
    }
  }
  const copies = new Map<number, Envelope>();
  return audiences.map((matches) => {
    const own = new Map<number, number[]>();
    for (let at = 0; at < matches.length; at += 3) {
      const part = partOf[matches[at]! - base]!;
      if (!own.has(part)) own.set(part, []);
      if (!copies.has(part)) own.get(part)!.push(matches[at]!, matches[at + 1]!, matches[at + 2]!);
    }
    for (const [part, records] of own) {
      if (records.length > 0) copies.set(part, envelope.select(records, blocks!));
    }
    return together(Array.from(own.keys(), (part) => copies.get(part)!));
  });
}

/** A function of its own, so that the closure retains nothing but `parts`. */
function together(parts: readonly Envelope[]): Envelope | Deferred {
  return parts.length === 1 ? parts[0]! : new Deferred(parts, () => parts);
}

/** Returns a test of whether the key in a record's block matches one of `filters`. */
export function blockMatcher(filters: readonly string[]): (block: Uint8Array) => boolean {
  const tree = new SubjectTree<null>();
  for (const filter of filters) tree.add(filter, null);
  let isMatch = false;
  const note = () => void (isMatch = true);
  return (block) => {
    isMatch = false;
    matchBlock(tree, block, 0, block.length, note);
    return isMatch;
  };
}

/** Looks up the key of the block in `bytes[start, end)`, if it has one (spec/wire.md §5.7). */
function matchBlock<Value>(
  tree: SubjectTree<Value>,
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (value: Value) => void,
): void {
  if (start === end || bytes[start] !== 1) return;
  const keyEnd = Math.min(end, skipRecords(bytes, start + 1, 1));
  if (keyEnd > start + 1 + RECORD_PREFIX_BYTES) {
    tree.match(bytes, start + 1 + RECORD_PREFIX_BYTES, keyEnd, visit);
  }
}
