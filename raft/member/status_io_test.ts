// Readiness of a follower that has not yet learned the leader's commit index (spec/raft.md §11.1).

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { TestGroup } from "./testing/member_fixture.ts";

Deno.test("raft member: not ready while it is receiving a snapshot after a restart", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await poll(() => members.every(({ notReady }) => notReady === null), { what: "readiness" });
  await Promise.all(group.all.map(({ id }) => group.stop(id)));
  const timing = { heartbeatMs: 100, electionMinMs: 20_000, electionMaxMs: 40_000 };
  const member = await group.start(1, { timing });
  assertEquals([member.notReady, member.isBehind], ["no leader is known", false]);
  const term = member.status.term + 1;
  const chunk = { index: 100, indexTerm: term, totalBytes: 2, offset: 0, data: new Uint8Array(1) };
  member.loop!.receive({ kind: "snapshot_request", from: 2, to: 1, term, ...chunk });
  await poll(() => member.status.leader === 2, { what: "the leader" });
  assertEquals([member.notReady, member.isBehind], ["the member lags behind", true]);
});
