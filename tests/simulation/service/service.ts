// One run of the service simulation: a steady load, one disturbance, and a verdict on each of the
// properties in README.md. Its findings depend on nothing but the seed and the plan.

import { sleep } from "../../support/poll.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import type { Scenario } from "../cluster/scenario.ts";
import { create } from "../cluster/scenarios/scene.ts";
import { currentProcess } from "../cluster/scheduler.ts";
import { type KindName, KINDS, RESOURCE, valueOf } from "./calls.ts";
import { DISTURBANCES, LARGE_KEY } from "./disturbances.ts";
import { SteadyLoad } from "./load.ts";
import {
  degradation,
  failures,
  independentGets,
  latencyMs,
  overtakers,
  slowness,
  wrongReads,
} from "./measures.ts";
import { isPlanned, type Plan } from "./plan.ts";
import { unrest } from "./rest.ts";

const MIB = 2 ** 20;
const WARM_UP_MS = 1000;
/** Latency is judged by the median of this much time. */
const WINDOW_MS = 2000;
/** A client has 17 seconds to recover: this time, and then `RECOVERY_WINDOWS` chances. */
const GRACE_MS = 5000;
const RECOVERY_WINDOWS = 6;
/** Enough records that the first ones are in a sealed segment, and are read from disk. */
const OLD_RECORDS = 2000;
/** The first gets beside a write wait for it, or time out. They must be a minority. */
const MIN_GETS = 20;

export type Property = "pace" | "continuity" | "recovery" | "order" | "isolation" | "rest";

export interface ServiceTask {
  readonly seed: number;
  readonly plan: Plan;
  readonly output: "none" | "logs";
}

/** The scenario that follows `plan`. Each violation begins with the name of its property. */
export function serviceScenario(plan: Plan): Scenario {
  return {
    profile: { brokers: plan.brokers, replicas: plan.brokers, segmentBytes: MIB },
    settings: { brokers: { FELIX_MEMORY_BYTES: `${512 * MIB}` } },
    async run(cluster) {
      for (const finding of await serve(cluster, plan)) cluster.scheduler.violated(finding);
    },
  };
}

async function serve(cluster: SimulatedCluster, plan: Plan): Promise<string[]> {
  await prepare(cluster, plan);
  const load = await SteadyLoad.start(cluster, plan);
  const judge = (property: Property, problem: (kind: KindName) => string | null): string[] =>
    plan.kinds.flatMap((kind) => {
      const found = problem(kind);
      return found === null ? [] : `${property} of ${kind}: ${found}`;
    });
  /** Compares each kind's calls since `fromMs` with `usualMs`. */
  const judgeSpeed = (property: Property, fromMs: number, usualMs: (kind: KindName) => number) =>
    judge(property, (kind) => degradation(load.since(kind, fromMs), usualMs(kind), now()));

  await sleep(WARM_UP_MS);
  const calmMs = await window();
  // Calls on one key or stream take effect in order, so each may wait for the slowest kind.
  const findings = judgeSpeed("pace", calmMs, () => load.loneMs);
  // A client that cannot keep up cannot be expected to recover.
  if (findings.length > 0) return findings;
  const before = new Map(plan.kinds.map((kind) => [
    kind,
    latencyMs(load.since(kind, calmMs), now()),
  ]));
  const asBefore = (kind: KindName): number => before.get(kind)!;

  const leader = await cluster.leaderOf(RESOURCE);
  const disturbedMs = now();
  cluster.scheduler.trace("DISTURBANCE", `${plan.disturbance} begins`);
  await DISTURBANCES[plan.disturbance]({ cluster, plan, leader });
  cluster.scheduler.trace("DISTURBANCE", `${plan.disturbance} has ended`);
  if (plan.disturbance === "crowd") {
    findings.push(...judgeSpeed("isolation", disturbedMs, asBefore));
  }
  if (mustIsolateGets(plan)) {
    const gets = independentGets(load.samples, disturbedMs);
    const found = gets.length < MIN_GETS ? null : slowness(gets, asBefore("get"), now());
    if (found !== null) findings.push(`isolation of get: ${found}`);
  }

  await sleep(GRACE_MS);
  findings.push(...judge("continuity", (kind) => {
    return mustSucceed(kind, plan, load.timeoutMs) ? failures(load.since(kind, disturbedMs)) : null;
  }));

  let lasting = judgeSpeed("recovery", await window(), asBefore);
  for (let count = 1; count < RECOVERY_WINDOWS && lasting.length > 0; count++) {
    lasting = judgeSpeed("recovery", await window(), asBefore);
  }
  findings.push(...lasting);

  await load.stop();
  const misplaced = [...overtakers(load.samples), ...wrongReads(load.samples)];
  findings.push(...judge("order", (kind) => {
    const [first, ...others] = misplaced.filter((sample) => sample.kind === kind);
    if (first === undefined) return null;
    return `${others.length + 1} calls are out of order, the first at ${
      Math.round(first.startMs)
    } ms`;
  }));

  if (plan.rest === "off") return findings;
  if (plan.disturbance === "drain") {
    await cluster.plane.ask("PATCH", `/v1/nodes/${leader.id}`, { lifecycle: "live" });
  }
  const moves = await unrest(cluster, plan.rest);
  return moves === null ? findings : [...findings, `rest: ${moves}`];
}

/** Creates and fills the stream or cache, and moves the calling process to its distance. */
async function prepare(cluster: SimulatedCluster, plan: Plan): Promise<void> {
  const { scheduler } = cluster;
  scheduler.idleResidentBytes = plan.residentMiB * MIB;
  const { family } = KINDS[plan.kinds[0]!];
  await create(cluster, family, RESOURCE);
  await using client = await cluster.connect();
  const large = new Uint8Array(plan.disturbance === "crowd" ? plan.downloadBytes : 1);
  if (family === "stream") {
    const stream = client.stream(RESOURCE);
    await stream.publish(large);
    if (plan.kinds.includes("read")) await stream.publishBatch(Array(OLD_RECORDS).fill(valueOf(0)));
  } else {
    const cache = client.cache(RESOURCE);
    await cache.put(LARGE_KEY, large);
    await Promise.all(
      Array.from({ length: plan.keys }, (_, n) => cache.put(`key${n}`, valueOf(0))),
    );
  }
  const { address } = currentProcess()!;
  const far = { link: undefined, delayMs: plan.roundTripMs / 2 };
  scheduler.distance = (from, to) => from === address || to === address ? far : undefined;
}

/** Whether the disturbance may fail no call of this kind, because its deadline leaves time. */
function mustSucceed(kind: KindName, { disturbance, deadline }: Plan, timeoutMs: number): boolean {
  // A new connection takes about five round trips.
  if (disturbance === "reset") return KINDS[kind].isRepeatable === true && deadline >= 20;
  // A handover stops writes for up to a few seconds, however near the client is.
  return isPlanned(disturbance) && timeoutMs >= 5000;
}

/** Whether the plan has writes that are so slow that no get of another key may wait for them. */
function mustIsolateGets({ kinds, disturbance, roundTripMs, deadline }: Plan): boolean {
  // Once the writes time out, too few keys are left whose gets are known to be independent.
  if (deadline < 20) return false;
  // A distant client keeps its gets among the writes until those have taken two round trips.
  return disturbance === "slowDisk" && kinds.includes("get") && roundTripMs <= 40;
}

/** Waits for one window, and returns when it began. */
async function window(): Promise<number> {
  const startMs = now();
  await sleep(WINDOW_MS);
  return startMs;
}

function now(): number {
  return performance.now();
}
