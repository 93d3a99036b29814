// Each command's effect and response, and that the saved state depends only on the contents,
// checked against a plain map.

import { assertEquals, assertNotEquals } from "@std/assert";
import fc from "fast-check";
import {
  decodeKeyValueAnswer,
  encodeKeyValueCommand,
  keyValueLevel,
  KeyValueMachine,
} from "./key_value_machine.ts";
import type { KeyValueAnswer, KeyValueCommand } from "./key_value_machine.ts";

const context = { index: 1, nowMs: 0, level: 2 };

function apply(machine: KeyValueMachine, command: KeyValueCommand): KeyValueAnswer {
  return decodeKeyValueAnswer(machine.apply(encodeKeyValueCommand(command), context));
}

function saved(machine: KeyValueMachine): string {
  return [...machine.save()].map((piece) => new TextDecoder().decode(piece)).join("");
}

function restored(state: string): KeyValueMachine {
  const machine = new KeyValueMachine();
  machine.restore(new TextEncoder().encode(state));
  return machine;
}

Deno.test("key-value machine: each command returns the key's new value", () => {
  const machine = new KeyValueMachine();
  const steps: [KeyValueCommand, KeyValueAnswer][] = [
    [{ op: "delete", key: "a" }, { value: null }],
    [{ op: "compare_and_set", key: "a", expected: "x", value: "1" }, { error: "conflict" }],
    [{ op: "compare_and_set", key: "a", expected: null, value: "1" }, { value: "1" }],
    [{ op: "compare_and_set", key: "a", expected: null, value: "2" }, { error: "conflict" }],
    [{ op: "increment", key: "a", by: 4 }, { value: "5" }],
    [{ op: "increment", key: "b", by: -3 }, { value: "-3" }],
    [{ op: "put", key: "a", value: "five" }, { value: "five" }],
    [{ op: "increment", key: "a", by: 1 }, { error: "invalid" }],
    [{ op: "delete", key: "b" }, { value: null }],
  ];
  for (const [command, answer] of steps) {
    assertEquals(apply(machine, command), answer, JSON.stringify(command));
  }
  assertEquals([machine.get("a"), machine.get("b")], ["five", null]);
});

Deno.test("key-value machine: increment accepts only safe integers", () => {
  for (const held of ["", " 1", "1e3", "0x10", "0.5", "-0", "Infinity", "9007199254740991"]) {
    const machine = new KeyValueMachine();
    apply(machine, { op: "put", key: "a", value: held });
    assertEquals(apply(machine, { op: "increment", key: "a", by: 1 }), { error: "invalid" }, held);
    assertEquals(machine.get("a"), held);
  }
});

Deno.test("key-value machine: a malformed command fails and changes nothing", () => {
  const machine = restored('["a","1"]\n');
  const bad = [
    "",
    "{",
    "null",
    "[]",
    "7",
    '{"op":"put"}',
    '{"op":"put","key":1,"value":"x"}',
    '{"op":"put","key":"a"}',
    '{"op":"put","key":"\\ud800","value":"x"}',
    '{"op":"put","key":"a","value":"\\ud800"}',
    '{"op":"rename","key":"a"}',
    '{"op":"constructor","key":"a"}',
    '{"op":"compare_and_set","key":"a","value":"x"}',
    '{"op":"increment","key":"a","by":0.5}',
    '{"op":"increment","key":"a","by":9007199254740992}',
  ].map((text) => new TextEncoder().encode(text));
  const notText = new TextEncoder().encode('{"op":"put","key":"a","value":"?"}');
  notText[notText.indexOf(0x3F)] = 0xFF;
  for (const command of [...bad, notText]) {
    const answer = decodeKeyValueAnswer(machine.apply(command, context));
    assertEquals(answer, { error: "invalid" }, new TextDecoder().decode(command));
  }
  assertEquals(saved(machine), '["a","1"]\n');
});

Deno.test("key-value machine: a command above the compatibility level is rejected", () => {
  const increment: KeyValueCommand = { op: "increment", key: "a", by: 1 };
  assertEquals(keyValueLevel(increment), 2);
  assertEquals(keyValueLevel({ op: "delete", key: "a" }), 1);
  for (const machine of [new KeyValueMachine(1), new KeyValueMachine(2)]) {
    const answer = machine.apply(encodeKeyValueCommand(increment), { ...context, level: 1 });
    assertEquals(decodeKeyValueAnswer(answer), { error: "invalid" });
    assertEquals(machine.get("a"), null);
  }
});

Deno.test("key-value machine: keys are saved in the order of their UTF-8 bytes", () => {
  // In UTF-16, the surrogates of the last key would sort before U+FF5E.
  const keys = ["", "B", "a", "aa", "b", "é", "\uFF5E", "\u{1F600}"];
  const machine = new KeyValueMachine();
  for (const key of keys.toReversed()) apply(machine, { op: "put", key, value: "\n" });
  assertEquals(saved(machine), keys.map((key) => `${JSON.stringify([key, "\n"])}\n`).join(""));
});

Deno.test("key-value machine: the saved state depends only on the contents", async () => {
  const text = fc.string({ unit: "binary", maxLength: 3 });
  const rows = fc.uniqueArray(fc.tuple(text, text), { selector: ([key]) => key });
  await fc.assert(fc.property(rows, fc.array(text), fc.nat(), (retained, removed, turn) => {
    const one = new KeyValueMachine();
    for (const [key, value] of retained) apply(one, { op: "put", key, value });
    const other = new KeyValueMachine();
    for (const key of removed) apply(other, { op: "put", key, value: "gone" });
    for (const key of removed) apply(other, { op: "delete", key });
    const start = turn % (retained.length + 1);
    for (const [key, value] of [...retained.slice(start), ...retained.slice(0, start)]) {
      apply(other, { op: "put", key, value });
    }
    assertEquals(saved(other), saved(one));
    const again = restored(saved(one));
    assertEquals(saved(again), saved(one));
    for (const [key, value] of retained) assertEquals(again.get(key), value);
    apply(again, { op: "put", key: "new key", value: "" });
    assertNotEquals(saved(again), saved(one));
  }));
});
