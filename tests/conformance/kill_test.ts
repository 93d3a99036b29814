// Repeatedly kills and restarts a broker under load. No acknowledged record is lost, and no offset
// is ever reused (storage/README.md S1, S3). FELIX_TEST_KILLS sets the number of kills;
// TEST_SEED repeats a run.

import { assert, assertEquals } from "@std/assert";
import type { FelixClient } from "@felix/client";
import { connectTo, readTexts } from "../support/dev_client.ts";
import { testVariable } from "../support/permissions.ts";
import { TEST_SEED } from "../support/seed.ts";
import { DevBroker } from "../support/servers.ts";

const KILLS = Number(testVariable("FELIX_TEST_KILLS") ?? 5);
const WRITERS = 16;
const SMALL = { FELIX_DURABLE_SEGMENT_BYTES: "65536" };

/** A seeded generator of numbers from 0 to 1. */
function chance(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}

/** Publishes until the broker dies, and records each acknowledged record by offset in `acked`. */
async function load(felix: FelixClient, round: number, acked: Map<number, string>): Promise<void> {
  const stream = felix.stream("events");
  const writer = async (id: number) => {
    for (let at = 0;; at++) {
      const text = `${round}/${id}/${at} ${"x".repeat((at * 37) % 300)}`;
      let offset: number;
      try {
        offset = Number((await stream.publish(text)).offset);
      } catch {
        return;
      }
      assertEquals(acked.has(offset), false, `offset ${offset} was acknowledged twice`);
      acked.set(offset, text);
    }
  };
  await Promise.all(Array.from({ length: WRITERS }, (_, id) => writer(id)));
}

/** Every record from offset `from` to `until`, by offset. */
async function readAll(felix: FelixClient, from: number, until: number): Promise<string[]> {
  if (from === until) return [];
  await using subscription = await felix.stream("events").subscribe({ start: BigInt(from) });
  return await readTexts(subscription, from, until - from);
}

Deno.test("a broker killed at random moments loses no acknowledged record", async () => {
  const random = chance(TEST_SEED);
  const known: string[] = [];
  let acknowledged = 0;
  await using broker = await DevBroker.start({ durable: true, env: SMALL });
  for (let round = 0; round < KILLS; round++) {
    const acked = new Map<number, string>();
    const felix = await connectTo(broker);
    const loading = load(felix, round, acked);
    await new Promise((resolve) => setTimeout(resolve, 20 + random() * 300));
    await broker.kill();
    await felix.close({ drainMs: 0 }).catch(() => {});
    await loading;
    await broker.restart();
    const again = await connectTo(broker);
    const tail = Number((await again.stream("events").publish("tail")).offset);
    // Verify all new records each round, and the whole log every tenth round.
    const from = round % 10 === 9 ? 0 : known.length;
    const records = await readAll(again, from, tail + 1);
    assertEquals(records.slice(0, known.length - from), known.slice(from));
    for (const [offset, text] of acked) {
      assert(offset >= known.length, `offset ${offset} named another record before`);
      assertEquals(
        records[offset - from],
        text,
        `seed ${TEST_SEED}, round ${round}, offset ${offset}`,
      );
    }
    known.push(...records.slice(known.length - from));
    acknowledged += acked.size;
    await again.close();
  }
  const line =
    `seed ${TEST_SEED}: ${KILLS} kills, ${acknowledged} acknowledged, ${known.length} kept\n`;
  Deno.stdout.writeSync(new TextEncoder().encode(line));
  assert(acknowledged > 0);
});
