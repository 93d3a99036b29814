// A kill or a power loss before each disk operation of a restart and of a rerun leaves the job with
// its old entries or its new ones, and the repeated request completes the work (spec/jobs.md §8).

import { CRASH_SHAPES, type SimulatedDisk } from "@felix/storage";
import { assert, assertEquals } from "@std/assert";
import { entryOf, headOf } from "../journal/step_entries.ts";
import { GroupWorld, type GroupWorldOptions, resultOf } from "../testing/group_fixture.ts";
import { add, addNumbered, claim, job } from "../testing/job_fixture.ts";

const CLAIM_MS = 30_000;
const OPTIONS: GroupWorldOptions = { log: { fsync: "on_commit" } };
const SHAPES = CRASH_SHAPES.filter(({ names }) => names === "lost");
const OLD = "step a, wait read, planned parts, step b, received read, received unread";
const encode = (text: string) => new TextEncoder().encode(text);

/** A running job with the entries `OLD` and progress. */
async function running() {
  const world = await GroupWorld.open(0, OPTIONS);
  await addNumbered(world, 1);
  const held = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  const heads = OLD.split(", ").map((each) => each.split(" "));
  const steps = heads.slice(0, -2).map(([kind, name]) => entryOf({ kind, name }));
  await world.groups.jobs.saveSteps(world.group(), held, { steps, progress: encode("{}") });
  for (const name of ["read", "unread"]) await send(world, name);
  return { world, held };
}

function send(world: GroupWorld, name: string) {
  return world.groups.actions.send(world.group(), 0, name, encode(name));
}

function describe(entries: readonly Uint8Array[]): string {
  return entries.map(headOf).map(({ kind, name }) => `${kind} ${name}`.trim()).join(", ");
}

async function entriesOf(world: GroupWorld): Promise<string> {
  return describe((await world.groups.jobs.steps.read(world.group().stepOwner, 0, true)).steps);
}

/** Runs `change`, and yields the shard as each crash during it and after its answer leaves it. */
async function* crashesDuring(world: GroupWorld, change: () => Promise<unknown>) {
  const { disk } = world;
  const crashes = () => [disk.afterKill(), ...SHAPES.map((shape) => disk.afterCrash(shape))];
  const during: SimulatedDisk[] = [];
  disk.beforeOperation = () => during.push(...crashes());
  await change();
  disk.beforeOperation = null;
  for (const [at, left] of [...during, ...crashes()].entries()) {
    const after = await GroupWorld.openOn(left, world.time.nowMs, OPTIONS);
    yield { after, isAnswered: at >= during.length };
    await after.close();
  }
  await world.close();
}

/** Sends a further value, and checks after a power loss that it follows the `expected` entries. */
async function takesValue(world: GroupWorld, expected: string): Promise<void> {
  assertEquals([await send(world, "unread"), await send(world, "later")], ["duplicate", "stored"]);
  await world.crash();
  assertEquals(await entriesOf(world), `${expected}, received later`);
}

Deno.test("a crash during a restart leaves the old job or the new one", async () => {
  const NEW = "restarted, received unread";
  const request = { data: encode("next"), delayMs: 0, awaited: [] };
  for (const isRepeated of [false, true]) {
    const { world, held } = await running();
    const restart = (on: GroupWorld) => on.groups.jobs.steps.restart(on.group(), held, request);
    const seen = new Set<string>();
    for await (const { after, isAnswered } of crashesDuring(world, () => restart(world))) {
      const found = await entriesOf(after);
      seen.add(found);
      assert(found === NEW || (found === OLD && !isAnswered), found);
      // A worker takes a stale claim to mean that its first request has succeeded.
      if (isRepeated && await resultOf(() => restart(after)) !== "ok") assertEquals(found, NEW);
      const expected = isRepeated ? NEW : found;
      await takesValue(after, expected);
      await after.time.pass(CLAIM_MS);
      const [payload] = (await claim(after, 1)).got.split("#");
      assertEquals(payload, expected === NEW ? "0=next" : "0");
    }
    assertEquals(seen.size, 2);
  }
});

/** A job with the id `x` and a value, in the delay of a restart. */
async function restarting() {
  const world = await GroupWorld.open(0, OPTIONS);
  await add(world, job("first", { id: "x" }));
  const held = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  await send(world, "unread");
  const request = { data: encode("next"), delayMs: 100 * CLAIM_MS, awaited: [] };
  await world.groups.jobs.steps.restart(world.group(), held, request);
  await world.flush();
  return world;
}

Deno.test("a crash during a promote leaves a restarted job delayed or due", async () => {
  const world = await restarting();
  const promote = (on: GroupWorld) => on.groups.actions.promote(on.group(), 0);
  for await (const { after, isAnswered } of crashesDuring(world, () => promote(world))) {
    if (!isAnswered) await promote(after);
    assertEquals((await claim(after, 1)).got, "0=next#1");
  }
});

Deno.test("a crash while a restarted job is replaced loses no value", async () => {
  const world = await restarting();
  const replace = (on: GroupWorld) =>
    add(on, job("new", { id: "x", replace: true, dueMs: 2 ** 47 }));
  for await (const { after, isAnswered } of crashesDuring(world, () => replace(world))) {
    if (!isAnswered) await replace(after);
    const sent = await after.groups.actions.send(after.group(), { id: "x" }, "unread", encode("2"));
    assertEquals([sent, after.groups.delayedCount("workers")], ["duplicate", 1]);
  }
});

Deno.test("a crash during a rerun leaves a job that the same request revives", async () => {
  const NEW = "step a, received unread, forgotten parts, forgotten b, forgotten read";
  const { world, held } = await running();
  await world.group().deadLetter(held, "stuck");
  await world.flush();
  const rerun = (on: GroupWorld) => on.groups.actions.rerun(on.group(), 0, ["parts", "b", "read"]);
  const seen = new Set<string>();
  for await (const { after, isAnswered } of crashesDuring(world, () => rerun(world))) {
    const [found, state] = [await entriesOf(after), after.group().refreshJobs().stateOf(0)];
    seen.add(`${found} ${state}`);
    if (state === "dead") {
      assert((found === OLD || found === NEW) && !isAnswered, found);
      assertEquals(describe((await rerun(after))!), "planned parts");
    } else assertEquals(found, NEW);
    await takesValue(after, NEW);
    assertEquals((await claim(after, 1)).got, "0#1");
  }
  assertEquals(seen.size, 3);
});
