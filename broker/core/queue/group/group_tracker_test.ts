// Tests the limit on retrying records, nacks after a change of leader, suspended (parked) jobs, and
// that only listed transitions happen.

import { assertEquals, assertThrows } from "@std/assert";
import { CoreError } from "../../core_error.ts";
import { GroupTracker } from "./group_tracker.ts";

const DELAY_MS = 1000;
const MANY = 100_000;

Deno.test("only a lack of memory keeps a group with many retrying records from new ones", () => {
  const tail = MANY + 10;
  const settings = { maxAttempts: 5, maxInFlight: MANY };
  let hasRoom = true;
  const observer = { changed() {}, trimmed() {}, hasRoom: () => hasRoom };
  const start = { committed: 0, inheritedBelow: 0, owed: [] };
  const tracker = new GroupTracker({ ...start, ...settings }, observer);
  const holder = { connection: 1, member: null };
  const claim = (max: number, nowMs = 0) => {
    const request = { nowMs, tail, max, visibilityMs: 100, holder, reclaim: false };
    const { claims, capped } = tracker.claim(request);
    return { offsets: claims.map(({ offset }) => offset), capped };
  };
  const { offsets } = claim(MANY);
  for (const offset of offsets) tracker.release({ offset, attempts: 1 }, DELAY_MS, 0);
  hasRoom = false;
  assertEquals([tracker.hasWork(tail), claim(2)], [false, { offsets: [], capped: true }]);
  hasRoom = true;
  assertEquals([tracker.hasWork(tail), claim(1).offsets], [true, [MANY]]);
  tracker.release({ offset: MANY, attempts: 1 }, 0, 0);
  hasRoom = false;
  assertEquals(claim(1).offsets, [MANY], "delivery continues");
  assertEquals(claim(2, 2 * DELAY_MS).offsets, [0, 1]);
});

Deno.test("a new leader accepts one nack for a record that the old leader delivered", () => {
  const settings = { maxAttempts: 5, maxInFlight: 10 };
  const tracker = new GroupTracker({ committed: 0, inheritedBelow: 1, owed: [], ...settings });
  const holder = { connection: 1, member: null };
  const claim = (nowMs: number) =>
    tracker.claim({ nowMs, tail: 1, max: 1, visibilityMs: 100, holder, reclaim: false }).claims;
  const answers = [2, 1, 1].map((attempts) =>
    tracker.release({ offset: 0, attempts }, DELAY_MS, 0)
  );
  assertEquals(answers, ["stale", "owed", "stale"]);
  assertEquals([claim(DELAY_MS - 1), claim(DELAY_MS)], [[], [{ offset: 0, attempts: 2 }]]);
});

Deno.test("sleeping jobs do not count as in flight, and a woken job is runnable again", () => {
  const settings = { maxAttempts: 1, maxInFlight: 1 };
  const tracker = new GroupTracker({ committed: 0, inheritedBelow: 0, owed: [], ...settings });
  const holder = { connection: 1, member: null };
  const request = { nowMs: 0, tail: Infinity, max: 1, visibilityMs: 100, holder, reclaim: false };
  for (let offset = 0; offset <= MANY; offset++) {
    assertEquals(tracker.claim({ ...request, token: 1 }).claims[0]?.offset, offset);
    tracker.park({ offset, attempts: 1 }, { delayMs: DELAY_MS, wakes: 1 }, 0);
  }
  assertEquals(tracker.firstUnparked, MANY + 1);
  tracker.wake(7, 1);
  assertEquals(tracker.firstUnparked, 7);
});

function withClaims(max: number) {
  const settings = { maxAttempts: 5, maxInFlight: 10 };
  const tracker = new GroupTracker({ committed: 0, inheritedBelow: 0, owed: [], ...settings });
  const holder = { connection: 1, member: null };
  const request = { nowMs: 0, tail: max, max, visibilityMs: 100, holder, reclaim: false };
  return { tracker, claims: tracker.claim(request).claims };
}

Deno.test("an abandoned poll does not undo a nack or dead letter that has ended its claim", () => {
  const { tracker, claims } = withClaims(3);
  tracker.release({ offset: 0 }, DELAY_MS, 0);
  tracker.bury(1);
  tracker.takeBack(claims, "refund");
  assertEquals(claims.map(({ offset }) => tracker.stateOf(offset)), [
    "retrying",
    "buried",
    "ready",
  ]);
});

Deno.test("B15 a transition that is not listed is refused, and changes nothing", () => {
  const { tracker } = withClaims(2);
  tracker.finish(1);
  assertThrows(() => tracker.redrive(0), CoreError, "B15");
  assertThrows(() => tracker.bury(1), CoreError, "B15");
  assertEquals([tracker.stateOf(0), tracker.stateOf(1)], ["claimed", "finished"]);
  tracker.verify();
});
