// Tests that priorities and key order hold when the backlog does not fit in the in-memory queues.

import { assert, assertEquals } from "@std/assert";
import fc from "fast-check";
import { FieldWriter } from "../journal/fields.ts";
import { writeStamped } from "../journal/job_stamp.ts";
import { NO_BLOCK } from "../../stream/record_batch.ts";
import { GroupWorld, PLAIN_POLL } from "../testing/group_fixture.ts";
import type { GroupTracker } from "./group_tracker.ts";
import type { GroupShard } from "../shared/group_types.ts";
import { type SubqueueLimits, Subqueues } from "./subqueues.ts";
import { scanSubqueues } from "./scan_subqueues.ts";

interface ModelJob {
  readonly offset: number;
  readonly key: number | null;
  readonly priority: number;
  state: "ready" | "claimed" | "finished";
}

function blockOf(key: number | null): Uint8Array {
  return key === null ? NO_BLOCK : new FieldWriter(13).uint(1, 1).uint(4, 4).uint(4, key).uint(4, 0)
    .written;
}

/** Builds job queues over an in-memory log, with at most one running job per key. */
function model(limits: SubqueueLimits) {
  const subqueues = new Subqueues(1, limits);
  const jobs: ModelJob[] = [];
  const at = (first: number) => {
    const { key, priority } = jobs[first]!;
    const out = new FieldWriter(128);
    const stamp = { kind: 0, name: "p", priority, attempts: 0, request: 0, timeMs: 0, link: 0 };
    writeStamped(out, blockOf(key), stamp);
    return { first, payloads: [NO_BLOCK], blocks: [out.written.subarray(4)] };
  };
  const shard = { base: 0, tail: 0, active: true };
  const on = { shard, pages: { at }, journal: { jobs: { hasPriorities: true } } };
  const stateOf = (offset: number) => jobs[offset]!.state;
  const unfinishedFrom = (from: number): number =>
    jobs[from]?.state === "finished" ? unfinishedFrom(from + 1) : from;
  const tracker = { subqueues, stateOf, unfinishedFrom } as unknown as GroupTracker;
  return {
    jobs,
    subqueues,
    add(key: number | null, priority: number): void {
      shard.tail = jobs.push({ offset: jobs.length, key, priority, state: "ready" });
    },
    async take(waitsForCheck = true): Promise<ModelJob | undefined> {
      do {
        do await scanSubqueues(
          on as unknown as GroupShard,
          tracker,
          subqueues,
          jobs.length,
        ); while (
          waitsForCheck && subqueues.needsScan(jobs.length)
        );
        const job = jobs[subqueues.take((offset) => stateOf(offset) === "ready") ?? -1];
        if (job !== undefined) return Object.assign(job, { state: "claimed" });
      } while (subqueues.needsScan(jobs.length));
    },
    settle(job: ModelJob, state: "ready" | "finished"): void {
      job.state = state;
      subqueues[state === "ready" ? "owed" : "finished"](job.offset);
    },
    /** The jobs that may start now, because no earlier job with the same key is unfinished. */
    heads: (): ModelJob[] =>
      jobs.filter(({ offset, key, state }) =>
        state === "ready" &&
        (key === null || jobs.find((job) => job.key === key && job.state !== "finished") ===
            jobs[offset])
      ),
  };
}

const JOB: fc.Arbitrary<[key: number | null, priority: number]> = fc.oneof(
  { weight: 9, arbitrary: fc.tuple(fc.option<number>(fc.nat(9)), fc.constantFrom(0, 0, 3, 7)) },
  {
    weight: 1,
    arbitrary: fc.tuple(fc.constant(null), fc.constantFrom(-101, -100, -1, 8)),
  },
);

Deno.test("a backlog never hides the highest-priority job that key order lets run", async () => {
  const steps = fc.array(fc.option(JOB, { freq: 3 }), { size: "large" });
  await fc.assert(fc.property(steps, fc.boolean(), async (steps, isBoundBySubqueues) => {
    const [waiting, subqueues] = isBoundBySubqueues ? [1000, 2] : [2, 1000];
    const { add, take, settle, heads } = model({ waiting, subqueues, ahead: 1000 });
    for (const step of [...steps, ...steps.map(() => null)]) {
      if (step !== null) {
        add(...step);
        continue;
      }
      const allowed = heads();
      const job = await take();
      assert(job === undefined ? allowed.length === 0 : allowed.includes(job));
      if (job === undefined) continue;
      assertEquals(job.priority, Math.max(...allowed.map(({ priority }) => priority)));
      settle(job, "finished");
    }
  }));
});

Deno.test("key order holds and no job is lost when the subqueues are tiny", async () => {
  const action = fc.constantFrom("add", "add", "add", "take", "take", "finish", "retry", "cancel");
  const steps = fc.array(fc.tuple(action, JOB, fc.nat(99)), { size: "large" });
  await fc.assert(fc.property(steps, async (steps) => {
    const { jobs, add, take, settle, heads } = model({ waiting: 3, subqueues: 2, ahead: 2 });
    const having = (state: string) => jobs.filter((job) => job.state === state);
    const takeInOrder = async () => {
      const [allowed, job] = [heads(), await take(false)];
      assert(job === undefined || allowed.includes(job));
      return job;
    };
    for (const [action, job, dice] of steps) {
      const among = having(action === "cancel" ? "ready" : "claimed");
      const chosen = among[dice % among.length];
      if (action === "add") add(...job);
      else if (action === "take") await takeInOrder();
      else if (chosen) settle(chosen, action === "retry" ? "ready" : "finished");
    }
    for (const job of having("claimed")) settle(job, "finished");
    for (let job; (job = await takeInOrder());) settle(job, "finished");
    assertEquals(having("ready"), []);
  }));
});

Deno.test("a backlog of one priority does not delay jobs of a higher priority", async () => {
  const { add, take, settle } = model({ waiting: 4, subqueues: 4, ahead: 4 });
  for (const priority of [-9000, -10, -2, -1, 0, 3, 7, 100]) {
    for (let n = 0; n < 20; n++) add(null, priority);
  }
  const order: number[] = [];
  for (let job; (job = await take()); settle(job, "finished")) order.push(job.priority);
  assertEquals(order, [100, 7, 3, 0, -1, -2, -10, -9000].flatMap((each) => Array(20).fill(each)));
});

Deno.test("any number of priorities takes bounded memory, also while jobs are held", async () => {
  const { jobs, subqueues, add, take, settle } = model({
    waiting: 10_000,
    subqueues: 10,
    ahead: 20,
  });
  for (let priority = -1000; priority < 1000; priority++) add(null, priority);
  const held: ModelJob[] = [];
  while (held.length < 20) held.push((await take())!);
  for (let job; (job = await take()); settle(job, "finished")) {
    assert(subqueues.bytes > 10_000 && subqueues.bytes < 80_000, `${subqueues.bytes} bytes`);
  }
  for (const job of held) settle(job, "finished");
  assertEquals([jobs.filter(({ state }) => state !== "finished"), subqueues.bytes], [[], 0]);
});

Deno.test("an urgent job overtakes 110,000 jobs, but not one that has the same key", async () => {
  const world = await GroupWorld.open();
  let sequence = 0;
  const add = async (keys: number[], priority: number): Promise<number> => {
    const fields = { publisher: null, attempts: 0, id: null, dedupeMs: 0, dueMs: null };
    const jobs = keys.map((key) => (
      { ...fields, payload: Uint8Array.of(1), block: blockOf(key), priority, replace: false }
    ));
    const added = await world.groups.jobs.add({
      producer: "p",
      sequence: ++sequence,
      jobs,
      source: world.source,
    }, null);
    return added[0]!.offset!;
  };
  const next = async () => (await world.group().poll(PLAIN_POLL))[0]!.offset;
  await world.groups.configure("workers", { key_concurrency: 1 });
  for (let from = 0; from < 110_000; from += 1000) {
    await add(Array.from({ length: 1000 }, (_, n) => from + n), 0);
  }
  assertEquals(await next(), 0);
  await add([109_999], 7);
  const urgent = await add([200_000], 7);
  assertEquals([await next(), await next()], [urgent, 1]);
  const another = await add([200_001], 5);
  await world.restart();
  assertEquals([await next(), await next()], [another, 2]);
  await world.close();
});
