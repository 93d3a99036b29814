// What a leader ships from memory equals what it would read from its log, within fixed bounds.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { LogStore, RecordKind, RecordRun, SimulatedDisk } from "@felix/storage";
import { ReplicaLog } from "../replica_log.ts";
import { DEFAULT_REPLICATION_LIMITS, ReplicationThrottle } from "../replication_throttle.ts";
import { LogShipper } from "./log_shipper.ts";
import { RecentRecords } from "./recent_records.ts";

const MIB = 1024 * 1024;

async function openLog() {
  let micros = 0;
  const options = { disk: new SimulatedDisk(), root: "/data", owner: null };
  const store = await LogStore.open({ ...options, nowMicros: () => ++micros });
  const log = await store.openLog("streams", { tenant: "t", namespace: "n", name: "s", shard: 0 });
  return { store, log };
}

const payload = fc.uint8Array({ maxLength: 20 });
const record = fc.record({
  payload,
  extension: fc.uint8Array({ minLength: 1, maxLength: 5 }),
  timestampMicros: fc.integer({ min: 1 }),
}, { requiredKeys: ["payload"], noNullPrototype: true });
const append = fc.oneof(
  fc.array(record, { minLength: 1, maxLength: 4 }),
  fc.array(payload, { minLength: 1, maxLength: 4 })
    .map((payloads) => RecordRun.of(payloads.map((payload) => ({ payload })))),
  fc.tuple(payload, payload).map(([one, other]) => [
    { payload: one, tag: { producerId: 1n, sequence: 0n, length: 2 } },
    { payload: other, kind: RecordKind.batchContinuation },
  ]),
);

Deno.test("records cached in memory for replication equal those in the log", async () => {
  await fc.assert(fc.property(fc.array(append, { maxLength: 6 }), async (appends) => {
    const { log } = await openLog();
    const recent = new RecentRecords({ bytes: 0 });
    log.onAppend = (first, records) => recent.add(first, records);
    const starts = [];
    for (const records of appends) starts.push((await log.append(records)).first);
    for (let from = 0; from < log.tail; from++) {
      const stored = starts.includes(from) ? [...(await log.readRun(from)).records] : null;
      const held = recent.read(from, MIB);
      assertEquals(held && [...held], stored);
    }
  }));
});

Deno.test("recent records are bounded for each log and for all logs together", () => {
  const total = { bytes: 0 };
  const large = RecordRun.of([{ payload: new Uint8Array(MIB) }]);
  const logs = Array.from({ length: 6 }, () => new RecentRecords(total));
  for (const recent of logs) {
    for (let offset = 0; offset < 40; offset++) recent.add(offset, large);
    assert(total.bytes <= 64 * MIB, `${total.bytes} bytes`);
  }
  assertEquals(logs.map(({ first }) => first), [25, 25, 25, 25, 37, Infinity]);
  assertEquals(logs[0]!.read(25, 2 * MIB)?.length, 2);
  for (const recent of logs) recent.dropBelow(Infinity);
  assertEquals(total.bytes, 0);
});

Deno.test("a leader reads its log only for a follower that has fallen behind", async () => {
  const { store, log } = await openLog();
  const throttle = new ReplicationThrottle(DEFAULT_REPLICATION_LIMITS);
  const retries: (() => void)[] = [];
  const down = new Set<string>();
  const shipper = new LogShipper({
    copy: new ReplicaLog(log),
    start: 0,
    followers: ["a", "b"].map((node) => ({ node, isVoter: true })),
    ask: (node) => Promise.resolve(down.has(node) ? null : { kind: "stored", durable: log.tail }),
    later: (_, run) => {
      retries.push(run);
      return () => {};
    },
    isCompacted: false,
    pace: throttle,
    onHighWatermark: () => {},
    onAnswer: () => {},
    onFenced: () => {},
  });
  async function write(count: number) {
    for (; count > 0; count--) await log.append([{ payload: new Uint8Array(10) }]);
    shipper.wake();
    for (let turn = 0; turn < 500; turn++) await null;
    return [shipper.highWatermark, store.counters.readRecords, throttle.recent.bytes];
  }

  assertEquals(await write(3), [3, 0, 0]);
  down.add("b");
  assertEquals(await write(2), [5, 0, 0]);
  down.clear();
  retries.pop()!();
  assertEquals(await write(0), [5, 2, 0]);
  assertEquals([await write(1), shipper.isInSync("b")], [[6, 2, 0], true]);
  await log.append([{ payload: new Uint8Array(10) }]);
  shipper.end();
  assertEquals([throttle.recent.bytes, log.onAppend], [0, null]);
});
