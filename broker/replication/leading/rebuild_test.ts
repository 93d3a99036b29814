// The slot, the throttle and the backoff of a rebuild (spec/replication.md §8.4).

import { assertEquals } from "@std/assert";
import { simulatedStore } from "../../../tests/support/simulated_store.ts";
import { refusal } from "../messages.ts";
import type { LogAnswer, LogRequest } from "../messages.ts";
import { ReplicaLog } from "../replica_log.ts";
import { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "../replication_throttle.ts";
import { LogShipper } from "./log_shipper.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const PAYLOAD_BYTES = 996;
/** The size of a record in a batch. At this rate a second, each batch is followed by 1 s. */
const RECORD_BYTES = PAYLOAD_BYTES + 4;
const CONFLICT = refusal("log_conflict", "the logs differ");

async function settled(): Promise<void> {
  for (let turn = 0; turn < 500; turn++) await null;
}

/**
 * A leader with three records, whose follower has just accepted a rebuild. Each batch has one
 * record, and the test gives every response.
 */
async function beginRebuild(rebuildBytesPerSecond: number, mayShip = () => true) {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  const write = () => log.append([{ payload: new Uint8Array(PAYLOAD_BYTES) }]);
  for (let count = 0; count < 3; count++) await write();
  const limits = { ...DEFAULT_REPLICATION_LIMITS, rebuildBytesPerSecond };
  const throttle = new ReplicationThrottle(limits, undefined, () => 1);
  const requests: { request: LogRequest; resolve: (answer: LogAnswer | null) => void }[] = [];
  const timers: { delayMs: number; run: () => void }[] = [];
  const shipper = new LogShipper({
    copy: new ReplicaLog(log),
    start: 0,
    isCompacted: false,
    followers: [{ node: "b", isVoter: true }],
    pace: throttle,
    mayShip,
    ask: (_, request) => new Promise((resolve) => requests.push({ request, resolve })),
    later(delayMs, run) {
      timers.push({ delayMs, run });
      return () => {};
    },
    onHighWatermark() {},
    onAnswer() {},
    onFenced() {},
  });

  /** Responds to the request in flight; by default, the follower has stored it. */
  async function respond(answer?: LogAnswer | null): Promise<void> {
    const { request, resolve } = requests.shift()!;
    const batch = request.kind === "records" ? request.batch : null;
    const durable = batch === null ? 0 : batch.first + batch.records.length;
    resolve(answer === undefined ? { kind: "stored", durable } : answer);
    await settled();
  }

  /** Ends the leader's pause, and returns its length; 0 if there is none. */
  async function endPause(): Promise<number> {
    const timer = timers.shift();
    timer?.run();
    shipper.wake();
    await settled();
    return timer?.delayMs ?? 0;
  }

  await endPause();
  await respond(CONFLICT);
  await respond();
  return { shipper, throttle, requests, write, respond, endPause };
}

Deno.test("a throttled rebuild ends although the log grows faster than it is copied", async () => {
  const { throttle, write, respond, endPause } = await beginRebuild(RECORD_BYTES);
  const states = [];
  for (let round = 0; round < 4; round++) {
    await write();
    await write();
    await respond();
    states.push([throttle.rebuilding, await endPause()]);
  }
  assertEquals(states, [[1, 1000], [1, 1000], [0, 0], [0, 0]]);
});

Deno.test("after a timeout, a rebuild waits for a slot and is still throttled", async () => {
  const { throttle, requests, respond, endPause } = await beginRebuild(RECORD_BYTES);
  await respond(null);
  assertEquals(throttle.rebuilding, 0, "a silent follower holds no slot");
  const releaseSlot = throttle.begin()!;
  await endPause();
  assertEquals(requests.length, 0);
  releaseSlot();
  await endPause();
  await respond();
  assertEquals([throttle.rebuilding, await endPause()], [1, 1000]);
});

Deno.test("a rebuild frees its slot if it may not continue after its throttle", async () => {
  let mayShip = true;
  const { throttle, respond, endPause } = await beginRebuild(RECORD_BYTES, () => mayShip);
  await respond();
  mayShip = false;
  await endPause();
  assertEquals(throttle.rebuilding, 0);
});

Deno.test("the backoff doubles while a replica halts again during each rebuild", async () => {
  const { respond, endPause } = await beginRebuild(0);
  const delaysMs = [];
  for (let round = 0; round < 8; round++) {
    await respond();
    await respond(CONFLICT);
    delaysMs.push(await endPause());
    await respond();
  }
  assertEquals(delaysMs, [5, 10, 20, 40, 80, 160, 300, 300].map((seconds) => 1000 * seconds));
});

Deno.test("the backoff doubles after complete rebuilds, until the replica keeps up", async () => {
  const { shipper, write, respond, endPause } = await beginRebuild(0);
  const delaysMs = [];
  for (const keepsUp of [false, false, true]) {
    while (!shipper.isInSync("b")) await respond();
    for (const answer of keepsUp ? [undefined, CONFLICT] : [CONFLICT]) {
      await write();
      await endPause();
      await respond(answer);
    }
    delaysMs.push(await endPause());
    await respond();
  }
  assertEquals(delaysMs, [5000, 10_000, 0]);
});
