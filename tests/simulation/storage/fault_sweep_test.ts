// Every disk call fails in turn, in every way, under each kind of log (storage/README.md S20).

import { assert } from "@std/assert";
import { Journal } from "@felix/raft";
import type { SimulatedDisk } from "@felix/storage";
import { all, everyFault, scriptOf, type Workload } from "../disk_faults.ts";
import { after, chanceOf, EMPTY, Member, type Model, modelOf } from "../raft/journal_model.ts";
import { World } from "./cache_world.ts";
import { StreamWorkload } from "./stream_workload.ts";

/** A cache and its counters, which are compacted every few writes. */
function cacheWorkload(sharesFsync: boolean, erases = false): Workload {
  const world = new World(erases);
  let round = 0;
  const write = async () => {
    const value = `${round++}`.repeat(30);
    const key = round % 4 === 1 ? "rare" : "hot";
    await all([round % 7 === 0 ? world.delete("rare") : world.put(key, value), world.add("n", 1n)]);
    await (erases && round % 3 === 0 ? world.erase() : world.quiet());
  };
  return {
    script: scriptOf(6, write),
    write,
    async open(disk) {
      await world.open(disk, sharesFsync);
      await world.check(world);
      await world.quiet();
    },
    close: () => world.close(),
    async check(disk) {
      const recovered = new World();
      await recovered.open(disk);
      await recovered.check(world);
      await recovered.close();
    },
  };
}

/** A Raft member's entries, votes, snapshots and purges. */
function raftWorkload(): Workload {
  const openOn = (disk: SimulatedDisk) =>
    Journal.open({
      disk,
      directory: "/data",
      clusterId: "simulated",
      memberId: 1,
      nowMicros: () => 1,
      newJournalId: () => "journal",
      segmentBytes: 700,
    });
  const chance = chanceOf(1);
  /** What is acknowledged, and then each state that a part of a failed write would leave. */
  let allowed: Model[] = [EMPTY];
  let journal: Journal;
  const checked = ({ restored }: Journal): Model => {
    const found = JSON.stringify(modelOf(restored));
    assert(allowed.some((model) => JSON.stringify(model) === found), found);
    return modelOf(restored);
  };
  const write = async () => {
    const member = new Member(chance, allowed[0]!);
    const records = member.next();
    let model = allowed[0]!;
    for (const record of records) allowed.push(model = after(model, record));
    await journal.write(records);
    allowed = [member.model];
  };
  return {
    script: scriptOf(12, write),
    write,
    open: async (disk) => void (allowed = [checked(journal = await openOn(disk))]),
    close: () => journal.close(),
    check: async (disk) => void checked(await openOn(disk)),
  };
}

const WORKLOADS: Record<string, () => Workload> = {
  "streams": () => new StreamWorkload(false),
  "streams that share an fsync": () => new StreamWorkload(true),
  "a cache": () => cacheWorkload(false),
  "a cache that shares an fsync": () => cacheWorkload(true),
  "a cache with an erasure deadline": () => cacheWorkload(true, true),
  "a Raft journal": raftWorkload,
};

for (const [name, create] of Object.entries(WORKLOADS)) {
  Deno.test(`a failing disk loses nothing: ${name}`, async () => {
    const { calls, runs } = await everyFault(create);
    Deno.stdout.writeSync(new TextEncoder().encode(`  ${runs} faults in ${calls} calls\n`));
  });
}
