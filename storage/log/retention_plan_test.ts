// What a retention pass decides, for logs whose records have times in any order.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { type AgeLimit, ageLimitAt, ExpiredPrefix } from "./expired_prefix.ts";
import { retainedBytes, type RetentionPolicy } from "./retention.ts";
import { planRetention, type RetainedLog, type RetainedSegment } from "./retention_plan.ts";

const NOW_MICROS = 100;
const RECORD_BYTES = 10;

/** The time of a record; 0 is unknown, and some times are in the future. */
const time = fc.oneof(fc.nat(40), fc.nat(120));
const anyScene = fc.record({
  sealed: fc.array(fc.array(time, { minLength: 1, maxLength: 6 }), { maxLength: 4 }),
  active: fc.array(time, { maxLength: 6 }),
  policy: fc.record({
    maxBytes: fc.integer({ min: 1, max: 300 }),
    maxAgeMicros: fc.integer({ min: 1, max: 100 }),
  }, { requiredKeys: [] }),
  hiddenBelow: fc.oneof(fc.constant(0), fc.nat(20)),
  isErasureDue: fc.boolean(),
  isShortOfSpace: fc.constant(false),
  oversizeBelow: fc.oneof(fc.constant(0), fc.nat(20)),
  /** The times of earlier passes, whose clock may have been ahead. */
  earlierMicros: fc.array(fc.nat(200), { maxLength: 3 }),
  keepFrom: fc.oneof(fc.constant(Infinity), fc.nat(20)),
});
type Scene = typeof anyScene extends fc.Arbitrary<infer Value> ? Value : never;

function timesOf({ sealed, active }: Scene): number[] {
  return [...sealed.flat(), ...active];
}

function overdueBelowOf(scene: Scene): number {
  const { maxAgeMicros } = scene.policy;
  if (maxAgeMicros === undefined) return 0;
  const prefix = new ExpiredPrefix(0);
  const read = (limit: AgeLimit): void => {
    for (;;) {
      const micros = timesOf(scene)[prefix.unread(limit) ?? Infinity];
      if (micros === undefined) return;
      prefix.observe(micros, limit);
    }
  };
  for (const micros of [...scene.earlierMicros, NOW_MICROS]) read(ageLimitAt(micros, maxAgeMicros));
  return prefix.overdueBelow(ageLimitAt(NOW_MICROS, maxAgeMicros));
}

function logOf(scene: Scene): RetainedLog {
  let next = 0;
  const segmentOf = (times: number[]): RetainedSegment => {
    const base = next;
    next += times.length;
    const bytes = RECORD_BYTES * times.length;
    const latestMicros = Math.max(0, ...times);
    return { base, next, bytes, newestTimestampMicros: times.at(-1) ?? 0, latestMicros };
  };
  const sealed = scene.sealed.map(segmentOf);
  const active = segmentOf(scene.active);
  const sinceMicros = scene.active[0] ?? 0;
  return { ...scene, sealed, active, sinceMicros, overdueBelow: overdueBelowOf(scene) };
}

function isExpired(micros: number, { maxAgeMicros = Infinity }: RetentionPolicy): boolean {
  return micros > 0 && NOW_MICROS - micros > maxAgeMicros;
}

async function check(assertion: (scene: Scene, log: RetainedLog) => void): Promise<void> {
  const property = fc.property(anyScene, (scene) => assertion(scene, logOf(scene)));
  await fc.assert(property, { numRuns: 3000 });
}

Deno.test("retention keeps each record that must stay, and the active segment", async () => {
  await check(({ policy, keepFrom }, log) => {
    const { base } = planRetention(log, policy, NOW_MICROS, keepFrom);
    assert(base <= Math.min(keepFrom, log.active.base));
  });
});

Deno.test("a whole segment goes by its greatest time, the size limit or a trim", async () => {
  await check(({ policy, keepFrom }, log) => {
    const { maxBytes = Infinity } = policy;
    const firstRetained = log.sealed.find(({ base, next, newestTimestampMicros, latestMicros }) => {
      const isOversize = RECORD_BYTES * (log.active.next - base) > maxBytes &&
        RECORD_BYTES * (log.active.next - next) >= retainedBytes(maxBytes);
      return !isOversize && !(newestTimestampMicros > 0 && isExpired(latestMicros, policy));
    }) ?? log.active;
    const below = Math.min(Math.max(firstRetained.base, log.hiddenBelow), keepFrom);
    const { removed } = planRetention(log, policy, NOW_MICROS, keepFrom);
    assertEquals(removed, log.sealed.filter(({ next }) => next <= below).length);
  });
});

Deno.test("a segment that stays loses only the records that have a reason to go", async () => {
  await check((scene, log) => {
    const { policy, keepFrom } = scene;
    const { removed, shortens, base } = planRetention(log, policy, NOW_MICROS, keepFrom);
    const oldest = log.sealed[removed] ?? log.active;
    if (shortens === null) return assertEquals(base, oldest.base);
    assert(oldest.base < base && base < oldest.next);
    if (shortens === "hidden") assertEquals([base, log.isErasureDue], [log.hiddenBelow, true]);
    if (shortens === "oversize") assertEquals(base, log.oversizeBelow);
    if (shortens !== "overdue") return;
    assert(timesOf(scene).slice(0, base).every((micros) => isExpired(micros, policy)));
  });
});

Deno.test("expired records at the start go if, and only if, the oldest is overdue", async () => {
  await check((scene, log) => {
    const { policy, policy: { maxAgeMicros = Infinity }, keepFrom } = scene;
    const times = timesOf(scene);
    const plan = planRetention(log, policy, NOW_MICROS, keepFrom);
    const isOverdue = isExpired(times[0] ?? 0, { maxAgeMicros: maxAgeMicros * 9 / 8 });
    if (!isOverdue) return assert(plan.shortens !== "overdue");
    const expired = [...times, 0].findIndex((micros) => !isExpired(micros, policy));
    assert(plan.base >= Math.min(expired, keepFrom, log.active.base));
    if (expired > log.active.base) assert(plan.rolls);
  });
});
