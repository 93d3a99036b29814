// K3 and K4 under faults: members crash, leave and repeat requests, stores fail, and the
// coordinator restarts. Afterwards the group must converge. TEST_SEED repeats a run.

import { assert, assertEquals } from "@std/assert";
import { Random } from "../../../../tests/simulation/random.ts";
import { TEST_SEED } from "../../../../tests/support/seed.ts";
import {
  ConsumerGroup,
  decodeGroupSnapshot,
  encodeGroupSnapshot,
  ErrorCode,
  type GroupSnapshot,
  type Response,
} from "../mod.ts";
import {
  joinBody,
  LIMITS,
  protocols,
  REBALANCE_MS,
  syncBody,
} from "../testing/requests_fixture.ts";

const STEP_MS = 50;
const RUNS = 100;

/** One run of a consumer process. */
interface Client {
  readonly groupInstanceId: string | null;
  readonly version: number;
  /** The consumer is down until this time. */
  readonly startMs: number;
  next: "join" | "sync" | "heartbeat";
  memberId: string;
  generationId: number;
  assignments: { memberId: string; assignment: Uint8Array }[];
  /** The request that the consumer is waiting on; responses to earlier requests are dropped. */
  awaited: object | null;
}

class Simulation {
  readonly #random: Random;
  readonly #clients: Client[];
  readonly #unanswered = new Set<object>();
  /** The id of the assignment that members received, by generation. */
  readonly #handedOut = new Map<number, number>();
  /** Every pair of group generation and assignment id that a snapshot has ever stored. */
  readonly #durable = new Set<string>();
  #writes: { snapshot: GroupSnapshot; done: (code: number, nowMs: number) => void }[] = [];
  #stored: Uint8Array | undefined;
  #group: ConsumerGroup;
  #nowMs = 0;
  #counter = 0;

  constructor(seed: number) {
    const random = this.#random = new Random(seed);
    this.#group = this.#restore();
    this.#clients = Array.from(
      { length: 1 + random.below(6) },
      (_, index) => this.#start(random.chance(0.4) ? `i${index}` : null),
    );
  }

  run(): void {
    const faultRate = this.#random.pick([0.005, 0.02, 0.08]);
    while (this.#nowMs < 10 * REBALANCE_MS) this.#step(faultRate);
    while (this.#nowMs < 14 * REBALANCE_MS) this.#step(0);
    assertEquals([this.#group.state, this.#unanswered.size], ["Stable", 0]);
    assertEquals(
      this.#group.describe().members!.map(({ memberId }) => memberId).sort(),
      this.#clients.map(({ memberId }) => memberId).sort(),
    );
    const { generationId } = decodeGroupSnapshot(this.#stored!);
    for (const client of this.#clients) {
      assertEquals([client.next, client.generationId], ["heartbeat", generationId]);
    }
  }

  #restore(): ConsumerGroup {
    return new ConsumerGroup(
      {
        limits: { ...LIMITS, initialRebalanceDelayMs: this.#random.pick([0, 300]) },
        newMemberId: (prefix) => `${prefix}-${++this.#counter}`,
        store: (snapshot, done) => this.#writes.push({ snapshot, done }),
      },
      this.#stored && decodeGroupSnapshot(this.#stored),
      this.#nowMs,
    );
  }

  #start(groupInstanceId: string | null): Client {
    return {
      groupInstanceId,
      version: this.#random.pick(groupInstanceId === null ? [2, 5, 9] : [5, 9]),
      startMs: this.#nowMs + this.#random.pick([0, 300, 2000]),
      next: "join",
      memberId: "",
      generationId: -1,
      assignments: [],
      awaited: null,
    };
  }

  #step(faultRate: number): void {
    const random = this.#random;
    const nowMs = this.#nowMs += STEP_MS;
    if (random.chance(faultRate / 2)) {
      this.#group.close(ErrorCode.NOT_COORDINATOR);
      assertEquals(this.#unanswered.size, 0, "K3");
      for (const { done } of this.#writes.splice(0)) done(ErrorCode.NONE, nowMs);
      this.#group = this.#restore();
    }
    if (this.#writes.length > 0 && random.chance(0.5)) this.#write(random.chance(faultRate * 3));
    if (this.#group.nextDeadlineMs <= nowMs) this.#group.tick(nowMs);
    assert(this.#group.nextDeadlineMs > nowMs, "a tick leaves nothing due");

    for (const [index, client] of this.#clients.entries()) {
      if (client.startMs > nowMs) continue;
      if (random.chance(faultRate / 3)) {
        if (random.chance(0.3)) {
          this.#group.leave({ groupId: "g", memberId: client.memberId, members: [] }, 0, nowMs);
        }
        client.awaited = null;
        this.#clients[index] = this.#start(client.groupInstanceId);
      } else if (random.chance(client.awaited === null ? 0.7 : faultRate)) this.#send(client);
    }
  }

  /** Completes the oldest pending write. A write that reports failure may still be committed. */
  #write(fails: boolean): void {
    const { snapshot, done } = this.#writes.shift()!;
    if (!fails || this.#random.chance(0.5)) {
      this.#stored = encodeGroupSnapshot(snapshot);
      for (const { assignment } of snapshot.members) {
        this.#durable.add(`${snapshot.generationId}/${assignment}`);
      }
    }
    done(fails ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE, this.#nowMs);
  }

  #send(client: Client): void {
    const { memberId, generationId, groupInstanceId, version, assignments } = client;
    const body = syncBody(memberId, generationId, { groupInstanceId, assignments });
    if (client.next === "heartbeat") {
      const errorCode = this.#group.heartbeat(body, this.#nowMs);
      if (errorCode !== ErrorCode.NONE) this.#failed(client, errorCode);
    } else if (client.next === "sync") {
      this.#group.sync(
        body,
        this.#nowMs,
        this.#waiter(client, (answer) => this.#synced(client, answer)),
      );
    } else {
      const names = version === 9 ? ["sticky", "range"] : ["range", "sticky"];
      this.#group.join(
        joinBody({ memberId, groupInstanceId, protocols: protocols(...names) }),
        { version, clientId: "c", clientHost: "h" },
        this.#nowMs,
        this.#waiter(client, (answer) => this.#joined(client, answer)),
      );
    }
  }

  #waiter<Answer>(client: Client, receive: (answer: Answer) => void): (answer: Answer) => void {
    const request = client.awaited = {};
    this.#unanswered.add(request);
    return (answer) => {
      assert(this.#unanswered.delete(request), "K3");
      if (client.awaited !== request) return;
      client.awaited = null;
      receive(answer);
    };
  }

  #joined(client: Client, answer: Response<"JoinGroup">): void {
    if (answer.errorCode === ErrorCode.MEMBER_ID_REQUIRED) client.memberId = answer.memberId!;
    else if (answer.errorCode !== ErrorCode.NONE) this.#failed(client, answer.errorCode!);
    else {
      // Every member receives the same bytes, which identify this run of the assignor.
      const assignment = new Uint8Array(Uint32Array.of(++this.#counter).buffer);
      client.assignments = answer.members!.map(({ memberId }) => ({
        memberId: memberId!,
        assignment,
      }));
      client.memberId = answer.memberId!;
      client.generationId = answer.generationId!;
      client.next = "sync";
    }
  }

  #synced(client: Client, { errorCode, assignment }: Response<"SyncGroup">): void {
    if (errorCode !== ErrorCode.NONE) return this.#failed(client, errorCode!);
    assertEquals(assignment!.length, 4, "every member has an assignment");
    assert(this.#durable.has(`${client.generationId}/${assignment}`), "K4: stored first");
    const run = new Uint32Array(assignment!.slice().buffer)[0]!;
    assertEquals(this.#handedOut.get(client.generationId) ?? run, run, "K4: one assignment");
    this.#handedOut.set(client.generationId, run);
    client.next = "heartbeat";
  }

  #failed(client: Client, errorCode: number): void {
    assert(errorCode !== ErrorCode.FENCED_INSTANCE_ID, "the only live instance is never fenced");
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) client.memberId = "";
    if (errorCode !== ErrorCode.NOT_COORDINATOR || this.#random.chance(0.5)) client.next = "join";
  }
}

Deno.test(`K3, K4: ${RUNS} simulated groups converge, TEST_SEED=${TEST_SEED}`, () => {
  for (let seed = TEST_SEED; seed < TEST_SEED + RUNS; seed++) {
    try {
      new Simulation(seed).run();
    } catch (error) {
      throw new AggregateError([error], `TEST_SEED=${seed}: ${error}`);
    }
  }
});
