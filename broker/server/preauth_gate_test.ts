// The limits on a connection before authentication, and that they are lifted afterwards.

import { assertEquals } from "@std/assert";
import { MAX_REFUSED_TOKENS, MAX_UNKNOWN_STREAMS, PreauthGate } from "./preauth_gate.ts";

function gateOf(readAtOnce: number): { gate: PreauthGate; excesses: string[] } {
  const excesses: string[] = [];
  return { gate: new PreauthGate(readAtOnce, (excess) => excesses.push(excess)), excesses };
}

function enter(gate: PreauthGate, count: number): number {
  let read = 0;
  for (let index = 0; index < count; index++) if (gate.enter() === undefined) read++;
  return read;
}

Deno.test("open and concurrently read streams are limited before authentication", () => {
  const { gate, excesses } = gateOf(16);
  assertEquals([enter(gate, MAX_UNKNOWN_STREAMS), excesses], [16, []]);
  enter(gate, 1);
  assertEquals(excesses, ["too many streams before authentication"]);
});

Deno.test("ended streams free their pre-auth slots, and a setting raises the limit", () => {
  const { gate, excesses } = gateOf(16);
  for (let index = 0; index < 1000; index++) {
    enter(gate, 1);
    gate.leave();
  }
  const wide = gateOf(100);
  assertEquals([enter(wide.gate, 100), wide.excesses, excesses], [100, [], []]);
});

Deno.test("the pre-auth limits no longer apply once a token is accepted", () => {
  const { gate, excesses } = gateOf(16);
  gate.accepted();
  enter(gate, 1000);
  for (let index = 0; index < 100; index++) gate.refused();
  assertEquals([gate.isShut, excesses], [false, []]);
});

Deno.test("too many refused tokens close an unauthenticated connection exactly once", () => {
  const { gate, excesses } = gateOf(16);
  for (let index = 1; index < MAX_REFUSED_TOKENS; index++) gate.refused();
  assertEquals([gate.isShut, excesses], [false, []]);
  for (let index = 0; index < 3; index++) gate.refused();
  assertEquals([gate.isShut, excesses], [true, ["too many refused tokens"]]);
});
