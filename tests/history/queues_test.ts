// Each queue rule detects its own violations, and allows what an expired claim, a new leader or a
// lost response explains.

import { append, assertBreaks, assertGood, group, leader, log, poll, settle } from "./examples.ts";
import type { DeadLetters, Describe, Entry, Reposition } from "./entry.ts";

const unknown = { outcome: "unknown" } as const;
const other = { client: "b" } as const;
const call = { ...settle("ack", 0, 0) };

const deadLetters = (offsets: number[], invokedMs: number): DeadLetters => (
  { ...call, invokedMs, completedMs: invokedMs + 1, kind: "dead letters", offsets }
);
const describe = (cursor: number, invokedMs: number): Describe => (
  { ...call, invokedMs, completedMs: invokedMs + 1, kind: "describe", cursor }
);
const reposition = (invokedMs: number): Reposition => (
  { ...call, invokedMs, completedMs: invokedMs + 1, kind: "reposition" }
);

Deno.test("Q1: detects a record claimed by two consumers", () => {
  assertBreaks("Q1", group(), poll([[0, 1]], 0), poll([[0, 2]], 50, other));
  const slow = { ...other, completedMs: 60 };
  assertBreaks("Q1", group(), poll([[0, 1]], 0, { completedMs: 50 }), poll([[0, 1]], 5, slow));
});

Deno.test("Q1: allows redelivery after an expiry, a release or a new leader", () => {
  const [first, again] = [poll([[0, 1]], 0), poll([[0, 2]], 50, other)];
  assertGood(group(), first, poll([[0, 2]], 100, other));
  assertGood(group(), first, settle("nack", 0, 20), again);
  assertGood(group(), first, settle("nack", 0, 20, unknown), again);
  assertGood(group(), first, settle("extend", 0, 20), again);
  assertGood(group(), first, leader("two", 2, 20), poll([[0, 1]], 50, other));
  assertBreaks("Q1", group(), first, settle("nack", 0, 20, { outcome: "fail" }), again);
});

Deno.test("Q2: detects a poll or ack that a leader served after it had been replaced", () => {
  const leaders = [leader("one", 1, 0), leader("two", 2, 100)];
  assertBreaks("Q2", group(), ...leaders, poll([[0, 1]], 150, { broker: "one" }));
  assertBreaks("Q2", group(), ...leaders, settle("ack", 0, 150, { broker: "one" }));
  assertGood(group(), ...leaders, poll([[0, 1]], 105, { broker: "one" }));
  assertGood(group(), ...leaders, poll([[0, 1]], 50, { broker: "one", completedMs: 150 }));
  assertGood(group(), ...leaders, poll([], 150, { broker: "one" }));
});

Deno.test("Q3: detects a delivery whose attempt number does not match earlier deliveries", () => {
  assertBreaks("Q3", group(), poll([[0, 1]], 0), poll([[0, 1]], 200));
  assertBreaks("Q3", group(), poll([[0, 2]], 0));
  assertBreaks("Q3", group(), poll([[0, 1]], 0), poll([[0, 3]], 200), poll([[0, 2]], 400));
  assertGood(group(), poll([], 0, unknown), poll([[0, 2]], 200));
  assertGood(group(), poll([[0, 1]], 0), leader("two", 2, 20), poll([[0, 1]], 200));
});

Deno.test("Q4: detects redelivery of an acknowledged record", () => {
  const first = [group(), poll([[0, 1]], 0)];
  assertBreaks("Q4", ...first, settle("ack", 0, 20), poll([[0, 2]], 200));
  assertGood(...first, settle("ack", 0, 20, unknown), poll([[0, 2]], 200));
  assertGood(...first, settle("ack", 0, 20), leader("two", 2, 50), poll([[0, 1]], 200));
  assertGood(...first, settle("ack", 0, 20), reposition(50), poll([[0, 1]], 200));
});

Deno.test("Q5: detects a record that is never delivered or never finished", () => {
  const drained = [group({ drained: true }), deadLetters([], 900), append("a", 0), ...log("a")];
  assertBreaks("Q5", ...drained);
  assertBreaks("Q5", ...drained, poll([[0, 1]], 5));
  assertGood(...drained, poll([[0, 1]], 5), settle("ack", 0, 9, unknown));
  const another = poll([], 5, { claims: [{ offset: 0, value: "b" }] });
  assertBreaks("Q5", ...drained, another, settle("ack", 0, 9));
  const late = append("b", 0, unknown);
  assertGood(group({ drained: true }), deadLetters([], 900), late, ...log("b"));
  assertGood(group(), append("a", 0), ...log("a"));
});

Deno.test("Q6: detects missing and unjustified dead letters", () => {
  const tries: Entry[] = [poll([[0, 1]], 0), poll([[0, 2]], 200), poll([[0, 3]], 400)];
  const all = [group({ drained: true }), append("a", 0), ...log("a"), ...tries];
  assertGood(...all, deadLetters([0], 900));
  assertBreaks("Q6", ...all, deadLetters([], 900));
  assertBreaks("Q6", ...all, deadLetters([0, 0], 900));
  assertBreaks("Q6", group(), poll([[0, 1]], 0), deadLetters([0], 900));
  assertGood(group(), poll([[0, 1]], 0), poll([], 300, unknown), deadLetters([0], 900));
  assertBreaks("Q6", ...all, deadLetters([0], 900), poll([[0, 4]], 950));
  assertGood(...all, deadLetters([0], 900), reposition(920), poll([[0, 1]], 950));
});

Deno.test("Q7: detects a cursor that decreases or passes unfinished records", () => {
  assertBreaks("Q7", group(), describe(3, 0), describe(2, 5));
  assertGood(group(), describe(3, 0), describe(2, 1), reposition(20), describe(0, 30));
  assertGood(group(), describe(3, 0), leader("two", 2, 20), describe(2, 50));
  const records = [...[append("a", 0), append("b", 0)], ...log("ab"), poll([[0, 1], [1, 1]], 2)];
  const acked = [settle("ack", 1, 5), settle("ack", 0, 20)];
  assertBreaks("Q7", group(), ...records, ...acked, describe(2, 9));
  assertGood(group(), ...records, ...acked, describe(0, 9), describe(2, 30));
});

Deno.test("Q8: detects out-of-order delivery to a sole consumer", () => {
  assertBreaks("Q8", group(), poll([[1, 1]], 0), poll([[0, 1]], 9));
  assertBreaks("Q8", group(), poll([[1, 1], [0, 1]], 0));
  assertGood(group(), poll([[1, 1]], 0), poll([[0, 1]], 9, other));
  assertGood(group(), poll([[1, 1]], 0), leader("two", 2, 5), poll([[0, 1]], 20));
});
