// No job waits for ever beside workflows that keep resuming, and keys keep their limits
// (spec/jobs.md §4).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, claim, keyed } from "../testing/job_fixture.ts";
import { GroupTracker } from "./group_tracker.ts";

Deno.test("every job that has a slot keeps running, although all resume at once", async () => {
  const scenes = fc.record({
    keys: fc.array(fc.constantFrom(null, 1, 2, 3), { minLength: 1, maxLength: 10 }),
    perKey: fc.constantFrom(null, Infinity, 1, 2, 20),
    countsOnlyRunning: fc.boolean(),
    isScarce: fc.boolean(),
    slots: fc.integer({ min: 1, max: 3 }),
    isReserved: fc.boolean(),
  });
  await fc.assert(fc.property(scenes, (scene) => {
    const { keys, perKey, countsOnlyRunning, isScarce, slots, isReserved } = scene;
    let nowMs = 0;
    const start = { committed: 0, inheritedBelow: 0, owed: [], maxAttempts: 5, maxInFlight: 99 };
    const tracker = new GroupTracker(start, {
      changed() {},
      trimmed() {},
      mayPostpone: () => !isScarce,
      reservationOf: () => isReserved ? { worker: 2, untilMs: nowMs + 3 } : undefined,
    });
    tracker.setRules({ attempts: undefined, concurrency: Infinity, perKey, countsOnlyRunning });
    keys.forEach((key, at) => tracker.subqueues?.place(at, key && Uint8Array.of(key), 0, false));
    const holder = { connection: 1, member: null };
    const request = { tail: keys.length, max: 1, visibilityMs: 1e6, holder, reclaim: false };
    const hasSlot = (at: number, others: readonly number[]) =>
      keys[at] === null ||
      others.filter((other) => keys[other] === keys[at]).length < (perKey ?? Infinity);
    const running: number[] = [];
    const ranLate = new Set<number>();
    for (; nowMs < 1200; nowMs++) {
      const [claimed] = tracker.claim({ ...request, nowMs, token: 1 }).claims;
      if (claimed !== undefined) {
        assert(hasSlot(claimed.offset, running));
        running.push(claimed.offset);
        if (nowMs >= 1000) ranLate.add(claimed.offset);
      }
      if (claimed !== undefined && running.length < slots) continue;
      const offset = running.shift();
      if (offset !== undefined) tracker.park({ offset }, { delayMs: 1, wakes: 0 }, nowMs);
    }
    tracker.verify();
    const all = [...keys.keys()];
    assertEquals(
      ranLate,
      new Set(all.filter((at) => countsOnlyRunning || hasSlot(at, all.slice(0, at)))),
    );
  }));
});

Deno.test("only key_slots frees the key of a retrying job, also after a crash", async () => {
  const world = await GroupWorld.open();
  await add(world, ...[0, 1, 2].map((at) => keyed(`${at}`, "a")));
  await world.groups.configure("workers", { key_concurrency: 1 });
  await claim(world, 3);
  await world.group().nack({ offset: 0, attempts: 1 }, 60_000);
  assertEquals((await claim(world, 3)).got, "");
  await world.groups.configure("workers", { key_slots: "running" });
  await world.crash();
  assertEquals((await claim(world, 3)).got, "1#1");
  await world.group().ack({ offset: 1 });
  await world.groups.configure("workers", { key_slots: "started" });
  assertEquals((await claim(world, 3)).got, "");
  assertEquals(world.group().policy.settings.key_slots, undefined);
  await world.close();
});
