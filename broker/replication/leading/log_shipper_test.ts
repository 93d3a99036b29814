// What a leader sends when its own log fails to be read, while another follower is silent.

import { assertEquals } from "@std/assert";
import { StorageError } from "@felix/storage";
import { simulatedStore } from "../../../tests/support/simulated_store.ts";
import { ReplicaLog } from "../replica_log.ts";
import { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "../replication_throttle.ts";
import type { ReplicationLimits } from "../replication_throttle.ts";
import { LogShipper } from "./log_shipper.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
/** A log that is shipped from its start and is not compacted, with no listeners. */
const PLAIN = { start: 0, isCompacted: false, onHighWatermark() {}, onAnswer() {}, onFenced() {} };

/** A log whose next read fails when the test says so. */
class FailingLog extends ReplicaLog {
  fails = false;

  override read(...asked: Parameters<ReplicaLog["read"]>): ReturnType<ReplicaLog["read"]> {
    if (!this.fails) return super.read(...asked);
    this.fails = false;
    return Promise.reject(new StorageError("io", "the device was busy"));
  }
}

/** A leader with one record, whose followers have diverged. */
async function leadDiverged(limits: ReplicationLimits) {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  await log.append([{ payload: new Uint8Array(1000) }]);
  const throttle = new ReplicationThrottle(limits);
  const rebuilt = new Set<string>();
  const delays: number[] = [];
  const lead = new LogShipper({
    ...PLAIN,
    copy: new ReplicaLog(log),
    followers: ["a", "b"].map((node) => ({ node, isVoter: true })),
    ask: (node, request) => {
      if (request.kind === "rebuild") rebuilt.add(node);
      if (request.kind !== "records") return Promise.resolve({ kind: "stored", durable: 0 });
      const refused = { kind: "refused", code: "log_conflict", expected: 0, detail: "" } as const;
      return Promise.resolve(rebuilt.has(node) ? { kind: "stored", durable: 1 } : refused);
    },
    later: (delayMs) => {
      delays.push(delayMs);
      return () => {};
    },
    pace: throttle,
  });
  lead.wake();
  for (let turn = 0; turn < 500; turn++) await null;
  return { lead, rebuilt, delays, throttle };
}

Deno.test("halted replicas are rebuilt, up to the concurrency limit [SH4]", async () => {
  const none = await leadDiverged({ ...DEFAULT_REPLICATION_LIMITS, maxRebuilds: 0 });
  assertEquals([none.rebuilt.size, none.delays], [0, [50, 50]]);
  const one = await leadDiverged({ ...DEFAULT_REPLICATION_LIMITS, rebuildBytesPerSecond: 500 });
  // The second rebuild waits for a slot; a replica that is in sync is not throttled.
  assertEquals([one.rebuilt.size, one.delays], [1, [50]]);
  const both = await leadDiverged({ ...DEFAULT_REPLICATION_LIMITS, maxRebuilds: 2 });
  assertEquals([both.rebuilt.size, both.lead.isInSync("a"), both.throttle.rebuilding], [
    2,
    true,
    0,
  ]);
});

Deno.test("a rebuild frees its slot although the log grows during every round trip", async () => {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  const write = () => log.append([{ payload: new Uint8Array(3) }]);
  await write();
  const conflict = { kind: "refused", code: "log_conflict", expected: 0, detail: "" } as const;
  const throttle = new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS);
  const asked: string[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  new LogShipper({
    ...PLAIN,
    copy: new ReplicaLog(log),
    followers: [{ node: "distant", isVoter: true }],
    async ask(_, request) {
      asked.push(throttle.rebuilding === 0 ? request.kind : `${request.kind} in a slot`);
      if (asked.length === 1) return conflict;
      if (asked.length === 4) return new Promise(() => resolve());
      await write();
      if (request.kind !== "records") return { kind: "stored", durable: 0 };
      return { kind: "stored", durable: request.batch.first + request.batch.records.length };
    },
    later: () => () => {},
    pace: throttle,
  }).wake();
  await promise;
  assertEquals(asked, ["records", "rebuild in a slot", "records in a slot", "records"]);
});

Deno.test("a failed read is retried while other followers are being shipped to", async () => {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  const replica = new FailingLog(log);
  const waiting: (() => void)[] = [];
  const lead = new LogShipper({
    ...PLAIN,
    copy: replica,
    followers: ["silent", "prompt"].map((node) => ({ node, isVoter: true })),
    ask: (node, request) => {
      if (node === "silent" || request.kind !== "records") return new Promise(() => {});
      const { first, records } = request.batch;
      return Promise.resolve({ kind: "stored", durable: first + records.length });
    },
    later: (_, run) => {
      waiting.push(run);
      return () => {};
    },
    pace: new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS),
  });
  const write = async () => {
    await log.append([{ payload: new Uint8Array(3) }]);
    lead.wake();
    for (let turn = 0; turn < 200; turn++) await null;
  };
  await write();
  assertEquals(lead.isInSync("prompt"), true);
  // Stop caching appends in memory, so that the next record must be read from the log.
  log.onAppend = null;
  replica.fails = true;
  await write();
  assertEquals(lead.isInSync("prompt"), false);
  for (const run of waiting.splice(0)) run();
  for (let turn = 0; turn < 200; turn++) await null;
  assertEquals(lead.isInSync("prompt"), true);
});

Deno.test("a failed rebuild is retried after 5 s, regardless of earlier retries", async () => {
  const store = await simulatedStore();
  const log = await store.openLog("streams", KEY);
  await log.append([{ payload: new Uint8Array(3) }]);
  const conflict = { kind: "refused", code: "log_conflict", expected: 0, detail: "" } as const;
  const answers = [null, null, null, conflict, null, null];
  const delaysMs: number[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  const throttle = new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS);
  const releaseSlot = throttle.begin()!;
  new LogShipper({
    ...PLAIN,
    copy: new ReplicaLog(log),
    followers: [{ node: "a", isVoter: true }],
    ask: () => Promise.resolve(answers.shift() ?? null),
    later: (delayMs, run) => {
      if (delaysMs.push(delayMs) === 5) releaseSlot();
      queueMicrotask(answers.length > 0 ? run : resolve);
      return () => {};
    },
    pace: throttle,
  }).wake();
  await promise;
  // Three failed sends, two waits for the slot, two failed rebuilds.
  assertEquals(delaysMs, [50, 100, 200, 50, 100, 5000, 10_000]);
});

Deno.test("compaction waits a limited time for a slow follower, not for a failed one", async () => {
  const store = await simulatedStore();
  const log = await store.openLog("caches", KEY);
  await log.append([{ payload: new Uint8Array(10) }]);
  const answers = new Map<string, (isStored: boolean) => void>();
  const timers = new Map<number, () => void>();
  const lead = new LogShipper({
    ...PLAIN,
    copy: new ReplicaLog(log),
    followers: ["slow", "down"].map((node) => ({ node, isVoter: true })),
    ask: (node) =>
      new Promise((resolve) => {
        answers.set(node, (isStored) => resolve(isStored ? { kind: "stored", durable: 1 } : null));
      }),
    later: (delayMs, run) => (timers.set(delayMs, run), () => {}),
    pace: new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS),
  });
  const ended: number[] = [];
  const after = async (event: () => void): Promise<number[]> => {
    event();
    for (let turn = 0; turn < 500; turn++) await null;
    return ended;
  };
  for (const offset of [1, 2]) void lead.whenShipped(offset).then(() => ended.push(offset));
  assertEquals(await after(() => lead.wake()), []);
  assertEquals(await after(() => answers.get("down")!(false)), []);
  assertEquals(await after(() => answers.get("slow")!(true)), [1]);
  assertEquals(await after(timers.get(5000)!), [1, 2]);
  lead.end();
});

Deno.test("a follower that stays one compaction behind still frees the earlier ones", async () => {
  const store = await simulatedStore();
  const log = await store.openLog("caches", KEY);
  const bases: number[] = [];
  let answer = () => {};
  const lead = new LogShipper({
    ...PLAIN,
    isCompacted: true,
    copy: new ReplicaLog(log),
    followers: [{ node: "slow", isVoter: true }],
    ask: (_node, request) =>
      new Promise((resolve) => {
        const durable = log.tail;
        answer = () => resolve({ kind: "stored", durable });
        if (request.kind !== "bootstrap") return;
        bases.push(request.base);
        answer();
      }),
    later: () => () => {},
    pace: new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS),
  });
  for (let offset = 0; offset < 6; offset++) {
    await log.append([{ payload: new Uint8Array(10) }]);
    await log.roll();
    await log.trimBefore(Math.max(0, offset - 1));
    answer();
    lead.wake();
    for (let turn = 0; turn < 500; turn++) await null;
  }
  assertEquals([log.base, bases], [4, [1, 2, 3]]);
  lead.end();
});
