// A large message on a slow link holds back the heartbeats behind it (spec/raft.md §4).

import { assertEquals } from "@std/assert";
import { Scenario } from "../testing/scenario_fixture.ts";

/** The roles of leader 1 and follower 2 after 2 has long received only parts from `sender`. */
function rolesAfterPartsFrom(sender: number): string[] {
  const scenario = new Scenario();
  scenario.found([1, 2, 3]);
  scenario.elect(1);
  scenario.cut(["1>2", "1>3", "2>3"]);
  for (let step = 0; step < 20; step++) {
    scenario.wait(300, [1, 2]);
    scenario.act(2, (core, nowMs) => core.arriving(sender, nowMs));
    scenario.settle();
  }
  const roles: string[] = [];
  for (const id of [1, 2]) scenario.act(id, (core) => void roles.push(core.role));
  return roles;
}

Deno.test("parts of a message from the leader prevent an election, and others do not", () => {
  assertEquals(rolesAfterPartsFrom(1), ["leader", "follower"]);
  assertEquals(rolesAfterPartsFrom(3), ["pre_candidate", "pre_candidate"]);
});
