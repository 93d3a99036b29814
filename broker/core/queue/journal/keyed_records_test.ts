// Which jobs another shard count would hide.

import { assertEquals } from "@std/assert";
import type { NewJob } from "../jobs/add_jobs.ts";
import { GroupWorld } from "../testing/group_fixture.ts";
import { add, job, keyed } from "../testing/job_fixture.ts";
import { isKeyedRecord, isKeyedTimer } from "./keyed_records.ts";

Deno.test("a job is keyed by a key or its own id, also while it is delayed", async () => {
  const delayed = { id: "generated", dueMs: 1_700_000_005_000 };
  const jobs: [NewJob, boolean][] = [
    [job("plain"), false],
    [job("delayed", delayed), false],
    [keyed("key", "k"), true],
    [{ ...keyed("key", "k"), ...delayed }, true],
    [job("id", { id: "own", dedupeMs: 300_000 }), true],
    [job("id", { ...delayed, dedupeMs: 300_000 }), true],
  ];
  for (const [added, expected] of jobs) {
    const world = await GroupWorld.open();
    await add(world, added);
    const isKeyed = async () => {
      const timestampMicros = 1000 * (world.wallOffsetMs + world.time.nowMs);
      const [stream, journal] = [await world.log.read(0), await world.journalLog.read(0)];
      return stream.records.some((record) => isKeyedRecord({ ...record, timestampMicros })) ||
        journal.records.some(isKeyedTimer);
    };
    assertEquals(await isKeyed(), expected);
    await world.time.pass(5100);
    assertEquals([world.log.tail, await isKeyed()], [1, expected]);
  }
});
