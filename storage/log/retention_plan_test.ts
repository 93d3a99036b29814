// What a retention pass decides, for logs whose records have times in any order.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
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
  oversizeBelow: fc.oneof(fc.constant(0), fc.nat(20)),
  keepFrom: fc.oneof(fc.constant(Infinity), fc.nat(20)),
});
type Scene = typeof anyScene extends fc.Arbitrary<infer Value> ? Value : never;

function logOf(scene: Scene): RetainedLog {
  let next = 0;
  const segmentOf = (times: number[]): RetainedSegment => {
    const base = next;
    next += times.length;
    const bytes = RECORD_BYTES * times.length;
    return { base, next, bytes, newestTimestampMicros: times.at(-1) ?? 0 };
  };
  const sealed = scene.sealed.map(segmentOf);
  return { ...scene, sealed, active: segmentOf(scene.active), sinceMicros: scene.active[0] ?? 0 };
}

function isExpired(micros: number, { maxAgeMicros = Infinity }: RetentionPolicy): boolean {
  return micros > 0 && NOW_MICROS - micros > maxAgeMicros;
}

function check(assertion: (scene: Scene, log: RetainedLog) => void): void {
  fc.assert(fc.property(anyScene, (scene) => assertion(scene, logOf(scene))), { numRuns: 3000 });
}

Deno.test("retention removes no record that must be kept, and none of the active segment", () => {
  check(({ policy, keepFrom }, log) => {
    const { base } = planRetention(log, policy, NOW_MICROS, keepFrom);
    assert(base <= Math.min(keepFrom, log.active.base));
  });
});

Deno.test("a whole segment goes by its last record's time, the size limit or a trim", () => {
  check(({ policy, keepFrom }, log) => {
    const { maxBytes = Infinity } = policy;
    const firstRetained = log.sealed.find(({ base, next, newestTimestampMicros }) => {
      const isOversize = RECORD_BYTES * (log.active.next - base) > maxBytes &&
        RECORD_BYTES * (log.active.next - next) >= retainedBytes(maxBytes);
      return !isOversize && !isExpired(newestTimestampMicros, policy);
    }) ?? log.active;
    const below = Math.min(Math.max(firstRetained.base, log.hiddenBelow), keepFrom);
    const { removed } = planRetention(log, policy, NOW_MICROS, keepFrom);
    assertEquals(removed, log.sealed.filter(({ next }) => next <= below).length);
  });
});

Deno.test("a segment that stays loses only the records that have a reason to go", () => {
  check(({ policy, keepFrom }, log) => {
    const { removed, shortens, base } = planRetention(log, policy, NOW_MICROS, keepFrom);
    const oldest = log.sealed[removed] ?? log.active;
    if (shortens === null) return assertEquals(base, oldest.base);
    assert(oldest.base < base && base < oldest.next);
    if (shortens === "hidden") assertEquals([base, log.isErasureDue], [log.hiddenBelow, true]);
    if (shortens === "oversize") assertEquals(base, log.oversizeBelow);
  });
});
