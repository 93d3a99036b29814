// Which membership change a new member requests for itself.

import { assertEquals } from "@std/assert";
import { nextAdmissionStep } from "./self_admission.ts";

Deno.test("a new member adds itself as a learner, then as a voter, unless it was removed", () => {
  const [first, own] = [{ id: 1, address: "a:1" }, { id: 2, address: "b:1" }];
  const step = (lastIndex: number, voteWithheld: boolean, voters = [first], learners = [own]) =>
    nextAdmissionStep({ id: 2, lastIndex, voteWithheld }, own.address, { voters, learners });
  assertEquals(step(0, true, [first], []), { kind: "add_learner", member: own });
  assertEquals(step(5, true), "wait");
  assertEquals(step(5, false), { kind: "promote", id: 2 });
  assertEquals(step(0, true, [first, own], []), "done");
  assertEquals(step(5, false, [first], []), "done");
});
