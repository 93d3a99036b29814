// A reader of a mirror's changes receives every change while it keeps up, and otherwise only the
// latest per key.

import { assertEquals, assertRejects } from "@std/assert";
import { ChangeReader } from "./change_reader.ts";
import type { CacheChange } from "./mirror_state.ts";

const a = new Uint8Array([1]);
const b = new Uint8Array([2]);

function change(
  key: string,
  value: Uint8Array | null,
  previous: Uint8Array | undefined,
): CacheChange {
  return { key, value, previous };
}

Deno.test("a waiting reader of a mirror's changes gets them in order", async () => {
  const reader = new ChangeReader(() => undefined);
  const waiting = [reader.next(), reader.next()];
  reader.push(change("k", a, undefined));
  reader.push(change("k", b, a));
  assertEquals((await Promise.all(waiting)).map(({ value }) => value), [
    change("k", a, undefined),
    change("k", b, a),
  ]);
});

Deno.test("a slow mirror reader gets only each key's net change since its last read", async () => {
  const reader = new ChangeReader(() => undefined);
  reader.push(change("k", a, undefined));
  reader.push(change("gone", a, undefined));
  reader.push(change("k", b, a));
  reader.push(change("gone", null, a));
  reader.push(change("old", null, a));
  assertEquals(reader.pending, 2);
  reader.end(null);
  assertEquals((await reader.next()).value, change("k", b, undefined));
  assertEquals((await reader.next()).value, change("old", null, a));
  assertEquals(await reader.next(), { done: true, value: undefined });
});

Deno.test("a reader throws the mirror's failure once, after the queued changes", async () => {
  const reader = new ChangeReader(() => undefined);
  const failure = new Error("lost");
  reader.push(change("k", a, undefined));
  reader.end(failure);
  reader.end(null);
  assertEquals((await reader.next()).done, false);
  assertEquals(await assertRejects(() => reader.next()), failure);
  assertEquals((await reader.next()).done, true);
});

Deno.test("a change reader that stops iterating tells its mirror and takes no more", async () => {
  const ended: ChangeReader[] = [];
  const reader = new ChangeReader((who) => ended.push(who));
  const waiting = reader.next();
  await reader.return();
  reader.push(change("k", a, undefined));
  assertEquals([(await waiting).done, (await reader.next()).done, reader.pending], [true, true, 0]);
  assertEquals(ended, [reader]);
});
