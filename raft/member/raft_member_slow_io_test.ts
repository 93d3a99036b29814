// A group in one process over real connections: the guarantees to callers (raft/README.md R5 to
// R7), and the bugs of spec/raft.md §16 that need a complete member to reproduce.

import { SimulatedDisk } from "@felix/storage";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { decodeKeyValueAnswer, encodeKeyValueCommand } from "../machine/key_value_machine.ts";
import { sealEnvelope } from "../machine/envelope.ts";
import { RaftError } from "../raft_error.ts";
import { pause } from "./deadline.ts";
import { TestGroup } from "./testing/member_fixture.ts";
import { MAX_COMMAND_BYTES } from "./raft_member.ts";
import type { RaftMember } from "./raft_member.ts";
import { answerRequest } from "./routes.ts";

const put = (key: string, value: string) => encodeKeyValueCommand({ op: "put", key, value });

async function leaderOf(group: TestGroup): Promise<number> {
  return await poll(() => group.all.find(({ running }) => running?.status.role === "leader")?.id, {
    what: "a leader",
  });
}

async function ready(members: readonly RaftMember[]): Promise<void> {
  await poll(() => members.every(({ notReady }) => notReady === null), { what: "readiness" });
}

Deno.test("raft member: a write through any member is seen by a read on any other", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  for (const [at, member] of members.entries()) {
    const result = await member.write(put("turn", `${at}`));
    assert(result.kind === "answer");
    assertEquals(decodeKeyValueAnswer(result.answer), { value: `${at}` });
    assertEquals(group.all[at]!.machine.get("turn"), `${at}`, "its own state holds it at once");
    const other = (at + 1) % members.length;
    await members[other]!.barrier();
    assertEquals(group.all[other]!.machine.get("turn"), `${at}`);
  }
});

Deno.test("raft member: askLeader reaches the leader from any member", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  const leader = await leaderOf(group);
  await ready(members);
  for (const member of members) {
    assertEquals(await member.askLeader(new Uint8Array([7])), new Uint8Array([leader, 7]));
  }
  const lone = members[leader % 3]!;
  for (const member of members) if (member !== lone) await member.close();
  const question = new Uint8Array([8]);
  await poll(() => lone.askLeader(question).then(() => false, () => true), { what: "the refusal" });
  const error = await assertRejects(() => lone.askLeader(question), RaftError);
  assertEquals(error.code, "no_quorum");
});

Deno.test("raft member: a leader transfers leadership before it shuts down", async () => {
  await using group = await TestGroup.of(3, {
    timing: { heartbeatMs: 100, electionMinMs: 20_000, electionMaxMs: 40_000 },
  });
  // Only the first member's election timeout can expire during this test.
  await group.start(2);
  await group.start(3);
  await group.start(1, { timing: { heartbeatMs: 30, electionMinMs: 150, electionMaxMs: 300 } });
  const leader = await leaderOf(group);
  await group.stop(leader);
  assert(await leaderOf(group) !== leader);
});

Deno.test("raft bug 18: a wiped majority does not create a second group", async () => {
  await using group = await TestGroup.of(3, { initialState: "existing" });
  const members = await group.startAll();
  await pause(3000);
  for (const { status, notReady } of members) {
    assertEquals(status.role, "waiting");
    assertEquals(notReady, "the member does not know its group yet");
  }
});

Deno.test("raft member: with `foundsWithAll`, a majority cannot create the group", async () => {
  await using group = await TestGroup.of(3, { foundsWithAll: true });
  const members = [await group.start(1), await group.start(2)];
  await pause(3000);
  assertEquals(members.map(({ status }) => status.role), ["waiting", "waiting"]);
  await ready([...members, await group.start(3)]);
});

Deno.test("raft member: a process whose session was evicted can still write", async () => {
  await using group = await TestGroup.of(1);
  const member = await group.start(1);
  await member.write(put("a", "first"));
  const born = member.status.applied;
  // Fill the session table with other clients.
  for (let start = 1; start <= 256; start++) {
    const client = { member: 9, start, born };
    const numbers = { sequence: 1, done: 0, nowMs: 0 };
    const command = put("b", `${start}`);
    await member.propose(sealEnvelope({ kind: "command", level: 1, client, ...numbers, command }));
  }
  const result = await member.write(put("a", "second"));
  assertEquals(result.kind, "answer");
  assertEquals(group.all[0]!.machine.get("a"), "second");
});

Deno.test("raft member: a command that is too large is refused, forwarded or not", async () => {
  await using group = await TestGroup.of(1);
  const member = await group.start(1);
  await member.write(put("a", "b"));
  const large = new Uint8Array(MAX_COMMAND_BYTES + 1);
  for (const ask of [() => member.write(large), () => member.propose(new Uint8Array(2 ** 21))]) {
    assertEquals((await assertRejects(ask, RaftError)).code, "too_large");
  }
});

Deno.test("raft member: malformed operator requests get an error response", async () => {
  await using group = await TestGroup.of(1);
  const member = await group.start(1);
  for (const text of ["", "null", "7", "{}", `{"kind":"remove","id":0}`]) {
    const { status } = await answerRequest(member, "membership", new TextEncoder().encode(text));
    assertEquals(status, 400, text);
  }
});

Deno.test("raft member: can shut down while creating its group", async () => {
  for (let ms = 0; ms < 60; ms += 4) {
    await using group = await TestGroup.of(2);
    for (const { disk } of group.all) disk.beforeSync = () => pause(10);
    await group.startAll();
    await pause(ms);
    await Promise.all(group.all.map(({ id }) => group.stop(id)));
    assertEquals(group.all.map(({ failure }) => failure), [null, null]);
  }
});

Deno.test("raft bug 28: a write times out without a majority", async () => {
  await using group = await TestGroup.of(3, { writeTimeoutMs: 1500 });
  const members = await group.startAll();
  await ready(members);
  const survivor = await leaderOf(group);
  for (const { id } of group.all) if (id !== survivor) await group.stop(id);
  const begun = performance.now();
  const error = await assertRejects(
    () => members[survivor - 1]!.write(put("a", "b")),
    RaftError,
  );
  assertEquals(error.code, "no_quorum");
  assert(performance.now() - begun >= 1490, "not before its time");
  await poll(() => members[survivor - 1]!.notReady !== null, { what: "not being ready" });
});

Deno.test("raft bug 30: the first read after a restart sees every acknowledged write", async () => {
  await using group = await TestGroup.of(1);
  await group.start(1);
  for (let restart = 0; restart < 5; restart++) {
    const member = group.all[0]!.running!;
    await Promise.all(
      Array.from({ length: 40 }, (_, at) => member.write(put(`${restart}.${at}`, "there"))),
    );
    await group.stop(1);
    const again = await group.start(1);
    await again.barrier();
    for (let at = 0; at < 40; at++) {
      assertEquals(group.all[0]!.machine.get(`${restart}.${at}`), "there");
    }
  }
});

Deno.test("raft bug 31: a member that lost its volume is not ready until caught up", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await ready(members);
  await members[0]!.write(put("a", "b"));
  await group.stop(3);
  group.all[2]!.disk = new SimulatedDisk();
  const wiped = await group.start(3);
  assert(wiped.notReady !== null);
  await ready([wiped]);
  assertEquals(wiped.status.voteWithheld, false);
  assertEquals(group.all[2]!.machine.get("a"), "b");
});

for (const [by, writes] of [["entries", 20], ["a snapshot", 150]] as const) {
  Deno.test(`raft member: after a restore, it is not ready while it lacks ${by}`, async () => {
    await using group = await TestGroup.of(3, { readyMaxLag: 0 });
    const members = await group.startAll();
    await ready(members);
    const leader = await leaderOf(group);
    const follower = group.all.find(({ id }) => id !== leader)!;
    const copy = follower.disk.afterCrash({ names: "lost", data: "lost" });
    await follower.running!.write(put("count", "0"));
    await group.stop(follower.id);
    for (let at = 1; at <= writes; at++) await members[leader - 1]!.write(put("count", `${at}`));
    follower.disk = copy;
    const restored = await group.start(follower.id);
    const isInSync = () => follower.machine.get("count") === `${writes}`;
    // The member catches up too fast to poll, so sample its readiness on every disk access.
    const said = new Set<string | null>();
    copy.beforeOperation = () => {
      if (!isInSync()) said.add(restored.notReady);
    };
    await ready([restored]);
    assert(isInSync());
    assert(said.has("the member lags behind") && !said.has(null), JSON.stringify([...said]));
  });
}

Deno.test("raft bug 35: only one member at a time can use a directory", async () => {
  await using group = await TestGroup.of(1);
  await group.start(1);
  const first = group.all[0]!.running;
  const error = await assertRejects(() => group.start(1), Error);
  assertEquals((error as { code?: string }).code, "locked");
  group.all[0]!.running = first;
});

Deno.test("raft member: a follower with a full disk does not block writes", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await ready(members);
  const leader = await leaderOf(group);
  const follower = group.all.find(({ id }) => id !== leader)!;
  follower.disk.capacityBytes = 0;
  await members[leader - 1]!.write(put("a", "b"));
  await poll(() => follower.running!.notReady === "the disk is full", { what: "a full disk" });
  await members[leader - 1]!.write(put("c", "d"));
  assertEquals(members.map(({ isBehind }) => isBehind), [1, 2, 3].map((id) => id === follower.id));
  follower.disk.capacityBytes = Infinity;
  await poll(() => follower.machine.get("c") === "d", { what: "the follower's return" });
  assertEquals(follower.failure, null);
});

Deno.test("raft member: a leader with a full disk steps down", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await ready(members);
  const leader = await leaderOf(group);
  group.all[leader - 1]!.disk.capacityBytes = 0;
  const other = members[leader % 3]!;
  await other.write(put("a", "b"));
  await poll(() => {
    const now = members.find(({ status }) => status.role === "leader");
    return now !== undefined && now !== members[leader - 1];
  }, { what: "another leader" });
  group.all[leader - 1]!.disk.capacityBytes = Infinity;
  await ready(members);
  await poll(() => group.all[leader - 1]!.machine.get("a") === "b", { what: "the missed write" });
});

Deno.test("raft member: a disk failure stops the member but not the group", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await ready(members);
  const leader = await leaderOf(group);
  const follower = group.all.find(({ id }) => id !== leader)!;
  follower.disk.fail({ operation: "sync", code: "io" });
  await members[leader - 1]!.write(put("a", "b"));
  await poll(() => follower.failure !== null, { what: "the end of the member" });
  assertEquals((follower.failure as RaftError).code, "journal_failed");
  await members[leader - 1]!.write(put("c", "d"));
});

Deno.test("raft member: metrics report the leader, writes and rejections", async () => {
  await using group = await TestGroup.of(3);
  const members = await group.startAll();
  await ready(members);
  const leader = members[await leaderOf(group) - 1]!;
  const follower = members.find((member) => member !== leader)!;
  await follower.write(put("a", "b"));
  await follower.write(put("c", "d"));
  const value = (member: RaftMember, name: string) =>
    new RegExp(`^felix_meta_raft_${name} (.*)$`, "m").exec(member.metrics)?.[1];
  assertEquals(value(leader, "is_leader"), "1");
  assertEquals(value(leader, `elections_total{outcome="won"}`), "1");
  assertEquals(value(follower, "is_leader"), "0");
  assertEquals(value(follower, "forwarded_proposals_total"), "2");
  assertEquals(value(follower, "proposal_seconds_count"), "2");
  assert(Number(value(leader, "fsync_seconds_count")) >= 2);
  assertEquals(value(follower, `peer_rejected_total{reason="token"}`), "0");
});

Deno.test("raft member: catches up after a restore from an older volume", async () => {
  await using group = await TestGroup.of(3);
  await ready(await group.startAll());
  const leader = await leaderOf(group);
  const [restored, other] = [1, 2, 3].filter((id) => id !== leader);
  const { running } = group.all[leader - 1]!;
  const held = group.all[restored! - 1]!;
  await group.stop(restored!);
  const copy = held.disk.afterCrash({ names: "kept", data: "kept" });
  await group.start(restored!);
  for (let at = 0; at < 10; at++) await running!.write(put("a", `${at}`));
  await poll(() => held.machine.get("a") === "9", { what: "all writes on every member" });
  await group.stop(restored!);
  held.disk = copy;
  await group.start(restored!);
  await group.stop(other!);
  await running!.write(put("a", "last"));
  await poll(() => held.machine.get("a") === "last", { what: "the writes on the restored member" });
});
