// A follower's responses (spec/cluster-tests.md §1.1, I11). More cases are in `testdata/`.

import { assertEquals, assertThrows } from "@std/assert";
import { RecordRun, StorageError } from "@felix/storage";
import { simulatedStore } from "../../tests/support/simulated_store.ts";
import { ReplicaLog } from "./replica_log.ts";

Deno.test("a follower acks a resent batch only to its end, even if its log is longer", async () => {
  const store = await simulatedStore();
  const key = { tenant: "t", namespace: "n", name: "s", shard: 0 };
  const replica = new ReplicaLog(await store.openLog("streams", key));
  const leader = { node: "a", generation: 1 };
  const epochs = [{ generation: 1, start: 0 }];
  const payloads = Array.from({ length: 5 }, (_, at) => ({ payload: new Uint8Array([at]) }));
  const records = RecordRun.of(payloads);
  const batch = { first: 0, records, commit: 0, epochs };
  assertEquals(await replica.answer(leader, { kind: "records", batch }), {
    kind: "stored",
    durable: 5,
  });
  const again = { first: 1, records: RecordRun.of(payloads.slice(1, 3)), commit: 0, epochs };
  assertEquals(await replica.answer(leader, { kind: "records", batch: again }), {
    kind: "stored",
    durable: 3,
  });
});

Deno.test("a deposed leader's pending writes never land in the next generation", async () => {
  // Vary how many of the old leader's writes are waiting for a segment roll when the new leader's
  // batch arrives.
  for (let waiting = 0; waiting < 12; waiting++) {
    const store = await simulatedStore();
    const key = { tenant: "t", namespace: "n", name: "s", shard: 0 };
    const log = await store.openLog("streams", key);
    const [own, theirs] = [1, 2].map((byte) => [{ payload: new Uint8Array([byte]) }]);
    const epochs = [{ generation: 1, start: 0 }, { generation: 2, start: 1 }];
    await log.generations.label(0, epochs.slice(0, 1));
    await log.append(own!);
    await log.generations.accept(2, "b");
    log.segmentBytes = 1;
    const late = Array.from({ length: waiting }, () => log.stage(own!));
    const batch = { first: 1, records: RecordRun.of(theirs!), commit: 1, epochs };
    await new ReplicaLog(log).answer({ node: "b", generation: 2 }, { kind: "records", batch });
    await Promise.all(late);
    const { records } = await log.read(1);
    assertEquals(records.map(({ payload }) => payload[0]), [2], `${waiting} waited`);
    assertThrows(() => log.stage(own!), StorageError, "is a follower");
    assertThrows(() => log.stageBody(new Uint8Array(4), 1), StorageError, "is a follower");
  }
});
