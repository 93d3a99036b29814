// Every disk call under a queue and its journal fails in turn (storage/README.md S20).

import { assertEquals } from "@std/assert";
import type { SimulatedDisk } from "@felix/storage";
import { everyFault, scriptOf, type Workload } from "../../../tests/simulation/disk_faults.ts";
import { GroupWorld } from "./testing/group_fixture.ts";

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

Deno.test("a failing disk loses no job and no ack", async () => {
  await everyFault(queueWorkload);
});
