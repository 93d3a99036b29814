// The wrapper around a state machine: deduplication, a monotonic clock, a compatibility level that
// halts older builds, and their persistence in the saved state.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { saved, sealed } from "../testing/replica_fixture.ts";
import { decodeKeyValueAnswer, KeyValueMachine } from "./key_value_machine.ts";
import type { KeyValueAnswer, KeyValueCommand } from "./key_value_machine.ts";
import { ReplicatedState } from "./replicated_state.ts";
import type { Remembered } from "./sessions.ts";
import type { CommandContext } from "./state_machine.ts";

const PUT: KeyValueCommand = { op: "put", key: "a", value: "1" };
const INCREMENT: KeyValueCommand = { op: "increment", key: "a", by: 1 };
const raise = (level: number) => sealed(PUT, { kind: "raise_level", level });

function answerIn(result: Remembered | null): KeyValueAnswer | string | undefined {
  return result?.kind === "answer" ? decodeKeyValueAnswer(result.answer) : result?.kind;
}

function restored(bytes: Uint8Array): ReplicatedState {
  const state = new ReplicatedState(new KeyValueMachine());
  assert(state.restore(bytes));
  return state;
}

Deno.test("replicated state: a duplicate command gets the cached response", () => {
  const machine = new KeyValueMachine();
  const state = new ReplicatedState(machine);
  assertEquals(answerIn(state.apply(sealed(INCREMENT), 1)), { value: "1" });
  assertEquals(answerIn(state.apply(sealed(INCREMENT), 2)), { value: "1" });
  assertEquals(answerIn(state.apply(sealed(INCREMENT, { sequence: 2 }), 3)), { value: "2" });
  assertEquals([machine.get("a"), state.repeated], ["2", 1]);
  state.apply(sealed(INCREMENT, { sequence: 3, done: 2 }), 4);
  assertEquals(answerIn(state.apply(sealed(INCREMENT, { sequence: 2 }), 5)), "expired");
  assertEquals(machine.get("a"), "3");
});

Deno.test("replicated state: a command gets its log index and a clock that never goes back", () => {
  const seen: CommandContext[] = [];
  const machine = new KeyValueMachine();
  machine.apply = (command, context) => {
    seen.push(context);
    return command;
  };
  const state = new ReplicatedState(machine);
  for (const [at, nowMs] of [50, 20, 60].entries()) {
    state.apply(sealed(PUT, { sequence: at + 1, nowMs }), at + 7);
  }
  assertEquals(seen, [
    { index: 7, nowMs: 50, level: 1 },
    { index: 8, nowMs: 50, level: 1 },
    { index: 9, nowMs: 60, level: 1 },
  ]);
});

Deno.test("replicated state: a command that needs a newer build changes nothing", () => {
  const state = new ReplicatedState(new KeyValueMachine(1));
  state.apply(sealed(PUT, { nowMs: 5 }), 1);
  const before = saved(state);
  assertEquals(state.apply(sealed(INCREMENT, { sequence: 2, nowMs: 9, done: 1 }), 2), null);
  assertEquals(state.apply(raise(2), 2), null);
  assertEquals(saved(state), before);
});

Deno.test("replicated state: the compatibility level never falls and bars older builds", () => {
  const state = new ReplicatedState(new KeyValueMachine());
  assertEquals(state.level, 1);
  for (const level of [2, 1]) {
    assertEquals(answerIn(state.apply(raise(level), 1)), "applied");
    assertEquals(state.level, 2);
  }
  assertEquals(restored(saved(state)).level, 2);
  const older = new ReplicatedState(new KeyValueMachine(1));
  const before = saved(older);
  assertEquals(older.restore(saved(state)), false);
  assertEquals(saved(older), before);
});

Deno.test("replicated state: the saved form matches its reference bytes", () => {
  const state = new ReplicatedState(new KeyValueMachine());
  state.apply(sealed(PUT, { nowMs: 5 }), 7);
  const answer = new TextEncoder().encode('{"value":"1"}').toBase64();
  const own = `{"clock_ms":5,"level":1,"sessions":[0,[["1:1",0,7,[[1,"${answer}"]]]]]}`;
  const text = new TextDecoder().decode(saved(state));
  assertEquals(text, `\0\0\0${String.fromCharCode(own.length)}${own}["a","1"]\n`);
});

Deno.test("replicated state: a save and restore at any point changes nothing", async () => {
  const commands = fc.array(
    fc.record({
      sequence: fc.integer({ min: 1, max: 12 }),
      start: fc.integer({ min: 1, max: 3 }),
      done: fc.nat(4),
      nowMs: fc.nat(100),
      key: fc.constantFrom("a", "b", "c"),
      value: fc.constantFrom("1", "2", null),
    }),
    { maxLength: 60 },
  );
  await fc.assert(fc.property(commands, fc.nat(60), (steps, restart) => {
    const one = new ReplicatedState(new KeyValueMachine());
    let other = new ReplicatedState(new KeyValueMachine());
    for (const [at, { sequence, start, done, nowMs, key, value }] of steps.entries()) {
      const command: KeyValueCommand = value === null
        ? { op: "increment", key, by: 1 }
        : { op: "put", key, value };
      const client = { member: 1, start, born: 0 };
      const data = sealed(command, { sequence, client, done, nowMs });
      if (at === restart) other = restored(saved(other));
      assertEquals(other.apply(data, at + 1), one.apply(data, at + 1));
      assertEquals(saved(other), saved(one));
    }
  }));
});
