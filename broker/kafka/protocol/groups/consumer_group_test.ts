// Examples of the group protocol: joining, timeouts, static members, limits and failover.

import { assertEquals } from "@std/assert";
import {
  ConsumerGroup,
  ErrorCode,
  type GroupLimits,
  type GroupSnapshot,
  type Request,
  type Response,
} from "../mod.ts";
import {
  joinBody,
  LIMITS,
  protocols,
  REBALANCE_MS,
  SESSION_MS,
  syncBody,
} from "../testing/requests_fixture.ts";

const { NONE, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID } = ErrorCode;

/**
 * A group with a manual clock and store. Each request method returns an array that later receives
 * its responses.
 */
class Harness {
  readonly group: ConsumerGroup;
  readonly stores: { snapshot: GroupSnapshot; done: (code: number, nowMs: number) => void }[] = [];
  nowMs = 0;

  constructor(limits: Partial<GroupLimits> = {}, snapshot?: GroupSnapshot) {
    let ids = snapshot === undefined ? 0 : 10;
    this.group = new ConsumerGroup(
      {
        limits: { ...LIMITS, ...limits },
        newMemberId: () => `m${++ids}`,
        store: (snapshot, done) => this.stores.push({ snapshot, done }),
      },
      snapshot,
      0,
    );
  }

  join(fields: Partial<Request<"JoinGroup">> = {}, version = 3): Response<"JoinGroup">[] {
    const answers: Response<"JoinGroup">[] = [];
    const client = { version, clientId: "c", clientHost: "h" };
    this.group.join(joinBody(fields), client, this.nowMs, (answer) => answers.push(answer));
    return answers;
  }

  /** Sends SyncGroup, with an assignment of `bytes` bytes for m1 and `bytes + 1` for m2. */
  sync(memberId: string, generationId: number, bytes = 1): Response<"SyncGroup">[] {
    const answers: Response<"SyncGroup">[] = [];
    const assignments = ["m1", "m2"].map((memberId, index) => ({
      memberId,
      assignment: new Uint8Array(bytes + index),
    }));
    this.group.sync(
      syncBody(memberId, generationId, { assignments }),
      this.nowMs,
      (answer) => answers.push(answer),
    );
    return answers;
  }

  heartbeat(memberId: string, generationId: number, groupInstanceId: string | null = null): number {
    return this.group.heartbeat(syncBody(memberId, generationId, { groupInstanceId }), this.nowMs);
  }

  finishStore(errorCode: number = NONE): void {
    this.stores.at(-1)!.done(errorCode, this.nowMs);
  }

  /** Advances the clock while the members in `alive` send heartbeats in generation 2. */
  advance(durationMs: number, ...alive: string[]): void {
    for (let step = 0; step < durationMs; step += 100) {
      this.nowMs += 100;
      for (const memberId of alive) this.heartbeat(memberId, 2);
      if (this.group.nextDeadlineMs <= this.nowMs) this.group.tick(this.nowMs);
    }
  }
}

/**
 * Returns a group in generation 2 with members m1 (the leader) and m2. If `isStatic`, their
 * instance ids are `a` and `b`.
 */
function joined(isStatic = false, limits: Partial<GroupLimits> = {}): Harness {
  const harness = new Harness(limits);
  harness.join({ groupInstanceId: isStatic ? "a" : null });
  harness.join({ groupInstanceId: isStatic ? "b" : null });
  harness.join({ memberId: "m1" });
  return harness;
}

function stable(isStatic = false): Harness {
  const harness = joined(isStatic);
  harness.sync("m1", 2);
  harness.sync("m2", 2);
  harness.finishStore();
  return harness;
}

const codes = (...lists: { errorCode?: number | undefined }[][]) =>
  lists.flat().map(({ errorCode }) => errorCode);

Deno.test("from JoinGroup v4 a new member first gets an id; a rebalance awaits its rejoin", () => {
  const harness = stable();
  const [first] = harness.join({}, 4);
  assertEquals([first!.errorCode, first!.memberId], [ErrorCode.MEMBER_ID_REQUIRED, "m3"]);
  assertEquals(harness.group.state, "Stable");
  const leader = harness.join({ memberId: "m1" });
  harness.join({ memberId: "m2" });
  assertEquals(leader, []);
  assertEquals(harness.join({ memberId: "m3" }, 4)[0]!.members, []);
  assertEquals([leader[0]!.generationId, leader[0]!.members!.length], [3, 3]);
});

Deno.test("a member id that was issued but never used expires", () => {
  const harness = new Harness();
  harness.join({}, 4);
  harness.advance(SESSION_MS);
  assertEquals(codes(harness.join({ memberId: "m1" }, 4)), [UNKNOWN_MEMBER_ID]);
  assertEquals(harness.group.nextDeadlineMs, Infinity);
});

Deno.test("the first rebalance waits for late joiners and picks the majority's protocol", () => {
  const harness = new Harness({ initialRebalanceDelayMs: 500 });
  const first = harness.join({ protocols: protocols("own", "range", "sticky") });
  harness.advance(400);
  harness.join({ protocols: protocols("sticky", "range") });
  harness.join({ protocols: protocols("sticky", "range") });
  assertEquals([first, harness.group.nextDeadlineMs], [[], 900]);
  harness.advance(500);
  assertEquals([first[0]!.generationId, first[0]!.protocolName], [1, "sticky"]);
});

Deno.test("joins outside the limits or without a common protocol are refused", () => {
  const harness = joined(false, { maxMembers: 2, maxBytes: 100 });
  assertEquals(
    codes(
      harness.join({ sessionTimeoutMs: 1 }),
      harness.join({ protocolType: "connect" }),
      harness.join({ protocols: protocols("other") }),
      harness.join(),
      harness.join({ memberId: "m1", protocols: protocols("range", "x".repeat(50)) }),
      harness.sync("m1", 2, 50),
    ),
    [
      ErrorCode.INVALID_SESSION_TIMEOUT,
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
      ErrorCode.GROUP_MAX_SIZE_REACHED,
      ErrorCode.GROUP_MAX_SIZE_REACHED,
      ErrorCode.UNKNOWN_SERVER_ERROR,
    ],
  );
  assertEquals(harness.stores, []);
});

Deno.test("K4: a generation's first assignment wins, and is stored before members get it", () => {
  const harness = joined();
  const [follower, first, repeated] = [
    harness.sync("m2", 2),
    harness.sync("m1", 2),
    harness.sync("m1", 2, 9),
  ];
  assertEquals([codes(follower, first, repeated), harness.stores.length], [
    [REBALANCE_IN_PROGRESS],
    1,
  ]);
  harness.advance(2 * SESSION_MS);
  harness.finishStore();
  assertEquals([repeated[0]!.assignment!.length, follower[0]!.assignment!.length], [1, 2]);
  assertEquals(harness.group.describe().members![1]!.memberAssignment!.length, 2);
});

Deno.test("a failure to store the group's assignment starts a rebalance", () => {
  const failed = joined();
  const answers = failed.sync("m1", 2);
  failed.finishStore(ErrorCode.NOT_COORDINATOR);
  assertEquals([codes(answers), failed.group.state], [
    [ErrorCode.NOT_COORDINATOR],
    "PreparingRebalance",
  ]);
  const stale = joined();
  stale.sync("m1", 2);
  stale.join();
  stale.finishStore();
  assertEquals(stale.group.state, "PreparingRebalance");
});

Deno.test("members that send no heartbeat expire, and the empty group is stored", () => {
  const harness = stable();
  harness.advance(SESSION_MS, "m1");
  assertEquals([harness.heartbeat("m1", 2), harness.heartbeat("m2", 2)], [
    REBALANCE_IN_PROGRESS,
    UNKNOWN_MEMBER_ID,
  ]);
  harness.advance(SESSION_MS);
  assertEquals([harness.group.state, harness.stores.at(-1)!.snapshot.members], ["Empty", []]);
});

Deno.test("a member that heartbeats but never rejoins or syncs is removed", () => {
  const joining = stable();
  const waiting = joining.join({ memberId: "m2", protocols: protocols("range", "sticky") });
  joining.advance(REBALANCE_MS, "m1");
  assertEquals([waiting[0]!.leader, joining.group.memberCount], ["m2", 1]);
  const syncing = joined();
  const follower = syncing.sync("m2", 2);
  syncing.advance(REBALANCE_MS, "m1");
  assertEquals([codes(follower), syncing.group.memberCount], [[REBALANCE_IN_PROGRESS], 1]);
});

Deno.test("a restarted static leader keeps its assignment and fences its predecessor", () => {
  for (
    const [version, leader, skipAssignment] of [[5, "m1", undefined], [9, "m3", true]] as const
  ) {
    const harness = stable(true);
    const answers = harness.join({ groupInstanceId: "a" }, version);
    assertEquals(answers, []);
    harness.finishStore();
    assertEquals([answers[0]!.generationId, answers[0]!.leader, answers[0]!.skipAssignment], [
      2,
      leader,
      skipAssignment,
    ]);
    assertEquals(harness.sync("m3", 2)[0]!.assignment!.length, 1);
    assertEquals([harness.heartbeat("m1", 2, "a"), harness.heartbeat("m2", 2, "b")], [
      FENCED_INSTANCE_ID,
      NONE,
    ]);
  }
});

Deno.test("a batch LeaveGroup returns a result for each member", () => {
  const { group } = stable(true);
  const members = [["other", "a"], ["", "b"], ["", "c"], ["m1", null]]
    .map(([memberId, groupInstanceId]) => ({
      memberId: memberId!,
      groupInstanceId: groupInstanceId ?? null,
      reason: null,
    }));
  const response = group.leave({ groupId: "g", memberId: "", members }, 3, 0);
  assertEquals(codes([...response.members!]), [FENCED_INSTANCE_ID, NONE, UNKNOWN_MEMBER_ID, NONE]);
  assertEquals(group.state, "Empty");
});

Deno.test("only the current generation may commit offsets, or anyone in an empty group", () => {
  assertEquals(new Harness().group.checkCommit(-1, "", null, 0), NONE);
  assertEquals(joined().group.checkCommit(2, "m1", null, 0), REBALANCE_IN_PROGRESS);
  const harness = stable();
  harness.join();
  assertEquals(harness.group.checkCommit(2, "m1", null, 0), NONE);
  assertEquals(harness.group.checkCommit(1, "m1", null, 0), ErrorCode.ILLEGAL_GENERATION);
  assertEquals(harness.group.checkCommit(-1, "", null, 0), UNKNOWN_MEMBER_ID);
});

Deno.test("a restored group rebalances if a member reports a later generation", () => {
  const harness = new Harness({}, stable().stores[0]!.snapshot);
  assertEquals([harness.heartbeat("m1", 2), harness.sync("m2", 2)[0]!.assignment!.length], [
    NONE,
    2,
  ]);
  assertEquals(codes(harness.sync("m2", 4)), [REBALANCE_IN_PROGRESS]);
  harness.join({ memberId: "m1" });
  assertEquals(harness.join({ memberId: "m2" })[0]!.generationId, 5);
});

Deno.test("a restored static member fences other instances only after its first request", () => {
  const harness = new Harness({}, stable(true).stores[0]!.snapshot);
  assertEquals(harness.heartbeat("m3", 3, "a"), UNKNOWN_MEMBER_ID);
  harness.heartbeat("m1", 2, "a");
  assertEquals(harness.heartbeat("m3", 3, "a"), FENCED_INSTANCE_ID);
});

Deno.test("K3: every join request gets a response, even when the group closes", () => {
  const harness = stable();
  const [first, second] = [harness.join({ memberId: "m1" }), harness.join({ memberId: "m1" })];
  harness.group.close(ErrorCode.NOT_COORDINATOR);
  assertEquals(codes(first, second, harness.join()), [
    REBALANCE_IN_PROGRESS,
    ErrorCode.NOT_COORDINATOR,
    ErrorCode.NOT_COORDINATOR,
  ]);
  assertEquals(harness.group.nextDeadlineMs, Infinity);
});
