// Runs long random histories, with restarts and power losses, on a consumer group and on a naive
// model, and compares them (spec/semantics.md §12 QU69). Also checks that a record has one holder
// at a time, that no record is lost, and that none stays in flight. The requests are those of plain
// consumers, or those of job workers (spec/jobs.md §1).

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { CAUSES, endAsCancelled } from "./actions/job_writes.ts";
import { GroupWorld, PLAIN_POLL, resultOf, settled, textOf } from "./testing/group_fixture.ts";
import { GroupModel, type ModelClaim } from "./testing/group_model.ts";

type Step =
  | { readonly kind: "append"; readonly count: number }
  | { readonly kind: "poll"; readonly max: number }
  | { readonly kind: "ack" | "deadLetter" | "redrive" | "drain"; readonly offset: number }
  | {
    readonly kind: "nack" | "extend";
    readonly offset: number;
    readonly attempts: number;
    readonly ms: number;
  }
  | { readonly kind: "pass"; readonly ms: number }
  | { readonly kind: "restart" | "crash" }
  | { readonly kind: "work"; readonly max: number; readonly free: number }
  | { readonly kind: "wake"; readonly offset: number; readonly count: number }
  | { readonly kind: "cancel"; readonly offset: number; readonly force: boolean }
  | ClaimStep;

/** A worker's request about the delivery that was `age` deliveries before the latest. */
interface ClaimStep {
  readonly kind: "complete" | "fail" | "start" | "refund" | "park";
  readonly age: number;
  readonly ms: number;
  readonly wakes: number | undefined;
}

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

/** Few jobs, so that each goes through many transitions. */
const job = fc.nat(7);
const workerStep = fc.oneof(
  { weight: 1, arbitrary: fc.record({ kind: fc.constant("append"), count: fc.nat(2) }) },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constant("work"),
      max: fc.integer({ min: 1, max: 4 }),
      free: fc.nat(3),
    }),
  },
  {
    weight: 16,
    arbitrary: fc.record({
      kind: fc.constantFrom("start", "start", "park", "park", "fail", "refund", "complete"),
      age: fc.nat(4),
      ms: fc.constantFrom(0, 400, 5000),
      wakes: fc.constantFrom(undefined, 0, 1, 2),
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant("wake"), offset: job, count: fc.constantFrom(1, 2) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constantFrom("cancel", "redrive", "drain"),
      offset: job,
      force: fc.boolean(),
    }),
  },
  {
    weight: 4,
    arbitrary: fc.record({
      kind: fc.constant("pass"),
      ms: fc.constantFrom(300, 1000, 1000, 1000, 61_000),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom("restart", "crash") }) },
) as fc.Arbitrary<Step>;

/** A group and its model, which get the same requests. */
class Pair {
  readonly #model: GroupModel;
  /** When the latest claim on each record lapses. */
  readonly #heldUntil = new Map<number, number>();
  readonly #claims: ModelClaim[] = [];
  #lastToken = 0;

  constructor(readonly world: GroupWorld, settings = SETTINGS) {
    this.#model = new GroupModel(settings);
  }

  async #cancel(offset: number): Promise<void> {
    await endAsCancelled(this.world, this.world.group(), offset, CAUSES.cancel);
    await this.world.journal.fsynced();
  }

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
        model.restart(time.nowMs);
        // An expired claim is journaled in the background, so wait for that write.
        await settled();
        this.#heldUntil.clear();
        return await world[step.kind]();
      case "nack": {
        const { offset, attempts, ms } = step;
        const expected = model.nack(offset, attempts, ms, time.nowMs);
        this.#same(
          expected,
          await resultOf(() => group.nack({ offset, attempts: attempts || undefined }, ms)),
          step,
        );
        if (expected === "ok") this.#heldUntil.delete(offset);
        return;
      }
      case "extend": {
        const { offset, attempts } = step;
        const ms = step.ms + 1;
        const expected = model.extend(offset, attempts, ms, time.nowMs);
        this.#same(
          expected,
          await resultOf(() => group.extend({ offset, attempts: attempts || undefined }, ms)),
          step,
        );
        if (expected === "ok") this.#heldUntil.set(offset, time.nowMs + ms);
        return;
      }
      case "work":
        return await this.#work(step.max, step.free);
      case "wake": {
        const { offset, count } = step;
        return assertEquals(await group.wake(offset, count), model.wake(offset, count));
      }
      case "cancel": {
        const { offset, force } = step;
        if (offset >= model.tail) return;
        // `JobActions.cancel` would first wait for a worker, which the model does not describe.
        const isCancellable = group.refreshJobs().isCancellable(offset, force);
        if (isCancellable) await this.#cancel(offset);
        return assertEquals(isCancellable, model.cancel(offset, force));
      }
      case "drain": {
        const { offset } = step;
        if (offset >= model.tail) return;
        const isDrainable = group.refreshJobs().isDrainable(offset);
        if (isDrainable) await this.#cancel(offset);
        return assertEquals(isDrainable, model.drain(offset));
      }
      case "complete":
      case "fail":
      case "start":
      case "refund":
      case "park":
        return await this.#settle(step);
      default: {
        const { kind, offset } = step;
        const expected = model[kind](offset);
        this.#same(
          expected,
          await resultOf(() =>
            kind === "redrive"
              ? world.groups.actions.redrive(group, offset)
              : group[kind]({ offset })
          ),
          step,
        );
        if (expected === "ok") this.#heldUntil.delete(offset);
      }
    }
  }

  /** Consumes every remaining record and checks that nothing stays in flight. */
  async drain(): Promise<void> {
    const { world } = this;
    for (let round = 0; round < 200; round++) {
      const records = await world.poll(100);
      for (const record of records.split(" ").filter(Boolean)) {
        await world.group().ack({ offset: parseInt(record) });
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

  /** Compares the state of every job. */
  checkStates(): void {
    const jobs = this.world.group().refreshJobs();
    const expected = this.#model.states();
    assertEquals(expected.map((_, offset) => jobs.stateOf(offset)), expected);
    for (const state of ["waiting", "active"] as const) {
      const offsets = expected.flatMap((each, offset) => each === state ? [offset] : []);
      assertEquals(jobs.counts()[state], offsets.length);
      assertEquals([...jobs.candidates(state, Infinity, true)], offsets.toReversed());
      assertEquals([...jobs.candidates(state, 0)], offsets);
    }
  }

  async #work(maxRecords: number, free: number): Promise<void> {
    const token = ++this.#lastToken;
    const worker = { id: 1, token, free, isDurable: true };
    const records = await this.world.group().poll({ ...PLAIN_POLL, maxRecords, worker });
    const lost = records.find(({ wasLost }) => wasLost)?.offset;
    const expected = this.#model.poll(maxRecords, this.world.time.nowMs, { token, free, lost });
    assertEquals(textOf(records), expected);
    this.#claims.push(...records.map(({ offset, attempts }) => ({ offset, attempts, token })));
  }

  async #settle(step: ClaimStep): Promise<void> {
    const claim = this.#claims.at(-1 - step.age);
    if (claim === undefined) return;
    const { ms, wakes } = step;
    const { groups, time: { nowMs } } = this.world;
    const [model, group] = [this.#model, this.world.group()];
    const same = async (expected: string, request: () => unknown): Promise<void> =>
      this.#same(expected, await resultOf(request), step);
    switch (step.kind) {
      case "complete":
        return await same(
          model.complete(claim),
          () => group.ack(claim),
        );
      case "fail":
        return await same(
          model.fail(claim, ms, nowMs),
          () => group.nack(claim, ms),
        );
      case "refund":
        return await same(model.refund(claim), () => group.refund(claim));
      case "start":
        return await same(model.start(claim, nowMs), () => {
          group.extend(claim, SETTINGS.visibilityMs);
          return group.claimCommitted(claim.offset);
        });
      case "park":
        if (model.holds(claim)) {
          await groups.jobs.saveSteps(group, claim, { steps: [Uint8Array.of(1)] });
        }
        return await same(
          model.park(claim, ms, wakes, nowMs),
          () => group.park(claim, { delayMs: ms, wakes }),
        );
    }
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

Deno.test("QU69 a group matches its model and drains", async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: "max" }), async (steps) => {
      const world = await GroupWorld.open(0, SETTINGS);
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

Deno.test("a group of job workers matches its model and drains", async () => {
  await fc.assert(
    fc.property(fc.array(workerStep, { maxLength: 150, size: "max" }), async (steps) => {
      const settings = { ...SETTINGS, maxAttempts: 2, maxInFlight: 5 };
      const world = await GroupWorld.open(0, settings);
      await world.groups.jobs.enable();
      const pair = new Pair(world, settings);
      for (const each of [{ kind: "append", count: 3 } as const, ...steps]) {
        await pair.run(each);
        pair.check();
        pair.checkStates();
      }
      await pair.drain();
      await world.close();
    }),
    { numRuns: 300 },
  );
});
