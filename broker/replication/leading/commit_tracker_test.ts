// Tests when a write to a replicated shard is acknowledged, times out or fails. The test controls
// the leader and the time.

import { assertEquals, assertRejects } from "@std/assert";
import { CommitUnknownError } from "../../core/mod.ts";
import { NotLeadingError } from "../replica_setup.ts";
import { CommitTracker } from "./commit_tracker.ts";

/** A commit tracker with a fake replica and clock, both controlled by the test. */
function committer() {
  const timers: { delayMs: number; run: () => void }[] = [];
  const commits: PromiseWithResolvers<void>[] = [];
  const stalls: boolean[] = [];
  const replica = {
    committed: () => 7,
    isInTransit: () => false,
    isQuorum: true,
    commit() {
      commits.push(Promise.withResolvers<void>());
      return commits.at(-1)!.promise;
    },
    confirm: () => commits.at(-1)!.promise,
  };
  const later = (delayMs: number, run: () => void) => {
    const timer = { delayMs, run };
    timers.push(timer);
    return () => void timers.splice(timers.indexOf(timer), 1);
  };
  const failed = { timed_out: 0, not_leading: 0 };
  const committer = new CommitTracker(replica, "stream", later, 5000, failed);
  committer.onStalled = () => stalls.push(committer.isStalled);
  const elapse = () => {
    const { delayMs, run } = timers.shift()!;
    run();
    return delayMs;
  };
  return { committer, commits, stalls, timers, elapse, failed, replica };
}

Deno.test("commit tracker: a write that commits in time leaves no timer or stall", async () => {
  const { committer: its, commits, stalls, timers } = committer();
  const done = its.commit({ next: 8 });
  commits[0]!.resolve();
  await done;
  assertEquals([its.durable, stalls, timers], [7, [], []]);
});

Deno.test("commit tracker: a slow commit marks the shard stalled, then times out", async () => {
  const { committer: its, commits, stalls, elapse, failed } = committer();
  const late = its.commit({ next: 8 });
  assertEquals([elapse(), elapse()], [1000, 4000]);
  const { code, verdict } = await assertRejects(() => late, CommitUnknownError);
  assertEquals(code, "quorum_timeout");
  assertEquals([stalls, failed], [[true], { timed_out: 1, not_leading: 0 }]);
  commits[0]!.resolve();
  await verdict;
  assertEquals(stalls, [true, false], "the others answer again");
});

Deno.test("commit tracker: a failure after the timeout is no unhandled rejection", async () => {
  const { committer: its, commits, elapse } = committer();
  const late = its.commit({ next: 8 });
  elapse();
  elapse();
  await assertRejects(() => late, CommitUnknownError, "timed out");
  commits[0]!.reject(new NotLeadingError(true));
  // An unhandled rejection would end the process in this turn.
  await new Promise((resolve) => setTimeout(resolve));
});

Deno.test("commit tracker: a write pending at leadership loss has an unknown outcome", async () => {
  const { committer: its, commits, timers, failed } = committer();
  const lost = its.commit({ next: 8 });
  commits[0]!.reject(new NotLeadingError(true));
  assertEquals((await assertRejects(() => lost, CommitUnknownError)).code, "leadership_lost");
  assertEquals([timers, failed.not_leading], [[], 1]);
});

Deno.test("commit tracker: a leadership that is not confirmed in time counts as lost", async () => {
  const { committer: its, commits, elapse, timers } = committer();
  commits.push(Promise.withResolvers<void>());
  const cutOff = assertRejects(() => its.confirm(), CommitUnknownError);
  assertEquals(elapse(), 5000);
  assertEquals((await cutOff).code, "leadership_lost");
  const replaced = assertRejects(() => its.confirm(), CommitUnknownError);
  commits[0]!.reject(new NotLeadingError(false));
  assertEquals((await replaced).code, "leadership_lost");
  assertEquals(timers, []);
});

Deno.test("commit tracker: a write times out only when replication stops moving", async () => {
  const { committer: its, elapse, failed, replica } = committer();
  const late = its.commit({ next: 9 });
  elapse();
  replica.committed = () => 8;
  elapse();
  replica.isInTransit = () => true;
  assertEquals([elapse(), elapse(), failed.timed_out], [4000, 1000, 0]);
  replica.isInTransit = () => false;
  elapse();
  await assertRejects(() => late, CommitUnknownError, "timed out");
});
