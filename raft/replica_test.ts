// Small groups of replicas under client retries, upgrades, clock changes and snapshots. Names that
// begin with `raft bug` refer to that line of spec/raft.md §16.

import { assert, assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import { DEFAULT_TIMING } from "./core/timing.ts";
import { decodeKeyValueAnswer, KeyValueMachine } from "./machine/key_value_machine.ts";
import type { KeyValueAnswer, KeyValueCommand } from "./machine/key_value_machine.ts";
import { ReplicatedState } from "./machine/replicated_state.ts";
import { RaftError } from "./raft_error.ts";
import { Replica } from "./replica.ts";
import type { Outcome } from "./replica.ts";
import { ReplicaGroup, saved, sealed } from "./testing/replica_fixture.ts";
import { decodeSnapshot, encodeSnapshot, snapshotBody } from "./snapshot/format.ts";

const NEVER = { everyEntries: Infinity, everyBytes: Infinity, keptEntries: 0 };
const EVERY_TEN = { everyEntries: 10, everyBytes: Infinity, keptEntries: 0 };

const ADD: KeyValueCommand = { op: "compare_and_set", key: "a", expected: null, value: "1" };
const INCREMENT: KeyValueCommand = { op: "increment", key: "n", by: 1 };

const put = (key: string, value = "") => ({ op: "put", key, value }) as const;

function machines(count: number): KeyValueMachine[] {
  return Array.from({ length: count }, () => new KeyValueMachine());
}

/** A proposal's response from the state machine, or else the kind of its outcome or refusal. */
function answerOf(outcome: Outcome | string | undefined): KeyValueAnswer | string | undefined {
  if (typeof outcome !== "object") return outcome;
  if (outcome.kind !== "applied") return outcome.kind;
  const { result } = outcome;
  return result.kind === "answer" ? decodeKeyValueAnswer(result.answer) : result.kind;
}

Deno.test("raft bug 20: a snapshot holds the sessions and the membership", () => {
  const group = new ReplicaGroup(machines(3), EVERY_TEN);
  const leader = group.elect(1);
  const request = sealed(ADD);
  group.propose(1, request);
  group.stop(3);
  leader.changeMembership({ kind: "add_learner", member: { id: 4, address: "m4" } });
  for (let sequence = 2; sequence <= 26; sequence++) {
    group.propose(1, sealed(put(`${sequence % 7}`, `${sequence}`), { sequence }));
  }
  assert(leader.core.state.log.before.index >= 20);
  const restored = new KeyValueMachine();
  const late = group.start(3, restored);
  for (let beat = 0; beat < 3; beat++) group.wait();
  assertEquals(late.applied, leader.applied);
  assertEquals(late.core.state.log.configuration.learners, [{ id: 4, address: "m4" }]);
  for (let sequence = 27; sequence <= 36; sequence++) {
    group.propose(1, sealed(put("c", `${sequence}`), { sequence }));
  }
  group.wait();
  const [one, two, three] = [...group.running.values()].map(({ core }) => core.snapshot!);
  assert(one!.index > 30);
  assertEquals([two, three], [one, one]);
  group.elect(3);
  assertEquals(answerOf(group.propose(3, request)), { value: "1" });
  assertEquals(restored.get("a"), "1");
});

Deno.test("raft bug 20: nothing is applied while a snapshot is taken", () => {
  const machine = new KeyValueMachine();
  const group = new ReplicaGroup([machine], EVERY_TEN);
  const replica = group.elect(1);
  const value = "x".repeat(700_000);
  for (let sequence = 1; sequence <= 15; sequence++) {
    replica.propose(sequence, sealed(put(`${sequence}`, value), { sequence }), 0);
  }
  const turns: number[] = [];
  while (group.step()) {
    if (replica.applied >= 10 && replica.core.snapshot === null) turns.push(replica.applied);
  }
  assert(turns.length > 2);
  assertEquals(new Set(turns), new Set([10]));
  const { index, bytes } = replica.core.snapshot!;
  assertEquals(index, 10);
  const state = new TextDecoder().decode(snapshotBody({ bytes }));
  assertEquals(state.split("\n").length - 1, 7);
  assertEquals(machine.get("15"), value);
});

Deno.test("raft bug 26: a retry after a timeout is applied once and answered the same", () => {
  const state = machines(3);
  const group = new ReplicaGroup(state, NEVER);
  group.elect(1);
  const request = sealed(ADD);
  assertEquals(answerOf(group.propose(1, request)), { value: "1" });
  // The response was lost: the client retries, first here and then at the next leader.
  assertEquals(answerOf(group.propose(1, request)), { value: "1" });
  group.stop(1);
  group.elect(2);
  assertEquals(answerOf(group.propose(2, request)), { value: "1" });
  assertEquals(answerOf(group.propose(2, sealed(ADD, { sequence: 2 }))), { error: "conflict" });
  assertEquals(group.running.get(2)!.repeated, 2);
  group.wait();
  assertEquals(state.map((machine) => machine.get("a")), ["1", "1", "1"]);
});

Deno.test("raft bug 27: a retry from an evicted client is not applied", () => {
  const machine = new KeyValueMachine();
  const group = new ReplicaGroup([machine], EVERY_TEN);
  const leader = group.elect(1);
  const first = { client: { member: 9, start: 1, born: leader.applied } };
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, first))), { value: "1" });
  for (let start = 2; start <= 256; start++) {
    group.propose(1, sealed(put("b"), { client: { member: 9, start, born: leader.applied } }));
  }
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, first))), { value: "1" });
  const newest = { client: { member: 9, start: 257, born: leader.applied } };
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, newest))), { value: "2" });
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, first))), "expired");
  assertEquals(machine.get("n"), "2");
});

Deno.test("raft bug 27: a retry after 4096 newer responses is not applied", () => {
  const machine = new KeyValueMachine();
  const group = new ReplicaGroup([machine], NEVER);
  group.elect(1);
  for (let sequence = 1; sequence <= 4097; sequence++) {
    group.propose(1, sealed(INCREMENT, { sequence }));
  }
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, { sequence: 1 }))), "expired");
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT, { sequence: 2 }))), { value: "2" });
  assertEquals(machine.get("n"), "4097");
});

Deno.test("raft bug 32: the log's clock never goes back, whatever a leader's clock does", () => {
  const hour = 3_600_000;
  const seen: number[][] = [[], [], []];
  const watched = (clocks: number[]) => {
    const machine = new KeyValueMachine();
    const apply = machine.apply.bind(machine);
    machine.apply = (command, context) => {
      clocks.push(context.nowMs / hour);
      return apply(command, context);
    };
    return machine;
  };
  const group = new ReplicaGroup(seen.map(watched), EVERY_TEN);
  let sequence = 0;
  const write = (id: number, hours: number) => {
    // The proposer's `nowMs` must be ignored: the leader timestamps the command.
    const command = sealed(put("a"), { sequence: ++sequence, nowMs: 99 * hour });
    assertEquals(answerOf(group.propose(id, command, hours * hour)), { value: "" });
  };
  group.elect(1);
  for (const hours of [10, 9, 10, 11, 10]) write(1, hours);
  group.elect(2);
  for (const hours of [9, 12]) write(2, hours);
  for (let more = 0; more < 10; more++) write(2, 12);
  group.wait();
  const clocks = [10, 10, 10, 11, 11, 11, 12, ...Array(10).fill(12)];
  assertEquals(seen, [clocks, clocks, clocks]);
  // The replicated clock survives a restart from a snapshot: it does not go back.
  group.stop(3);
  const after: number[] = [];
  assert(group.start(3, watched(after)).applied > 9);
  group.elect(3);
  write(3, 1);
  assertEquals(new Set(after), new Set([12]));
});

Deno.test("raft bug 33: a follower that caught up snapshots just as the leader does", async () => {
  const key = fc.constantFrom("a", "b", "é", "\uFF5E", "\u{1F600}");
  const command: fc.Arbitrary<KeyValueCommand> = fc.oneof(
    fc.tuple(key, fc.string()).map(([key, value]) => put(key, value)),
    key.map((key) => ({ op: "delete", key }) as const),
    key.map((key) => ({ op: "increment", key, by: 1 }) as const),
  );
  const step = fc.record({
    command,
    client: fc.integer({ min: 1, max: 3 }),
    sequence: fc.integer({ min: 1, max: 20 }),
    /** The id of the follower to stop in this step; 0 for none. */
    turn: fc.constantFrom(0, 0, 0, 2, 3),
  });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 30, maxLength: 80 }), (steps) => {
      const group = new ReplicaGroup(machines(3), EVERY_TEN);
      const leader = group.elect(1);
      for (const { command, client, sequence, turn } of steps) {
        for (const id of [2, 3]) {
          if (!group.running.has(id)) group.start(id, new KeyValueMachine());
        }
        if (turn !== 0) group.stop(turn);
        const start = { member: client, start: 1, born: 0 };
        group.propose(1, sealed(command, { client: start, sequence }), sequence);
        group.wait();
      }
      for (const id of [2, 3]) if (!group.running.has(id)) group.start(id, new KeyValueMachine());
      for (let beat = 0; beat < 3; beat++) group.wait();
      for (const { applied, core } of group.running.values()) {
        assertEquals([applied, core.snapshot], [leader.applied, leader.core.snapshot]);
      }
    }),
    { numRuns: 30 },
  );
});

Deno.test("raft bug 34: an unknown command halts only the older build", () => {
  const group = new ReplicaGroup(machines(3), NEVER);
  const leader = group.elect(1);
  group.propose(1, sealed(put("a", "1")));
  assertEquals(leader.level, 2);
  group.propose(1, sealed(INCREMENT, { sequence: 2 }));
  group.propose(1, sealed(put("a", "2"), { sequence: 3 }));
  group.stop(3);
  const older = new KeyValueMachine(1);
  const halted = group.start(3, older);
  for (let beat = 0; beat < 3; beat++) group.wait();
  assert(halted.halted && halted.applied < leader.applied);
  const at = halted.applied;
  // The halted member still votes and replicates; without it the group would have no quorum.
  group.stop(1);
  group.elect(2);
  assertEquals(answerOf(group.propose(2, sealed(put("a", "3"), { sequence: 4 }))), { value: "3" });
  assertEquals([halted.applied, older.get("n")], [at, null]);
  assert(older.get("a") !== "2" && older.get("a") !== "3");
  // As leader, the halted member refuses proposals.
  group.elect(3);
  assertEquals(halted.core.role, "leader");
  assertEquals(group.propose(3, sealed(put("a", "4"), { sequence: 5 })), "upgrade_in_progress");
  group.stop(3);
  const newer = new KeyValueMachine();
  const resumed = group.start(3, newer);
  for (let beat = 0; beat < 3; beat++) group.wait();
  assertEquals([resumed.halted, newer.get("n"), newer.get("a")], [false, "1", "3"]);
});

Deno.test("raft bug 34: an older build halts at a snapshot that needs a newer build", () => {
  const group = new ReplicaGroup(machines(3), EVERY_TEN);
  group.elect(1);
  group.stop(3);
  for (let sequence = 1; sequence <= 25; sequence++) {
    group.propose(1, sealed(put("a", `${sequence}`), { sequence }));
  }
  const halted = group.start(3, new KeyValueMachine(1));
  for (let beat = 0; beat < 3; beat++) group.wait();
  assert(halted.halted && halted.core.snapshot!.index > halted.applied);
  group.stop(1);
  group.elect(2);
  assertEquals(answerOf(group.propose(2, sealed(INCREMENT, { sequence: 26 }))), { value: "1" });
  // The older build cannot restart from that snapshot, but a newer build can.
  const refused = assertThrows(() => group.start(3, new KeyValueMachine(1)), RaftError);
  assertEquals(refused.code, "unsupported");
  const newer = new KeyValueMachine();
  group.start(3, newer);
  group.wait();
  assertEquals([newer.get("a"), newer.get("n")], ["25", "1"]);
});

Deno.test("raft bug 40: an index or a snapshot term beyond 2^53 is refused", () => {
  const configuration = { voters: [{ id: 1, address: "m1" }], learners: [] };
  const last = { index: Number.MAX_SAFE_INTEGER, term: 1 };
  for (const position of [{ ...last, index: 2 ** 53 }, { ...last, term: 2 ** 53 }]) {
    const { bytes } = encodeSnapshot(position, configuration, new Uint8Array(0));
    assertEquals(assertThrows(() => decodeSnapshot(bytes), RaftError).code, "corrupt");
  }
  const snapshot = encodeSnapshot(
    last,
    configuration,
    saved(new ReplicatedState(new KeyValueMachine())),
  );
  const replica = new Replica({
    id: 1,
    timing: DEFAULT_TIMING,
    random: () => 0,
    restored: {
      journalId: "1",
      genesis: null,
      term: 1,
      vote: 0,
      voteWithheld: false,
      commitHint: 0,
      snapshot,
      before: last,
      entries: [],
    },
    nowMs: 0,
    machine: new KeyValueMachine(),
    snapshots: NEVER,
  });
  assertEquals(replica.applied, last.index);
  const full = assertThrows(() => replica.tick(DEFAULT_TIMING.electionMaxMs), RaftError);
  assertEquals(full.code, "out_of_range");
});

Deno.test("replica: proposals have an unknown outcome after leadership is lost", () => {
  const group = new ReplicaGroup(machines(3), NEVER);
  group.elect(1);
  group.stop(2);
  group.stop(3);
  assertEquals(group.propose(1, sealed(put("a", "1"))), undefined);
  const two = new KeyValueMachine();
  group.start(2, two);
  group.start(3, new KeyValueMachine());
  group.elect(2);
  assertEquals(group.outcomes.get(1), { kind: "unknown", ticket: 1 });
  assertEquals(group.propose(1, sealed(put("a", "1"))), "not_leader");
  assertEquals(answerOf(group.propose(2, sealed(put("a", "1")))), { value: "1" });
  assertEquals(two.get("a"), "1");
});

Deno.test("replica: a read is answered once its read index is applied", () => {
  const machine = new KeyValueMachine();
  const group = new ReplicaGroup([machine], NEVER);
  const replica = group.elect(1);
  // Propose more entries than the 512 that one call of `take` applies.
  for (let sequence = 1; sequence <= 1000; sequence++) {
    replica.propose(sequence, sealed(put("a", `${sequence}`), { sequence }), 0);
  }
  group.step();
  replica.read(2000);
  group.step();
  assertEquals([machine.get("a"), group.outcomes.get(2000)], ["512", undefined]);
  group.step();
  assertEquals(machine.get("a"), "1000");
  assertEquals(group.outcomes.get(2000), { kind: "readable", ticket: 2000 });
});

Deno.test("replica: follower reads see acknowledged writes and need a leader", () => {
  const state = machines(2);
  const group = new ReplicaGroup(state, NEVER);
  group.elect(1);
  group.propose(1, sealed(put("a", "1")));
  const follower = group.running.get(2)!;
  follower.read(2000);
  while (group.outcomes.get(2000) === undefined) group.step();
  assertEquals(group.outcomes.get(2000), { kind: "readable", ticket: 2000 });
  assertEquals(state[1]!.get("a"), "1");
  group.stop(1);
  follower.read(2001);
  group.elect(2);
  assertEquals(group.outcomes.get(2001), { kind: "unreadable", ticket: 2001 });
});

Deno.test("replica: a command is refused until all members support its compatibility level", () => {
  const group = new ReplicaGroup([...machines(2), new KeyValueMachine(1)], NEVER);
  group.elect(1);
  assertEquals(group.propose(1, sealed(INCREMENT)), "upgrade_in_progress");
  group.stop(3);
  group.start(3, new KeyValueMachine(2));
  for (let beat = 0; beat < 3; beat++) group.wait();
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT))), { value: "1" });
});

Deno.test("replica: the level rises no higher than the state machine allows", () => {
  const held = machines(3).map((machine) => Object.assign(machine, { maxGroupLevel: 1 }));
  const group = new ReplicaGroup(held, NEVER);
  group.elect(1);
  for (let beat = 0; beat < 3; beat++) group.wait();
  assertEquals(group.propose(1, sealed(INCREMENT)), "upgrade_in_progress");
  for (const machine of held) machine.maxGroupLevel = 2;
  for (let beat = 0; beat < 3; beat++) group.wait();
  assertEquals(answerOf(group.propose(1, sealed(INCREMENT))), { value: "1" });
});

Deno.test("replica: a leader that is still replaying its log does not raise the level", () => {
  const group = new ReplicaGroup([new KeyValueMachine(1)], NEVER);
  group.elect(1);
  const count = 3000;
  for (let sequence = 1; sequence <= count; sequence++) {
    const key = sequence === count ? "held" : "other";
    group.propose(1, sealed(put(key, "x"), { sequence, done: sequence - 1 }));
  }
  group.stop(1);
  const upgraded = new KeyValueMachine(2);
  const get = () => upgraded.get("held") === null ? 2 : 1;
  group.start(1, Object.defineProperty(upgraded, "maxGroupLevel", { get }));
  const replica = group.elect(1);
  for (let beat = 0; beat < 10; beat++) group.wait();
  assertEquals([upgraded.get("held"), replica.level], ["x", 1]);
});

Deno.test("replica: after `everyBytes` of entries, a snapshot replaces the whole Raft log", () => {
  const policy = { everyEntries: Infinity, everyBytes: 1000, keptEntries: 5 };
  const group = new ReplicaGroup(machines(1), policy);
  const replica = group.elect(1);
  group.propose(1, sealed(put("a", "x".repeat(500))));
  assertEquals(replica.core.snapshot, null);
  group.propose(1, sealed(put("a", "x".repeat(500)), { sequence: 2 }));
  assertEquals(replica.core.snapshot!.index, replica.applied);
  assertEquals(replica.core.state.log.before.index, replica.applied);
});

Deno.test("a large probe or snapshot chunk is repeated only once it is known to be lost", () => {
  for (const snapshots of [NEVER, EVERY_TEN]) {
    const all = machines(3);
    const group = new ReplicaGroup(all, snapshots);
    group.elect(1);
    group.stop(3);
    for (let sequence = 1; sequence <= 12; sequence++) {
      group.propose(1, sealed(put(`${sequence}`, "x".repeat(10_000)), { sequence }));
    }
    const late = new KeyValueMachine();
    group.start(3, late);
    let large = 0;
    group.delivers = (message) => {
      if (message.to !== 3) return true;
      if ("data" in message || "entries" in message && message.entries.length > 0) large++;
      return large === 0;
    };
    for (let beat = 0; beat < 20; beat++) group.wait();
    assertEquals(large, 1);
    group.delivers = () => true;
    for (let beat = 0; beat < 5; beat++) group.wait();
    assertEquals(saved(late), saved(all[0]!));
  }
});
