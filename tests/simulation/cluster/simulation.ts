// One run of the cluster simulation: start, load and faults, healing, verdict. It needs the globals
// of `globals.ts`, and its outcome depends on nothing but its task.

import { describeHistory } from "../../history/report.ts";
import { PollTimeout, sleep } from "../../support/poll.ts";
import type { MaintenanceTask } from "../maintenance/runs.ts";
import { Random } from "../random.ts";
import { serviceScenario, type ServiceTask } from "../service/service.ts";
import { ENDED, SCRATCH, SimulatedCluster } from "./cluster.ts";
import { setCompactionFloor } from "./workload/compaction.ts";
import { drawPath } from "./distance.ts";
import { createErased } from "./workload/erased_data.ts";
import type { FaultName } from "./faults.ts";
import { eventually, Stalled } from "./workload/liveness.ts";
import { Nemesis } from "./nemesis.ts";
import { type Profile, profileOf } from "./profile.ts";
import { anyFileOf, replicaDifference } from "./replicas.ts";
import { type Scenario, SCENARIO_PROFILE, type ScenarioTask } from "./scenario.ts";
import { type Period, Scheduler, SimulatedProcess } from "./scheduler.ts";
import { checkHistory, lossPeriods } from "./verdict.ts";
import { Workload } from "./workload/workload.ts";

export interface Task {
  readonly seed: number;
  /** Virtual seconds during which new faults begin. */
  readonly seconds: number;
  readonly faults: readonly FaultName[];
  /** Overrides of the configuration that the seed selects. */
  readonly profile: Partial<Profile>;
  /** Output: nothing, the processes' logs, or also every client call. */
  readonly output: "none" | "logs" | "history";
}

/** Anything that the simulated cluster runs. */
export type AnyTask = Task | ScenarioTask | ServiceTask | MaintenanceTask;

export interface Outcome {
  readonly timeline: readonly string[];
  /** Empty if the seed passed. */
  readonly violations: readonly string[];
  readonly simulatedMs: number;
  /** Client calls that succeeded. */
  readonly operations: number;
  /** Digest of the trace and the history. */
  readonly digest: string;
  /** What a scenario has returned. */
  readonly result?: unknown;
}

const ASSIGNMENT_POLL_MS = 500;
/** Outside a round of faults, a new leader serves within this time of its assignment. */
const HAND_OVER_MS = 3000;
/** If a run continues this long after its faults, some call is assumed to hang. */
const OVERTIME_MS = 600_000;

export async function simulate(task: Task, print: (line: string) => void): Promise<Outcome> {
  const profile = profileOf(task.seed, task.profile);
  const scheduler = new Scheduler(task.seed, profile.latencyMs, print);
  const { events, violations } = scheduler;
  const cluster = new SimulatedCluster(scheduler, profile);
  const workload = new Workload(cluster);
  const nemesis = new Nemesis(cluster, workload, new Random(task.seed));
  const changes: Period[] = [];
  let isDrained = false;
  await drive(cluster, task.seconds * 1000 + OVERTIME_MS, async () => {
    await cluster.createResources();
    await cluster.createStream(ENDED);
    if (profile.eraseSeconds > 0) await createErased(cluster);
    void watchAssignments(cluster, changes);
    await workload.start();
    await nemesis.run(task.faults, task.seconds);
    await workload.finish();
    isDrained = true;
    await workload.checkReaders();
    await eventually("replicas differ at the end", () => replicaDifference(cluster, true));
    await workload.checkErasure();
    await cluster.deleteStream(SCRATCH);
    await eventually("a deleted stream leaves files", () => anyFileOf(cluster, SCRATCH));
  });

  const history = workload.recorder.history();
  const losses = lossPeriods(profile, nemesis.rounds);
  violations.push(...checkHistory(history, [...changes, ...nemesis.rounds], losses, isDrained));
  if (losses.length === 0) violations.push(...workload.signsOfLoss);
  // Check Kafka clients against the `Quorum` guarantees at every consistency level, because they
  // see only records that a majority has.
  if (lossPeriods({ ...profile, consistency: "Quorum" }, nemesis.rounds).length === 0) {
    violations.push(...workload.kafka?.problems.slice(0, 3) ?? []);
  }
  if (task.output === "history") print([...workload.recorder.text()].join(""));
  print(describeHistory(history));
  return {
    timeline: nemesis.timeline,
    violations,
    simulatedMs: events.now,
    operations: history.filter((entry) => "outcome" in entry && entry.outcome === "ok").length,
    digest: scheduler.digest(workload.recorder.text()),
  };
}

async function scenarioOf(task: Exclude<AnyTask, Task>): Promise<Scenario> {
  if ("plan" in task) return serviceScenario(task.plan);
  if (!("run" in task)) return (await import(task.module)).SCENARIOS[task.name];
  // Only its own seeds load the gateway and the adapters.
  const { maintenanceScenario } = await import("../maintenance/runs.ts");
  return maintenanceScenario(task.run);
}

export async function play(
  task: Exclude<AnyTask, Task>,
  print: (line: string) => void,
): Promise<Outcome> {
  const scenario = await scenarioOf(task);
  const profile = { ...SCENARIO_PROFILE, ...scenario.profile };
  const scheduler = new Scheduler(task.seed, profile.latencyMs, print);
  scheduler.startMs = scenario.startMs ?? scheduler.startMs;
  const cluster = new SimulatedCluster(scheduler, profile, scenario.settings);
  let result: unknown;
  await drive(cluster, OVERTIME_MS + (scenario.pausesMs ?? 0), async () => {
    void watchAssignments(cluster, []);
    result = await scenario.run(cluster);
  });
  const { violations, events } = scheduler;
  return {
    timeline: [],
    violations,
    simulatedMs: events.now,
    operations: 0,
    digest: scheduler.digest([]),
    result,
  };
}

/** Starts the cluster, and advances time until `script` has ended or something is violated. */
async function drive(cluster: SimulatedCluster, limitMs: number, script: () => Promise<void>) {
  const { scheduler, scheduler: { events, violations } } = cluster;
  setCompactionFloor(cluster.profile.compactBytes);
  let isOver = false;
  new SimulatedProcess(scheduler, "clients", "192.0.2.200").after(0, async () => {
    await cluster.start();
    if (cluster.profile.distance === "on") {
      cluster.moveAway(scheduler.random.pick(cluster.brokers), drawPath(scheduler.random));
    }
    await script();
    isOver = true;
  });
  const onRejection = (event: PromiseRejectionEvent): void => {
    event.preventDefault();
    const { reason } = event;
    const isStall = reason instanceof Stalled || reason instanceof PollTimeout;
    if (isStall) scheduler.violated(reason.message);
    else scheduler.lastProcess!.uncaught(reason);
  };
  addEventListener("unhandledrejection", onRejection);
  while (!isOver && violations.length === 0) {
    await events.runUntil(events.now + 10);
    if (events.now > limitMs) scheduler.violated("the run does not end");
  }
  removeEventListener("unhandledrejection", onRejection);
}

/** Traces every assignment change, and appends the period around it to `changes`. */
async function watchAssignments(cluster: SimulatedCluster, changes: Period[]): Promise<never> {
  const known = new Map<string, string>();
  for (let startMs = 0;; await sleep(ASSIGNMENT_POLL_MS)) {
    const askedMs = performance.now();
    for (const assignment of await cluster.assignments()) {
      const stream = `${assignment.stream}/${assignment.shard}`;
      const { generation, leader, replicas, state, successor, joining } = assignment;
      const text = JSON.stringify({ generation, leader, replicas, state, successor, joining });
      if (known.get(stream) === text) continue;
      if (known.has(stream)) changes.push({ startMs, endMs: performance.now() + HAND_OVER_MS });
      known.set(stream, text);
      cluster.scheduler.trace("ASSIGNMENT", `${stream} ${text}`);
    }
    startMs = askedMs;
  }
}
