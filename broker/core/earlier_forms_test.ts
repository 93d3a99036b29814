// The committers of earlier releases still commit.

import type { LogCommitter } from "@felix/storage";
import { assertEquals, assertStrictEquals } from "@std/assert";
import { asCommitter, asJournalLeader, asLedCache, type KeptCache } from "./earlier_forms.ts";

const keeper = (): LogCommitter => ({
  commit: () => Promise.resolve(),
  secure: () => Promise.resolve(),
});

Deno.test("a committer with only `commit` reports its outcome and its progress", async () => {
  const failure = new RangeError("too far");
  const given = {
    durable: 0,
    commit({ next }: { next: number }) {
      if (next > 5) return Promise.reject(failure);
      this.durable = next;
      return Promise.resolve();
    },
  };
  const committer = asCommitter(given);
  const outcome = (next: number) => new Promise((done) => committer.whenCommitted(next, done));
  assertEquals([await outcome(3), committer.durable], [null, 3]);
  assertStrictEquals(await outcome(6), failure);
});

Deno.test("keepers become the committers of a journal and of a cache", async () => {
  const secured: number[] = [];
  const keepers = { group_cursors: keeper(), group_dead_letters: keeper() };
  const journal = asJournalLeader({
    open: () => Promise.reject(new RangeError("no log")),
    keepers,
    secureStream: (next) => Promise.resolve(void secured.push(next)),
  });
  await journal.committer("stream").secure(7);
  assertEquals(secured, [7]);
  assertStrictEquals(journal.committer("group_cursors"), keepers.group_cursors);

  const kept = { cache: { keeper: keeper() }, counters: { keeper: keeper() } } as KeptCache;
  assertStrictEquals(asLedCache(kept).counters.committer, kept.counters.keeper);
});
