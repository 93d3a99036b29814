// Cuts a worker's connection several hundred times at random points, and checks that every record
// is handled and that the worker never idles while there is a backlog. TEST_SEED repeats a
// run; each run's seed is in the test name.

import { assertEquals } from "@std/assert";
import type { Message } from "@felix/wire";
import type { BrokerStream } from "../../../tests/scripted/broker_stream.ts";
import { TEST_SEED } from "../../../tests/support/seed.ts";
import { connectTo, until } from "../../testing/fixture.ts";
import { MemoryBroker } from "../../../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { networkTimeout, test } from "../../../tests/scripted/virtual_time.ts";

const CUTS = 500;
const SHARDS = 2;

/** Seeded random numbers in `[0, 1)` (Numerical Recipes' generator). */
function randomFrom(state: number): () => number {
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Cuts the connection before or after a message takes effect, or a little later. */
function cutter(broker: () => ScriptedBroker): { cuts: number; message: typeof message } {
  const random = randomFrom(TEST_SEED);
  async function message(stream: BrokerStream, message: Message): Promise<boolean> {
    if (script.cuts >= CUTS || !message.type.startsWith("group_") || random() > 0.3) return false;
    script.cuts++;
    const point = random();
    if (point < 0.3) {
      stream.connection.close();
      return true;
    }
    if (point < 0.6) {
      // Apply the request but lose its response. A long poll is cut off while it waits.
      const served = broker().memory.message(stream, message);
      stream.connection.close();
      await served;
      return true;
    }
    networkTimeout(random() * 10, () => stream.connection.close());
    return false;
  }
  const script = { cuts: 0, message };
  return script;
}

test(`${CUTS} random disconnects leave no record unhandled (seed ${TEST_SEED})`, async () => {
  const memory = new MemoryBroker({ orders: SHARDS });
  memory.groups.visibilityMs = 150;
  memory.groups.maxAttempts = Infinity;
  const script = cutter(() => broker);
  await using broker = await ScriptedBroker.start(script, { memory });
  await using client = await connectTo(broker);
  const seen = new Set<string>();
  await using worker = client.group("orders", "g").consume(
    async (claim) => {
      await Promise.resolve();
      seen.add(`${claim.shard}/${claim.offset}`);
    },
    { concurrency: 4 },
  );
  let filled = 0;
  while (script.cuts < CUTS) {
    filled += 10;
    for (let shard = 0; shard < SHARDS; shard++) {
      memory.fill("orders", Array.from({ length: 10 }, (_, n) => `${filled + n}`), shard);
    }
    const done = (): boolean =>
      Array.from({ length: SHARDS }, (_, shard) => memory.groups.group("orders", "g", shard))
        .every(({ committed }) => committed === filled);
    await until(done, `seed ${TEST_SEED}, cut ${script.cuts}: the end of the backlog`);
  }
  assertEquals(seen.size, filled * SHARDS);
  assertEquals(worker.stats().failed, 0n);
});
