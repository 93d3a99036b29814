// The states of one job and everything that can be done to it, for the test of all pairs. Rule:
// every request that acts on a job is named in a row (`server/queues/action_rows_test.ts`).

import { NO_BLOCK } from "../../stream/record_batch.ts";
import type { NewJob } from "../jobs/add_jobs.ts";
import { floorIn } from "../jobs/retention_floor.ts";
import { withTerms } from "../journal/job_terms.ts";
import { entryOf } from "../journal/step_entries.ts";
import type { Delivery } from "../shared/claim.ts";
import { GroupWorld, settled } from "./group_fixture.ts";
import { add, addNumbered, claim, job } from "./job_fixture.ts";

const HOUR_MS = 3_600_000;
const EXPIRY_MS = 120_000;
const CLAIM_MS = 30_000;
const UPKEEP_MS = 1000;
const BYTES = Uint8Array.of(49);

/** The job's id, which stays taken for the whole test unless an action frees it. */
export const NAMED = { id: "x", dedupeMs: 1000 * HOUR_MS } as const;

/** A shard with the job, which has offset 0 once it is in the stream. */
export interface Scene {
  readonly world: GroupWorld;
  readonly fields: Partial<NewJob>;
  /** The job's first delivery. */
  delivery: Delivery;
}

export interface Action {
  /** The requests that make the action; none if the broker makes it by itself. */
  readonly requests: readonly string[];
  /** Resolves to the action's answer. */
  run(world: GroupWorld, scene: Scene): Promise<unknown>;
}

async function added({ world, fields }: Scene, more: Partial<NewJob> = {}): Promise<void> {
  await add(world, job("old", { ...NAMED, ...fields, ...more }));
}

async function claimed(scene: Scene, free: number, attempts = 0): Promise<void> {
  await added(scene, { attempts });
  scene.delivery = { ...scene.delivery, token: (await claim(scene.world, 1, { free })).token };
}

/** Starts the job's only attempt, and stores the step `a`. */
async function active(scene: Scene): Promise<void> {
  await claimed(scene, 1, 1);
  const { world, delivery } = scene;
  world.group().extend(delivery, CLAIM_MS);
  const steps = [entryOf({ kind: "step", name: "a" })];
  await world.groups.jobs.saveSteps(world.group(), delivery, { steps });
}

/** The job dies of a lapsed claim, so that a late ack still completes it. */
async function dead(scene: Scene): Promise<void> {
  await active(scene);
  await jump(scene.world, CLAIM_MS);
}

/** Advances the clock, and waits for the background work that this starts. */
async function jump(world: GroupWorld, ms: number): Promise<void> {
  world.time.jump(ms);
  world.group().refreshJobs();
  for (let round = 0; round < 4; round++) await settled();
}

export const STATES: Readonly<Record<string, (scene: Scene) => Promise<void>>> = {
  timer: (scene) => added(scene, { dueMs: scene.world.wallMs + HOUR_MS }),
  waiting: added,
  prefetched: (scene) => claimed(scene, 0),
  active,
  async retrying(scene) {
    await claimed(scene, 1);
    await scene.world.group().nack(scene.delivery, HOUR_MS);
  },
  async parked(scene) {
    await active(scene);
    await scene.world.group().park(scene.delivery, { delayMs: HOUR_MS, wakes: 1 });
  },
  async restarting(scene) {
    await active(scene);
    const { world, delivery } = scene;
    const restart = { data: BYTES, delayMs: HOUR_MS, awaited: [] };
    await world.groups.jobs.steps.restart(world.group(), delivery, restart);
  },
  dead,
  async redriven(scene) {
    await dead(scene);
    await ACTIONS["retry"]!.run(scene.world, scene);
  },
  async completed(scene) {
    await active(scene);
    await scene.world.group().ack(scene.delivery);
  },
  async moved(scene) {
    const { world } = scene;
    await dead(scene);
    const others = await addNumbered(world, 3);
    await claim(world, others.length);
    await Promise.all(others.map(({ offset }) => world.group().ack({ offset: offset! })));
    await jump(world, UPKEEP_MS);
    await world.groups.jobs.makeRoom(await world.log.roll(), Infinity);
    await world.log.trimBefore((await floorIn(world.journalLog))!);
    if (!world.journal.jobs.moved.has(0)) throw new Error("the job was not moved");
  },
};

export const ACTIONS: Readonly<Record<string, Action>> = {
  "cancel": {
    requests: ["deno.job_cancel"],
    run: (world) => world.groups.actions.cancel(world.group(), NAMED),
  },
  "forced cancel": {
    // A cancel by key calls this action for each of its jobs.
    requests: ["deno.job_cancel", "deno.job_cancel_key"],
    run: (world) => world.groups.actions.cancel(world.group(), 0, true),
  },
  "cancel many": {
    requests: ["deno.job_cancel_many"],
    run: (world) => world.groups.actions.cancelMany(world.group(), [NAMED.id], []),
  },
  "retry": {
    requests: ["group_redrive"],
    run: (world) => world.groups.actions.redrive(world.group(), 0),
  },
  "rerun": {
    requests: ["deno.job_rerun"],
    run: (world) => world.groups.actions.rerun(world.group(), 0, ["a"]),
  },
  "promote": {
    requests: ["deno.job_promote"],
    run: (world) => world.groups.actions.promote(world.group(), NAMED),
  },
  "release": {
    requests: ["deno.dependency_write"],
    run: (world) => world.groups.actions.unpark(world.group(), 0),
  },
  "replace": {
    requests: ["deno.job_add", "deno.job_add_strict", "deno.job_add_waiting"],
    async run(world) {
      const next = job("new", { ...NAMED, replace: true, dueMs: world.wallMs + 9 * HOUR_MS });
      return (await add(world, next))[0]!.isDuplicate;
    },
  },
  "send": {
    requests: ["deno.job_send"],
    run: (world) => world.groups.actions.send(world.group(), NAMED, "value", BYTES),
  },
  "discard": {
    requests: ["group_discard"],
    run: (world) => world.groups.actions.discard(world.group(), 0),
  },
  "retry many": {
    requests: ["deno.job_retry"],
    run: (world) => world.groups.actions.redriveMany(world.group(), [0]),
  },
  "remove": {
    requests: ["deno.job_remove"],
    run: (world) => world.groups.actions.remove(world.group(), [0]),
  },
  "prune": {
    requests: ["deno.job_prune"],
    run: async (world) =>
      (await world.groups.actions.prune(world.group(), { state: "dead", limit: 9 })).offsets,
  },
  "drain": {
    requests: ["deno.queue_drain"],
    async run(world) {
      for (let total = 0, before: number | undefined;;) {
        const { count, next } = await world.groups.actions.drain(world.group(), before, true);
        total += count;
        if ((before = next) === undefined) return total;
      }
    },
  },
  "expiry": {
    requests: ["deno.job_get"],
    run: async (world) => void await world.groups.queries.get(world.group(), 0),
  },
  "dead retention": { requests: [], run: (world) => jump(world, UPKEEP_MS) },
  "coming due": { requests: [], run: (world) => jump(world, HOUR_MS) },
  "late ack": {
    requests: ["group_ack", "deno.job_ack"],
    run: (world, { delivery }) => world.group().ack(delivery, BYTES),
  },
  "give back": {
    requests: ["group_nack"],
    run: (world, { delivery }) => world.group().refund(delivery),
  },
};

/** Opens a shard whose job is in `state`, and is old enough for those `actions` that need that. */
export async function sceneOf(state: string, actions: readonly string[]): Promise<Scene> {
  const world = await GroupWorld.open(0, { log: { fsync: "on_commit" } });
  const terms = { expiresMs: world.wallMs + EXPIRY_MS, isFromTick: false, owner: NO_BLOCK };
  const fields = actions.includes("expiry") ? { block: withTerms(NO_BLOCK, terms) } : {};
  const scene = { world, fields, delivery: { offset: 0, attempts: 1, token: 1 } };
  await world.groups.configure("workers", { keep: true, result_ttl_ms: 100 * HOUR_MS });
  await STATES[state]!(scene);
  if (actions.includes("dead retention")) {
    await world.groups.configure("workers", { dead_retention_ms: EXPIRY_MS });
  }
  if (actions.includes("expiry") || actions.includes("dead retention")) {
    world.wallOffsetMs += EXPIRY_MS;
  }
  return scene;
}
