// Every disk call fails in turn, in every way, under each kind of log (storage/README.md S20).

import { assert, assertEquals } from "@std/assert";
import { Journal } from "@felix/raft";
import type { SimulatedDisk } from "@felix/storage";
import { GroupWorld } from "../../../broker/core/queue/testing/group_fixture.ts";
import { all, everyFault, type Step, type Workload } from "../disk_faults.ts";
import { after, chanceOf, EMPTY, Member, type Model, modelOf } from "../raft/journal_model.ts";
import { World } from "./cache_world.ts";
import { StreamWorkload } from "./stream_workload.ts";

/** A script of `rounds` writes between each two starts. */
function scriptOf(rounds: number, write: () => Promise<unknown>): Step[] {
  const writes = Array.from({ length: rounds }, () => write);
  return [...writes, "power loss", ...writes, "kill", write, "reopen", write];
}

/** A cache and its counters, which are compacted every few writes. */
function cacheWorkload(sharesFsync: boolean): Workload {
  const world = new World();
  let round = 0;
  const write = async () => {
    const value = `${round++}`.repeat(30);
    const key = round % 4 === 1 ? "rare" : "hot";
    await all([round % 7 === 0 ? world.delete("rare") : world.put(key, value), world.add("n", 1n)]);
    await world.quiet();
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

/** A queue: each job is added, and every second one is acknowledged. */
function queueWorkload(): Workload {
  const openOn = (disk: SimulatedDisk) =>
    GroupWorld.openOn(disk, 0, { log: { segmentBytes: 300 }, maxAttempts: 100 });
  const pollAll = async (on: GroupWorld) => (await on.poll(100)).match(/\d+(?=#)/g)?.map(Number);
  const [waiting, done] = [new Set<number>(), new Set<number>()];
  let world: GroupWorld;
  const write = async () => {
    const first = world.log.tail;
    await world.append(2);
    waiting.add(first);
    await pollAll(world);
    await world.group().ack({ offset: first + 1 });
    done.add(first + 1);
  };
  return {
    script: scriptOf(3, write),
    write,
    open: async (disk) => void (world = await openOn(disk)),
    close: () => world.close(),
    async check(disk) {
      const recovered = await openOn(disk);
      await recovered.time.pass(60_000);
      const delivered = new Set(await pollAll(recovered));
      assertEquals([...waiting.difference(delivered)], [], "lost jobs");
      assertEquals([...done.intersection(delivered)], [], "lost acks");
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
  "a queue's journal": queueWorkload,
  "a Raft journal": raftWorkload,
};

for (const [name, create] of Object.entries(WORKLOADS)) {
  Deno.test(`a failing disk loses nothing: ${name}`, async () => {
    const { calls, runs } = await everyFault(create);
    Deno.stdout.writeSync(new TextEncoder().encode(`  ${runs} faults in ${calls} calls\n`));
  });
}
