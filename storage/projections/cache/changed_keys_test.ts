// `ChangedKeys` beside a scan of the same changes.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { ChangedKeys, type KeyFilter } from "./changed_keys.ts";

/** A log with one change of each of `keys`, which is read in pages of 100 and counts its reads. */
function sourceOf(keys: string[]) {
  return {
    base: 0,
    read: 0,
    get frontier() {
      return keys.length;
    },
    changes(from: number, until: number) {
      const next = Math.min(until, from + 100);
      this.read += next - from;
      return Promise.resolve({ changes: keys.slice(from, next).map((key) => ({ key })), next });
    },
  };
}

/** The offsets from `from` on that a replay would read. */
async function offsetsRead(changed: ChangedKeys, filter: KeyFilter, from: number, until: number) {
  const offsets = new Set<number>();
  while (from < until) {
    const { next, mayMatch } = await changed.look(filter, from, until);
    for (; from < next; from++) if (mayMatch) offsets.add(from);
  }
  return offsets;
}

Deno.test("a replay skips no matching change, also while the log grows", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "b", "é", "\u{1f600}"), maxLength: 4 });
  const filter = fc.oneof(fc.record({ key: text }), fc.record({ prefix: text }));
  const step = fc.record({ key: text, others: fc.nat(300), filter, back: fc.nat(600) });
  await fc.assert(fc.property(fc.array(step, { maxLength: 12 }), async (steps) => {
    const keys: string[] = [];
    const changed = new ChangedKeys(sourceOf(keys));
    for (const { key, others, filter, back } of steps) {
      keys.push(key, ...Array<string>(others).fill("other"));
      const from = Math.max(0, keys.length - back);
      const read = await offsetsRead(changed, filter, from, keys.length);
      const matches = (key: string) =>
        "key" in filter ? key === filter.key : key.startsWith(filter.prefix);
      assertEquals(keys.filter((key, at) => at >= from && matches(key) && !read.has(at)), []);
    }
  }));
});

Deno.test("many quiet watches read the log once, and again only after an idle period", async () => {
  const source = sourceOf(Array.from({ length: 2000 }, (_, at) => `busy:${at}`));
  const changed = new ChangedKeys(source);
  const replay = (at: number) => offsetsRead(changed, { prefix: `quiet:${at}` }, 0, 2000);
  const replays = await Promise.all(Array.from({ length: 20 }, (_, at) => replay(at)));
  assertEquals([source.read, replays.filter(({ size }) => size > 0)], [2000, []]);
  changed.sweep();
  changed.sweep();
  await replay(0);
  assertEquals(source.read, 4000);
});
