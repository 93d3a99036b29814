// Cost follows live data. After work has been done N times and 10 N times, and everything has
// expired, the cluster and its clients hold the same; and a page costs the same in a backlog of N
// and of 10 N.

import { assert, assertLess } from "@std/assert";
import { bullmqBackend } from "@felix/client/bullmq";
import { poll, sleep } from "../../../support/poll.ts";
import { withSmallBatches } from "../broker.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { add, EXPIRY_MS, type Handles, JOBS, openHandles, OTHERS } from "../cost/activities.ts";
import { PADDING, RETENTION_MS, worked } from "../cost/activities.ts";
import { costOf, type Footprint, footprintOf } from "../cost/footprint.ts";
import type { Scenario, Scenarios } from "../scenario.ts";
import { create } from "./scene.ts";
import { asSteps } from "./steps.ts";

const N = 20;
const SETUP = {
  pausesMs: 2 * EXPIRY_MS,
  profile: { brokers: 1, replicas: 1, compactBytes: 2048 },
  settings: { brokers: { FELIX_DURABLE_SCRUB_BYTES_PER_SEC: "0" } },
};

/** The noise in a figure. Each is less than one leftover for every repetition would add. */
function noiseOf(name: string, before: number): number {
  if (name.startsWith("buffer bytes")) return 512 * 1024;
  // Between two compactions, a journal grows by a segment and its index.
  if (name === "files") return 2;
  if (name === "disk bytes") return 32 * 1024;
  if (/ (read|sent)$/.test(name)) return before / 2 + 1024;
  if (name.includes(" in ")) return N / 2;
  // Whatever is in flight during a measurement has some of these.
  if (/^live (Object|Array|Promise)$/.test(name)) return 7 * N;
  return name.startsWith("live ") ? 2 * N : 0;
}

function assertAlike(few: Footprint, many: Footprint): void {
  const grown = Object.entries(many)
    .filter(([name, value]) => value > (few[name] ?? 0) + noiseOf(name, few[name] ?? 0))
    .map(([name, value]) => `${name}: from ${few[name] ?? 0} to ${value}`);
  assert(grown.every((line) => line.includes(" in ")), grown.sort().join("\n"));
}

interface History {
  readonly activities: typeof JOBS;
  readonly queues?: number;
  readonly replicas?: number;
  /** Leaves live jobs in front of all others. */
  readonly block?: (handles: Handles) => Promise<unknown>;
}

function afterHistory({ activities, queues = 1, replicas = 1, block }: History): Scenario {
  const compare = async (cluster: SimulatedCluster): Promise<void> => {
    const retention = { max_age_seconds: RETENTION_MS / 1000 };
    await create(cluster, "stream", "events", { retention });
    await create(cluster, "stream", "spare");
    await create(cluster, "cache", "values");
    const one = { connections: 1 };
    await using client = await cluster.connect({ pools: { event: one, cache: one, publish: one } });
    const all: Handles[] = [];
    for (let at = 0; at < queues; at++) {
      await create(cluster, "stream", `jobs-${at}`);
      all.push(await openHandles(cluster, client, `jobs-${at}`));
    }
    await block?.(all[0]!);
    const repeat = async (count: number): Promise<Footprint> => {
      for (const activity of Object.values(activities)) {
        await Promise.all(all.map((handles) => activity(handles, count / queues)));
      }
      await sleep(EXPIRY_MS);
      const footprint = await footprintOf(cluster);
      const { read } = await costOf(cluster, () => JOBS["awaited results"]!(all[0]!, 1));
      return { ...footprint, "one more job read": read + 2 ** 13 };
    };
    assertAlike(await repeat(N), await repeat(9 * N));
  };
  return {
    ...SETUP,
    profile: { ...SETUP.profile, brokers: replicas, replicas },
    run: (cluster) => withSmallBatches(() => compare(cluster)),
  };
}

function pagesOf(shards: number): Scenario {
  const states = ["waiting", "delayed", "retrying", "parked", "dead", "completed"] as const;
  const run = async (cluster: SimulatedCluster): Promise<void> => {
    for (const state of states) await create(cluster, "stream", state, { shards });
    await using client = await cluster.connect();
    const calls: Record<string, () => Promise<unknown>> = {
      "first records": () => client.stream("waiting").read({ shard: 0, maxRecords: 10 }),
      "last records": () => client.stream("waiting").read({ last: 10 }),
    };
    for (const state of states) {
      calls[`count of ${state}`] = () => client.queue(state).counts();
      for (const newestFirst of [false, true]) {
        calls[`${newestFirst ? "newest" : "oldest"} ${state}`] = async () => {
          for await (const _ of client.queue(state).jobs(state, { newestFirst })) break;
        };
      }
    }
    const types = { waiting: "wait", delayed: "delayed", retrying: "delayed", dead: "failed" };
    for (const [state, type] of shards === 1 ? Object.entries(types) : []) {
      // deno-lint-ignore no-explicit-any -- BullMQ's interface is not part of the client's types
      const backend: any = bullmqBackend(client)(state, {});
      calls[`BullMQ's first ${state}`] = () => backend.getRanges([type], 0, 9, true);
      calls[`BullMQ's last ${state}`] = () => backend.getRanges([type], -10, -1, true);
    }
    const grow = async (length: number): Promise<Footprint> => {
      for (const state of states) {
        const queue = client.queue(state);
        const options = { attempts: 1, ...state === "delayed" && { delayMs: 1e10 } };
        const jobs = Array.from({ length }, (_, key) => ({ data: PADDING, key, ...options }));
        await queue.addMany(jobs);
        if (state === "waiting") continue;
        const worker = queue.work(async (job) => {
          if (state === "dead") throw "failed";
          if (state === "retrying") await job.retryAfter(1e9);
          if (state === "parked") await job.sleep("long", 1e9);
        }, { concurrency: 500, onError() {} });
        const isWorked = ({ waiting = 0, active = 0 }) => waiting + active === 0;
        await poll(() => queue.counts().then(isWorked), { everyMs: 500, deadlineMs: 300_000 });
        await worker.stop();
      }
      await cluster.brokers[0]!.stop();
      cluster.heal();
      await sleep(30_000);
      const costs: Footprint = {};
      for (const [name, call] of Object.entries(calls)) {
        await call();
        await sleep(11_000);
        const { read, sent } = await costOf(cluster, call);
        // Reads come in blocks, so their bytes depend on where a page lies.
        Object.assign(costs, { [`${name} read`]: read + shards * 2 ** 17, [`${name} sent`]: sent });
      }
      return costs;
    };
    const [few, many] = [await grow(120 * shards), await grow(1080 * shards)];
    assertAlike(few, many);
    const sentFor = async (options: object) =>
      (await costOf(cluster, () => client.stream("waiting").read({ last: 500, ...options }))).sent;
    assertLess(await sentFor({}), 2.5 * await sentFor({ shard: 0 }), "the last of all shards");
    const reads = (order: string) =>
      Object.fromEntries(states.map((at) => [`${at} read`, many[`${order} ${at} read`]!]));
    assertAlike(reads("oldest"), reads("newest"));
  };
  const brokers = { ...SETUP.settings.brokers, FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "86400" };
  return { ...SETUP, profile: { brokers: 1, replicas: 1 }, settings: { brokers }, run };
}

export const SCENARIOS: Scenarios = {
  "cost: finished jobs leave nothing on any replica": afterHistory({
    activities: JOBS,
    replicas: 3,
  }),
  "cost: streams, caches and clients leave nothing": afterHistory({ activities: OTHERS }),
  "cost: many queues keep nothing": afterHistory({ activities: JOBS, queues: 10 }),
  "cost: dead and parked jobs hold no others back": afterHistory({
    activities: JOBS,
    async block(handles) {
      await add(handles, N, "dies", () => ({ attempts: 1 }));
      await add(handles, N, "parks");
      await worked(handles);
    },
  }),
  "cost: a page of one shard": pagesOf(1),
  "cost: a page of three shards": pagesOf(3),
};

Deno.test("cost follows live data", asSteps(import.meta.url, SCENARIOS));
