// Members that join a running group, over real connections (spec/raft.md §5.8, §5.9).

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { answerRequest } from "./routes.ts";
import { TestGroup } from "./testing/member_fixture.ts";

Deno.test("raft member: one that missed an addition follows the new member", async () => {
  await using group = await TestGroup.of(4);
  const members = group.members.slice(0, 3);
  const founders = await Promise.all(members.map(({ id }) => group.start(id, { members })));
  await poll(() => founders.every(({ notReady }) => notReady === null), { what: "readiness" });
  await group.stop(3);
  const added = await group.start(4, { initialState: "existing", joins: true });
  await poll(() => {
    for (const founder of founders) founder.transfer(4);
    return added.status.role === "leader";
  }, { what: "the new member's lead" });

  // Member 1 does not campaign, so only the new member can lead, and it needs member 3 for that.
  await group.stop(1);
  await group.stop(2);
  const returned = await group.start(3, { members });
  const timing = { heartbeatMs: 30, electionMinMs: 600_000, electionMaxMs: 700_000 };
  await group.start(1, { members, timing });
  await poll(() => returned.status.voters.length === 4 && returned.notReady === null, {
    what: "the returning member's readiness",
  });
});

Deno.test("raft member: a promotion waits for its learner, but not for ever", async () => {
  await using group = await TestGroup.of(2);
  const leader = await group.start(1, { members: group.members.slice(0, 1) });
  const addition = { kind: "add_learner", member: group.members[1]! } as const;
  await poll(() => typeof leader.changeMembership(addition) === "number", { what: "the addition" });
  const promotion = new TextEncoder().encode(JSON.stringify({ kind: "promote", id: 2 }));
  await poll(() => leader.status.commit === leader.status.lastIndex, { what: "its commit" });
  const refusal = await answerRequest(leader, "membership", promotion);
  assertEquals(JSON.parse(new TextDecoder().decode(refusal.body)), { error: "not_caught_up" });

  const outcomes = ["not_caught_up", "not_caught_up", 7] as const;
  let asked = 0;
  leader.changeMembership = () => outcomes[asked++]!;
  const answer = await answerRequest(leader, "membership", promotion);
  assertEquals(JSON.parse(new TextDecoder().decode(answer.body)), { result: 7 });
});
