// Session retention limits, and that the same commands produce the same table with or without a
// save and restore in between.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import type { ClientId } from "./envelope.ts";
import { Sessions } from "./sessions.ts";

const client = (start: number, born = 0): ClientId => ({ member: 1, start, born });
const answer = (value: number) => Uint8Array.of(value);
const EXPIRED = { kind: "expired" } as const;

Deno.test("sessions: a response is cached until the client confirms it", () => {
  const sessions = new Sessions();
  assertEquals(sessions.recall(client(1), 1), null);
  for (const sequence of [3, 1, 2]) {
    sessions.remember(client(1), sequence, answer(sequence), sequence);
  }
  assertEquals(sessions.recall(client(1), 2), { kind: "answer", answer: answer(2) });
  assertEquals(sessions.recall(client(1), 4), null);
  assertEquals(sessions.recall(client(2), 2), null);
  assertEquals(sessions.recall({ ...client(1), member: 2 }, 2), null);
  sessions.release(client(1), 2);
  sessions.release(client(1), 1);
  sessions.release(client(2), 9);
  assertEquals([1, 2].map((sequence) => sessions.recall(client(1), sequence)), [EXPIRED, EXPIRED]);
  assertEquals(sessions.recall(client(1), 3), { kind: "answer", answer: answer(3) });
  assertEquals(sessions.save(), [0, [["1:1", 2, 2, [[3, "Aw=="]]]]]);
});

Deno.test("sessions: a response over 4 KiB is not cached; a retry learns only `applied`", () => {
  const sessions = new Sessions();
  sessions.remember(client(1), 1, new Uint8Array(4096), 1);
  sessions.remember(client(1), 2, new Uint8Array(4097), 2);
  assertEquals(sessions.recall(client(1), 1), { kind: "answer", answer: new Uint8Array(4096) });
  assertEquals(sessions.recall(client(1), 2), { kind: "applied" });
});

Deno.test("sessions: a client's latest 4096 responses are cached", () => {
  const sessions = new Sessions();
  for (let sequence = 4096; sequence >= 1; sequence--) {
    sessions.remember(client(1), sequence, answer(1), 5000 - sequence);
  }
  assertEquals(sessions.recall(client(1), 1), { kind: "answer", answer: answer(1) });
  sessions.remember(client(1), 4097, answer(1), 5000);
  assertEquals(sessions.recall(client(1), 1), EXPIRED);
  assertEquals(sessions.recall(client(1), 2), { kind: "answer", answer: answer(1) });
});

Deno.test("sessions: the 256 most recently active clients are retained", () => {
  const sessions = new Sessions();
  for (let start = 1; start <= 256; start++) sessions.remember(client(start), 1, answer(1), start);
  sessions.remember(client(1), 2, answer(2), 257);
  sessions.remember(client(257, 250), 1, answer(1), 258);
  const restored = new Sessions();
  restored.restore(sessions.save());
  for (const table of [sessions, restored]) {
    assertEquals(table.recall(client(1), 1), { kind: "answer", answer: answer(1) });
    assertEquals(table.recall(client(3), 1), { kind: "answer", answer: answer(1) });
    // Client 2 was evicted, and its last command was entry 2. So any unknown client that started
    // before entry 2 counts as expired.
    assertEquals(table.recall(client(2), 1), EXPIRED);
    assertEquals(table.recall(client(2), 2), EXPIRED);
    assertEquals(table.recall(client(300, 1), 1), EXPIRED);
    assertEquals(table.recall(client(300, 2), 1), null);
  }
});

Deno.test("sessions: the table is deterministic across save and restore", async () => {
  const step = fc.record({
    start: fc.integer({ min: 1, max: 300 }),
    sequence: fc.integer({ min: 1, max: 9 }),
    done: fc.nat(9),
    restart: fc.boolean(),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 300, maxLength: 900 }), (steps) => {
      const one = new Sessions();
      let other = new Sessions();
      for (const [at, { start, sequence, done, restart }] of steps.entries()) {
        assertEquals(other.recall(client(start), sequence), one.recall(client(start), sequence));
        if (one.recall(client(start), sequence) !== null) continue;
        for (const sessions of [one, other]) {
          sessions.remember(client(start), sequence, answer(sequence), at + 1);
          sessions.release(client(start), done);
        }
        if (!restart || at % 20 !== 0) continue;
        const saved = JSON.stringify(other.save());
        other = new Sessions();
        other.restore(JSON.parse(saved));
      }
      assertEquals(other.save(), one.save());
    }),
    { numRuns: 20 },
  );
});
