// Simulates a power loss at every journal operation, in every crash shape (spec/storage.md §22.8).
// Recovery must find the acknowledged records, plus at most a prefix of the interrupted write: no
// term or vote regresses, no entry is lost, no truncated entry reappears, and there is no gap. A
// second recovery finds the same state.

import { assert, assertEquals } from "@std/assert";
import { Journal } from "@felix/raft";
import type { JournalRecord } from "@felix/raft";
import { CRASH_SHAPES, SimulatedDisk } from "@felix/storage";
import { everyCrash, everyWay } from "../crash_points.ts";
import { after, chanceOf, EMPTY, Member, type Model, modelOf } from "./journal_model.ts";

function openJournal(disk: SimulatedDisk, segmentBytes: number): Promise<Journal> {
  let now = 1;
  return Journal.open({
    disk,
    directory: "/data",
    clusterId: "simulated",
    memberId: 1,
    nowMicros: () => now++,
    newJournalId: () => "journal",
    segmentBytes,
  });
}

const SEGMENT_BYTES = 700;

/** The states allowed after a crash during the write of `records`, as JSON. */
function possible(acknowledged: Model, records: readonly JournalRecord[]): string[] {
  const models = [acknowledged];
  for (const record of records) models.push(after(models.at(-1)!, record));
  return models.map((model) => JSON.stringify(model));
}

/** Recovers the journal twice, and returns its contents. */
async function recover(disk: SimulatedDisk): Promise<Model> {
  const found = modelOf((await openJournal(disk, SEGMENT_BYTES)).restored);
  const again = await openJournal(disk.afterCrash({ names: "lost", data: "lost" }), SEGMENT_BYTES);
  assertEquals(JSON.stringify(modelOf(again.restored)), JSON.stringify(found), "start twice");
  return found;
}

/** Writes journal records until done or the power fails; returns the states it may recover to. */
async function live(disk: SimulatedDisk, writes: readonly JournalRecord[][]): Promise<string[]> {
  let model = EMPTY;
  let writing: readonly JournalRecord[] = [];
  try {
    const journal = await openJournal(disk, SEGMENT_BYTES);
    for (const records of writes) {
      writing = records;
      await journal.write(records);
      for (const record of records) model = after(model, record);
      writing = [];
    }
    await journal.close();
  } catch (error) {
    if (!disk.crashed) throw error;
  }
  return possible(model, writing);
}

Deno.test("journal: recovers from a power loss after every operation", async () => {
  for (let seed = 1; seed <= (everyWay ? 6 : 2); seed++) {
    const member = new Member(chanceOf(seed), EMPTY);
    const writes = Array.from({ length: 25 }, () => member.next());
    await everyCrash({
      live: (disk) => live(disk, writes),
      recover,
      async check(disk, allowed) {
        const found = JSON.stringify(await recover(disk));
        assert(allowed.includes(found), `seed ${seed}: ${found}, allowed ${allowed.join("\n")}`);
      },
    });
  }
});

Deno.test("journal: recovers from repeated crashes in a long history", async () => {
  for (let seed = 1; seed <= (everyWay ? 300 : 40); seed++) {
    const chance = chanceOf(seed);
    let disk = new SimulatedDisk();
    let model = EMPTY;
    for (let restart = 0; restart < 12; restart++) {
      const place = `seed ${seed}, restart ${restart}`;
      const journal = await openJournal(disk, SEGMENT_BYTES).catch((error) => {
        throw new Error(place, { cause: error });
      });
      const member = new Member(chance, model);
      let records: readonly JournalRecord[] = [];
      disk.crashAfter(chance(150));
      while (!disk.crashed) {
        model = member.model;
        records = member.next();
        await journal.write(records).catch((error) => {
          if (!disk.crashed) throw new Error(place, { cause: error });
        });
      }
      disk = disk.afterCrash(CRASH_SHAPES[chance(CRASH_SHAPES.length)]!);
      const allowed = possible(model, records);
      model = await recover(disk).catch((error) => {
        throw new Error(place, { cause: error });
      });
      assert(
        allowed.includes(JSON.stringify(model)),
        `${place}: found ${JSON.stringify(model)}, allowed ${allowed.join("\n")}`,
      );
      disk = disk.afterCrash({ names: "kept", data: "kept" });
    }
  }
});

Deno.test("raft bug 08: a journal write cut off at any byte recovers a valid state", async () => {
  for (let seed = 1; seed <= (everyWay ? 40 : 10); seed++) {
    const disk = new SimulatedDisk();
    const journal = await openJournal(disk, 1_000_000);
    const member = new Member(chanceOf(seed), EMPTY);
    for (let write = 0; write < 8; write++) await journal.write(member.next());
    const acknowledged = member.model;
    const before = disk.afterCrash({ names: "lost", data: "lost" });
    const records = member.next();
    const allowed = possible(acknowledged, records);
    await journal.write(records);
    const segment = disk.paths().find((path) => path.endsWith(".log"))!;
    const written = disk.bytes(segment);
    for (let end = before.bytes(segment).length; end <= written.length; end++) {
      const torn = before.afterCrash({ names: "kept", data: "kept" });
      // Snapshot files are written before their records; older ones are deleted afterwards.
      for (const record of records) {
        if (record.kind !== "snapshot") continue;
        const { index, term, bytes } = record.snapshot;
        const name = [index, term].map((number) => `${number}`.padStart(20, "0")).join("-");
        torn.setBytes(`/data/snapshots/${name}.snap`, bytes);
      }
      torn.setBytes(segment, written.slice(0, end));
      const found = JSON.stringify(await recover(torn));
      assert(allowed.includes(found), `seed ${seed}, byte ${end}: ${found}`);
    }
  }
});
