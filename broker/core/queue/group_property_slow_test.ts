// Runs long random histories, with restarts and power losses, on a consumer group and on a naive
// model, and compares them (spec/semantics.md §12 QU69). Also checks that a record has one holder
// at a time, that no record is lost, and that none stays in flight.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { GroupWorld, resultOf, settled } from "./testing/group_fixture.ts";
import { GroupModel } from "./testing/group_model.ts";

type Step =
  | { readonly kind: "append"; readonly count: number }
  | { readonly kind: "poll"; readonly max: number }
  | { readonly kind: "ack" | "deadLetter" | "redrive"; readonly offset: number }
  | {
    readonly kind: "nack" | "extend";
    readonly offset: number;
    readonly attempts: number;
    readonly ms: number;
  }
  | { readonly kind: "pass"; readonly ms: number }
  | { readonly kind: "restart" | "crash" };

const SETTINGS = { visibilityMs: 1000, maxAttempts: 3, maxInFlight: 12 };

const offset = fc.nat(30);
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 2, arbitrary: fc.record({ kind: fc.constant("append"), count: fc.nat(5) }) },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant("poll"), max: fc.integer({ min: 1, max: 9 }) }),
  },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant("ack"), offset }) },
  { weight: 2, arbitrary: fc.record({ kind: fc.constantFrom("deadLetter", "redrive"), offset }) },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constantFrom("nack", "extend"),
      offset,
      attempts: fc.integer({ min: 0, max: 3 }),
      ms: fc.constantFrom(0, 400, 1500),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({ kind: fc.constant("pass"), ms: fc.constantFrom(300, 1000) }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom("restart", "crash") }) },
) as fc.Arbitrary<Step>;

/** A group and its model, which get the same requests. */
class Pair {
  readonly #model = new GroupModel(SETTINGS);
  /** When the latest claim on each record lapses. */
  readonly #heldUntil = new Map<number, number>();

  constructor(readonly world: GroupWorld) {}

  async run(step: Step): Promise<void> {
    const { world } = this;
    const { time } = world;
    const model = this.#model;
    const group = world.group();
    switch (step.kind) {
      case "append":
        model.append(step.count);
        return step.count === 0 ? undefined : await world.append(step.count);
      case "poll":
        return await this.#poll(step.max);
      case "pass":
        await time.pass(step.ms);
        return model.lapse(time.nowMs);
      case "restart":
      case "crash":
        if (world.mayConvert) model.restart();
        else model.restartLegacy();
        // An expired claim is journaled in the background, so wait for that write.
        await settled();
        this.#heldUntil.clear();
        return await world[step.kind]();
      case "nack": {
        const { offset, attempts, ms } = step;
        const expected = model.nack(offset, attempts, ms, time.nowMs);
        this.#same(expected, await resultOf(() => group.nack(offset, attempts, ms)), step);
        if (expected === "ok") this.#heldUntil.delete(offset);
        return;
      }
      case "extend": {
        const { offset, attempts } = step;
        const ms = step.ms + 1;
        const expected = model.extend(offset, attempts, ms, time.nowMs);
        this.#same(expected, await resultOf(() => group.extend(offset, attempts, ms)), step);
        if (expected === "ok") this.#heldUntil.set(offset, time.nowMs + ms);
        return;
      }
      default: {
        const expected = model[step.kind](step.offset);
        this.#same(expected, await resultOf(() => group[step.kind](step.offset)), step);
        if (expected === "ok") this.#heldUntil.delete(step.offset);
      }
    }
  }

  /** Consumes every remaining record and checks that nothing stays in flight. */
  async drain(): Promise<void> {
    const { world } = this;
    for (let round = 0; round < 200; round++) {
      const records = await world.poll(100);
      for (const record of records.split(" ").filter(Boolean)) {
        await world.group().ack(parseInt(record));
      }
      if (records === "" && world.groups.inFlight === 0) break;
      await world.time.pass(1600);
    }
    const { committed, tail, inFlight, owed } = world.group().describe();
    assertEquals([committed ?? 0, inFlight, owed], [tail, 0, 0]);
  }

  /** Compares the model with the group. */
  check(): void {
    const group = this.world.group();
    assertEquals(group.deadLetters(), this.#model.deadLetters());
    assertEquals(group.describe().committed ?? 0, this.#model.committed);
    group.verify();
  }

  async #poll(max: number): Promise<void> {
    const { nowMs } = this.world.time;
    const records = await this.world.poll(max);
    this.#same(this.#model.poll(max, nowMs), records, { kind: "poll", max });
    for (const record of records.split(" ").filter(Boolean)) {
      const offset = parseInt(record);
      assert((this.#heldUntil.get(offset) ?? 0) <= nowMs, `${offset} has a holder`);
      this.#heldUntil.set(offset, nowMs + SETTINGS.visibilityMs);
    }
  }

  #same(expected: string, actual: string, step: Step): void {
    assertEquals(actual, expected, JSON.stringify(step));
  }
}

for (const format of ["unified", "legacy"]) {
  Deno.test("QU69 a group matches its model and drains, format " + format, async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(step, { maxLength: 200, size: "max" }), async (steps) => {
        const world = await GroupWorld.open(0, { ...SETTINGS, mayConvert: format === "unified" });
        const pair = new Pair(world);
        for (const each of steps) {
          await pair.run(each);
          pair.check();
        }
        await pair.drain();
        await world.close();
      }),
      { numRuns: 300 },
    );
  });
}
