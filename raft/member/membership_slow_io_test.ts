// Members that join a running group, over real connections (spec/raft.md §5.8, §5.9).

import { poll } from "../../tests/support/poll.ts";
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
