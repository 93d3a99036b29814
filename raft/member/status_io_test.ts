// Readiness of a follower that has not yet learned the leader's commit index (spec/raft.md §11.1).

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { TestGroup } from "./testing/member_fixture.ts";

/** Stops a formed group and restarts member 1, to which the test then speaks as `leader`. */
async function restartAlone(group: TestGroup, leader = 2) {
  const members = await group.startAll();
  await poll(() => members.every(({ notReady }) => notReady === null), { what: "readiness" });
  await Promise.all(group.all.map(({ id }) => group.stop(id)));
  const timing = { heartbeatMs: 100, electionMinMs: 20_000, electionMaxMs: 40_000 };
  const member = await group.start(1, { timing });
  const term = member.status.term + 1;
  const envelope = { from: leader, to: 1, term };
  const chunk = { index: 100, indexTerm: term, totalBytes: 2, offset: 0, data: new Uint8Array(1) };
  const heartbeat = { prevIndex: 0, prevTerm: 0, entries: [], commit: chunk.index, round: 1 };
  const loop = member.loop!;
  return {
    member,
    sendChunk: () => loop.receive({ kind: "snapshot_request", ...envelope, ...chunk }),
    sendHeartbeat: () => loop.receive({ kind: "append_request", ...envelope, ...heartbeat }),
  };
}

Deno.test("raft member: not ready while it is receiving a snapshot after a restart", async () => {
  await using group = await TestGroup.of(3);
  const { member, sendChunk } = await restartAlone(group);
  assertEquals([member.notReady, member.isBehind], ["no leader is known", false]);
  sendChunk();
  await poll(() => member.status.leader === 2, { what: "the leader" });
  assertEquals([member.notReady, member.isBehind], ["the member lags behind", true]);
});

Deno.test("raft member: a heartbeat from before a snapshot does not keep it ready", async () => {
  await using group = await TestGroup.of(3);
  const { member, sendChunk, sendHeartbeat } = await restartAlone(group);
  sendHeartbeat();
  await poll(() => member.notReady === null, { what: "a lag within the limit" });
  sendChunk();
  await poll(() => member.notReady === "the member lags behind", { what: "an unknown lag" });
  sendHeartbeat();
  await poll(() => member.notReady === null, { what: "a known lag" });
});

Deno.test("raft member: not ready while the group commits without its disk", async () => {
  await using group = await TestGroup.of(3);
  const { member, sendHeartbeat } = await restartAlone(group);
  const { replica } = member.loop!;
  // The write of the new term is taken here, so it never completes.
  sendHeartbeat();
  replica.take();
  replica.tick(performance.now());
  assertEquals(member.notReady, null);
  replica.tick(performance.now() + 100_000);
  assertEquals(member.notReady, "the disk does not respond");
});

Deno.test("raft member: not ready while it cannot answer its leader", async () => {
  await using group = await TestGroup.of(3);
  const { member, sendHeartbeat } = await restartAlone(group, 4);
  sendHeartbeat();
  const reason = "the address of the leader is unknown: add member 4 to FELIX_RAFT_PEERS";
  assertEquals([member.notReady, member.isBehind], [reason, true]);
});
