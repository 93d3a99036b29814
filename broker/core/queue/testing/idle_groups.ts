// Measures the memory of unused groups and past consumers, in the broker's core alone.
// Run it with `deno task bench idle-groups`.

import { GroupWorld, PLAIN_POLL } from "./group_fixture.ts";
import { collectGarbage } from "../../../../tests/support/collect_garbage.ts";
import { temporaryFolder } from "../../../../tests/support/temporary_folder.ts";

const GROUPS = 100_000;
const CONSUMERS = 1_000_000;
const AT_ONCE = 1000;

function print(line: string): void {
  Deno.stdout.writeSync(new TextEncoder().encode(`${line}\n`));
}

/** Returns the heap bytes in use, after a garbage collection. */
function usedBytes(): number {
  collectGarbage();
  return Deno.memoryUsage().heapUsed;
}

/** Measures the mean microseconds that a group takes to poll and ack one record. */
async function pollTime(world: GroupWorld, group: string, records: number): Promise<number> {
  const began = performance.now();
  for (let done = 0; done < records; done++) {
    const [record] = await world.group(group).poll(PLAIN_POLL);
    await world.group(group).ack({ offset: record!.offset });
  }
  return (performance.now() - began) * 1000 / records;
}

if (import.meta.main) {
  const records = 2000;
  await using folder = await temporaryFolder("felix-bench-");
  const world = await GroupWorld.open(records, { directory: folder.path });
  await pollTime(world, "warm-up", records);
  const alone = await pollTime(world, "alone", records);
  const before = usedBytes();
  for (let first = 0; first < GROUPS; first += AT_ONCE) {
    await Promise.all(Array.from({ length: AT_ONCE }, async (_, at) => {
      const group = `group ${first + at}`;
      await world.group(group).poll(PLAIN_POLL);
      await world.group(group).ack({ offset: 0 });
    }));
  }
  const perGroup = (usedBytes() - before) / GROUPS;
  const beside = await pollTime(world, "beside", records);
  print(`${GROUPS} idle groups: ${perGroup.toFixed(0)} bytes each`);
  print(`poll and ack: ${alone.toFixed(0)} us alone, ${beside.toFixed(0)} us beside them`);

  const empty = usedBytes();
  for (let first = 0; first < CONSUMERS; first += AT_ONCE) {
    await Promise.all(Array.from({ length: AT_ONCE }, (_, at) => {
      const connection = first + at;
      const holder = { connection, member: `consumer ${connection}` };
      return world.group("busy").poll({ ...PLAIN_POLL, holder, reclaim: true });
    }));
    if (first % 100_000 === 0) await world.time.pass(30_001);
  }
  print(`${CONSUMERS} consumers that left: ${usedBytes() - empty} bytes in all`);
  await world.close();
}
