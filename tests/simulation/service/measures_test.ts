// The checks of the service simulation find what they should, and excuse only what they may.

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { degradation, independentGets, overtakers, type Sample, wrongReads } from "./measures.ts";
import { formatPlan, parsePlan, planOf } from "./plan.ts";

function samples(...calls: Partial<Sample>[]): Sample[] {
  return calls.map((call, at) => {
    return { kind: "get", key: "a", number: at + 1, startMs: 0, endMs: 10, ...call };
  });
}

const numbers = (found: Sample[]) => found.map(({ number }) => number);

Deno.test("a call in flight counts with its age, and one failure is too many", () => {
  assertEquals(degradation(samples({ endMs: 145 }), 100, 200), null);
  assertEquals(degradation(samples({ endMs: 146 }), 100, 200), "calls take 146 ms instead of 100");
  assertEquals(degradation(samples({ endMs: Infinity }), 1, 90), "calls take 90 ms instead of 1");
  const error = { name: "TimeoutError", outcomeUnknown: false };
  assertEquals(degradation(samples({}, { error }), 100, 200), "1 of 2 calls fail (TimeoutError)");
});

Deno.test("a get is independent once the earlier writes of its key are answered", () => {
  const error = { name: "TimeoutError", outcomeUnknown: true };
  const calls = samples(
    {},
    { kind: "put" },
    { startMs: 5 },
    { startMs: 5, key: "b" },
    { startMs: 11 },
    { startMs: 12, endMs: 20, kind: "put", error },
    { startMs: 30 },
  );
  assertEquals(numbers(independentGets(calls, 0)), [1, 4, 5]);
});

Deno.test("a get behind one that may wait for writes is not independent", () => {
  const get = (startMs: number, endMs: number) => ({ startMs, endMs });
  const calls = samples({ kind: "put" }, get(5, 20), get(15, 30), get(31, 50), get(40, 50));
  assertEquals(numbers(independentGets(calls, 0)), [4, 5]);
  assertEquals(numbers(independentGets(calls, 35)), []);
});

Deno.test("positions must rise within a sequence, but not across sequences", () => {
  const at = (sequence: string, value: bigint) => ({ position: { sequence, value } });
  const calls = samples(at("a", 0n), at("a", 5n), at("b", 1n), {}, at("a", 4n), at("a", 5n));
  assertEquals(numbers(overtakers(calls)), [5, 6]);
});

Deno.test("a read sees the last put, or one whose outcome is unknown", () => {
  const failed = (outcomeUnknown: boolean) =>
    ({ kind: "put", error: { name: "", outcomeUnknown } }) as const;
  const puts = [{ kind: "put" } as const, failed(true), { kind: "put" } as const, failed(false)];
  const isWrong = (readFrom: number) =>
    wrongReads(samples(...puts, { readFrom }, { kind: "put" })).length > 0;
  assertEquals([0, 1, 2, 3, 4, 6].map(isWrong), [true, true, false, false, true, true]);
  assertEquals(wrongReads(samples({ readFrom: 2 }, failed(true))), []);
  assertEquals(wrongReads(samples(...puts, { key: "b", readFrom: 0 })), []);
});

Deno.test("a printed plan can be given to --plan, and a wrong one is refused", async () => {
  await fc.assert(fc.property(fc.nat(), fc.nat(), (seed, other) => {
    assertEquals(planOf(other, parsePlan(formatPlan(planOf(seed)))), planOf(seed));
  }));
  for (const text of ["size=1", "rate=0", "rate=x", "kinds=get+add", "disturbance=flood"]) {
    assertThrows(() => parsePlan(text), RangeError);
  }
});
