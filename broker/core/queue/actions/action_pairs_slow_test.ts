// B18: two simultaneous actions on a job end as if one had followed the other. For each state and
// pair, the second action starts with the first, and at each of its disk operations and commits.

import { assertEquals } from "@std/assert";
import { headOf } from "../journal/step_entries.ts";
import { GroupRefused } from "../shared/group_refused.ts";
import { ACTIONS, NAMED, type Scene, sceneOf, STATES } from "../testing/action_table.ts";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import { add, claim, job } from "../testing/job_fixture.ts";

type Pair = readonly [string, string];

async function answerOf(name: string, scene: Scene): Promise<unknown> {
  try {
    return await ACTIONS[name]!.run(scene.world, scene) ?? null;
  } catch (error) {
    if (error instanceof GroupRefused) return error.code;
    throw error;
  }
}

/** Awaits `work`. Time passes only if it is stuck, as a cancel is that waits for a worker. */
async function ended<Result>({ world }: Scene, work: Promise<Result>): Promise<Result> {
  let isOver = false;
  const end = () => isOver = true;
  work.then(end, end);
  for (let round = 1; !isOver; round++) {
    if (round > 1000) throw new Error("the actions are deadlocked");
    await (round % 10 === 0 ? world.time.pass(250) : settled());
  }
  return await work;
}

/** The job's state and steps, the newest job of its id, the deliveries, and if the id is taken. */
async function observe(world: GroupWorld): Promise<string> {
  await world.time.pass(0);
  const [{ queries, jobs }, group] = [world.groups, world.group()];
  group.verify();
  const [first, newest] = [await queries.get(group, 0), await queries.get(group, NAMED)];
  const { steps } = await jobs.steps.read(group.stepOwner, 0, true);
  const { got } = await claim(world, 9);
  const [again] = await add(world, job("again", NAMED));
  await world.close();
  const kinds = steps.map((step) => headOf(step).kind);
  return [first?.state, first?.removed, kinds, newest?.state, got, again!.isDuplicate].join("/");
}

/** The answers, and what is observed afterwards, with and without a power loss. */
async function outcomeOf({ world }: Scene, answers: readonly unknown[]): Promise<string> {
  const disk = world.disk.afterCrash({ names: "lost", data: "lost" });
  const { nowMs } = world.time;
  const reopened = await GroupWorld.openOn(disk, nowMs, {}, world.wallOffsetMs);
  return `${JSON.stringify(answers)} ${await observe(world)}, reopened ${await observe(reopened)}`;
}

/** Runs the actions with the indexes in `order`. The counts of a repeated action add up. */
async function inSeries(state: string, pair: Pair, order: readonly number[]): Promise<string> {
  const scene = await sceneOf(state, pair);
  const answers: unknown[] = [];
  for (const at of order) {
    const answer = await ended(scene, answerOf(pair[at]!, scene));
    answers[at] = at in answers ? Number(answers[at]) + Number(answer) : answer;
  }
  return await outcomeOf(scene, answers);
}

/** Starts the second action at step `point` of the first. `isLast`: the first has no later step. */
async function overlapped(state: string, pair: Pair, point: number) {
  const scene = await sceneOf(state, pair);
  const { disk, journal } = scene.world;
  const start = Promise.withResolvers<void>();
  let steps = 0;
  const step = disk.beforeOperation = () => void (steps++ === point && start.resolve());
  const write = journal.write.bind(journal);
  journal.write = (key, value) => {
    const written = write(key, value);
    written.then(step, step);
    return written;
  };
  step();
  let isLast = false;
  const answers = Promise.all([
    answerOf(pair[0], scene).finally(() => {
      isLast = steps <= point + 1;
      start.resolve();
    }),
    start.promise.then(() => answerOf(pair[1], scene)),
  ]);
  return { outcome: await outcomeOf(scene, await ended(scene, answers)), isLast };
}

/** Describes an outcome of the pair that no serial order explains; `null` if there is none. */
async function anomalyOf(state: string, pair: Pair): Promise<string | null> {
  const orders = [[0, 1], [1, 0]];
  // A replacement is a second job, which a later batch of the same drain may cancel too.
  const drain = pair.indexOf("drain");
  if (drain >= 0 && pair.includes("replace")) orders.push([drain, 1 - drain, drain]);
  const serial: string[] = [];
  for (let point = 0;; point++) {
    const { outcome, isLast } = await overlapped(state, pair, point);
    while (!serial.includes(outcome)) {
      const order = orders.shift();
      if (!order) return `${pair.join(" + ")} at ${point}: ${outcome}, not ${serial.join(" or ")}`;
      serial.push(await inSeries(state, pair, order));
    }
    if (isLast) return null;
  }
}

for (const state in STATES) {
  Deno.test(`B18: simultaneous actions have a serial order in the state ${state}`, async () => {
    const anomalies: (string | null)[] = [];
    for (const first in ACTIONS) {
      for (const second in ACTIONS) anomalies.push(await anomalyOf(state, [first, second]));
    }
    assertEquals(anomalies.filter((anomaly) => anomaly !== null).join("\n"), "");
  });
}
