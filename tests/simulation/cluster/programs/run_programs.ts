// Runs generated programs on real workers and brokers, which are stopped, killed and stalled at
// random or reach their limits, and in `testJob`. Compares each job with the interpreter.

import type { FelixClient, GroupWorker } from "@felix/client";
import { testJob } from "../../../../testing.ts";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { create, nextLeader } from "../scenarios/scene.ts";
import { type Period, SimulatedProcess } from "../scheduler.ts";
import { type Child, dataOf, releaseOf, restartFirst, runProgram } from "./handler.ts";
import { STUCK, type Trace } from "./handler.ts";
import { differences, wasInterrupted } from "./interpreter.ts";
import { isLimit, reachLimits, whenAccepted } from "./limits.ts";
import { generatePrograms, hasDefaults, isWithin, type Program } from "./program.ts";
import { rerunOf, walk } from "./program.ts";

/** The worker of `RETRIED` has the option `steps`. */
const [PARENTS, RETRIED, CHILDREN] = ["programs", "retried", "parts"];
const QUEUES = [PARENTS, RETRIED, CHILDREN];
const CLAIM_MS = 6000;
/** Longer than any step without inner ones, and shorter than many handlers. */
const DRAIN_MS = 1800;
/** Jobs are added, and faults begin, during this time. */
const FAULTY_MS = 20_000;
const WORKER = {
  concurrency: 16,
  visibilityMs: CLAIM_MS,
  drainMs: DRAIN_MS,
  retry: { baseMs: 100 },
};
const CALL = { timeoutMs: 400_000 };

interface Host {
  readonly process: SimulatedProcess;
  /** When the process was killed or stalled. */
  readonly faults: Period[];
  /** When it gave up waiting for its handlers. */
  readonly drains: Period[];
  workers?: GroupWorker[];
  isStopping?: true;
}

/**
 * Runs `count` programs; resolves to the differences of the smallest one that has any. Under
 * `limits` nothing crashes, so no effect has a reason to repeat.
 */
export async function runPrograms(
  cluster: SimulatedCluster,
  count: number,
  under: "faults" | "limits",
): Promise<string[]> {
  const { scheduler, scheduler: { random } } = cluster;
  for (const stream of QUEUES) await create(cluster, "stream", stream);
  const programs = await generatePrograms(random.below(2 ** 30), count);
  const traces = programs.map((program, at): Trace => (
    { effects: new Map(), runs: [], problems: [], ...rerunOf(program, at) && { death: {} } }
  ));
  await using client = await cluster.connect();
  // Crashes must not use up a job's attempts.
  for (const name of QUEUES) await client.queue(name).configure({ attempts: 100 });
  client.queue<Child, string>(CHILDREN).work(({ data }) => runChild(data), {
    concurrency: 50,
    onError: () => "deadLetter",
  });

  // Without a leader, a claim may expire and a drain may end before a step is stored.
  const outages: Period[] = [];
  const onError = (error: unknown, { data = 0 }: { data: number | undefined }): undefined => {
    if (isLimit(error)) traces[Math.abs(data)]!.problems.push(`an attempt failed with ${error}`);
  };
  let spawned = 0;
  const spawn = (): Host => {
    const [name, address] = [`worker${++spawned}`, `198.51.100.${spawned}`];
    const process = new SimulatedProcess(scheduler, name, address);
    const host: Host = { process, faults: [], drains: [] };
    const releases = [releaseOf(spawned, false), releaseOf(spawned, true)];
    host.process.after(0, async () => {
      const own = await poll(() => cluster.connect(), { everyMs: 1000, deadlineMs: Infinity });
      const children = own.queue<Child, string>(CHILDREN);
      host.workers = releases.map((release) =>
        own.queue<number>(release.hasDefaults ? RETRIED : PARENTS).work((job) => {
          if (job.data < 0) return restartFirst(job);
          const program = programs[job.data]!;
          const mayOutlastDrain = walk(program).some(([{ kind }]) => kind === "nested");
          const faults = () => [...host.faults, ...outages, ...mayOutlastDrain ? host.drains : []];
          const mayStart = () => mayOutlastDrain || !host.isStopping;
          return runProgram(
            program,
            job,
            children,
            traces[job.data]!,
            { faults, mayStart },
            release,
          );
        }, { ...WORKER, ...release.options, onError })
      );
    });
    return host;
  };
  const hosts = [spawn(), spawn()];
  const endMs = performance.now() + FAULTY_MS;
  const disturb = async (at: number): Promise<void> => {
    while (await sleep(random.between(500, 5000)), performance.now() < endMs) {
      const host = hosts[at]!;
      const { process, faults, drains, workers } = host;
      const fault = random.pick(["stop", "stop", "crash", "stall"] as const);
      scheduler.trace(process.name, fault);
      const [startMs, stallMs] = [performance.now(), random.pick([1000, 1.5 * CLAIM_MS])];
      if (fault !== "stop") faults.push({ startMs, endMs: startMs + stallMs });
      else drains.push({ startMs: startMs + DRAIN_MS, endMs: Infinity });
      if (fault === "stall") {
        process.pause();
        await sleep(stallMs).then(() => process.resume());
        continue;
      }
      if (fault === "crash" || workers === undefined) process.kill();
      else {
        process.after(0, () => {
          host.isStopping = true;
          void Promise.all(workers.map((worker) => worker.stop())).then(() => process.kill());
        });
      }
      hosts[at] = spawn();
    }
  };
  const failOver = async (): Promise<void> => {
    await sleep(random.between(0, FAULTY_MS));
    const leader = await cluster.leaderOf(PARENTS);
    const startMs = performance.now();
    leader.kill();
    await nextLeader(cluster, PARENTS, leader);
    outages.push({ startMs, endMs: performance.now() });
    leader.start();
  };

  const [found] = await Promise.all([
    Promise.all(programs.map(async (program, at) => {
      await sleep(at / count * FAULTY_MS);
      const lines = await check(client, program, at, traces);
      return lines.length > 0 || under === "limits" ? lines : await checkTestJob(program, at);
    })),
    ...under === "limits"
      ? [reachLimits(cluster, QUEUES.map((name) => client.queue(name)), endMs)]
      : [...hosts.keys().map(disturb), random.chance(0.5) && failOver()],
  ]);
  for (const { process } of hosts) process.kill();
  const failed = found.filter((lines) => lines.length > 0);
  if (failed.length === 0) return [];
  failed.sort((one, other) => one[0]!.length - other[0]!.length);
  return [`${failed.length} of ${count} programs differ; the smallest:`, ...failed[0]!];
}

async function runChild({ name, durationMs, fails }: Child): Promise<string> {
  await sleep(durationMs);
  if (fails) throw new Error("the child fails");
  return name;
}

/** Hides stand-ins from the check for unused ones: a race may end before a part is reached. */
function optional<Value>(all: Record<string, Value>): Record<string, Value> {
  for (const name of Object.keys(all)) Object.defineProperty(all, name, { enumerable: false });
  return all;
}

/** Runs one program in `testJob`, and returns it and its differences if it has any. */
async function checkTestJob(program: Program, index: number): Promise<string[]> {
  const trace: Trace = { effects: new Map(), runs: [], problems: [] };
  const sends = new Map<string, string>();
  const values: Record<string, string> = {};
  for (const [part, path] of walk(program)) {
    if (part.kind !== "wait") continue;
    if (part.sendAfterMs <= part.timeoutMs) values[path] = "sent";
    sends.set(path, path in values ? "stored" : "late");
  }
  const children = Object.fromEntries(walk(program).map(([, path]) => [path, runChild]));
  const release = releaseOf(0, hasDefaults(index));
  const calm = { faults: () => [], mayStart: () => true };
  const standIns = { values: optional(values), children: optional(children) };
  const result = await testJob(dataOf(index), standIns).run(
    (job) =>
      job.data < 0
        ? restartFirst(job)
        : runProgram(program, job, {} as never, trace, calm, release),
    { ...release.options, retry: { maxAttempts: 100 }, onError() {} },
  ).catch(String);
  const problems = [...trace.problems, ...differences(program, { ...trace, sends, result })];
  return problems.length === 0 ? [] : [JSON.stringify(program), "in testJob", ...problems];
}

/**
 * Adds one job, sends its values, and returns the program and its differences if it has any. A job
 * that dies at its end is rerun: one part must then run afresh, and the others not again.
 */
async function check(client: FelixClient, program: Program, index: number, traces: Trace[]) {
  const queue = client.queue(hasDefaults(index) ? RETRIED : PARENTS);
  const job = await whenAccepted(() => queue.add(dataOf(index), CALL));
  const sends = new Map<string, string>();
  /** Sends the values of the part at `root`, and resolves to the job's result or error. */
  const finish = async (root: string): Promise<unknown> => {
    const sending = walk(program).map(async ([part, path]) => {
      if (part.kind !== "wait" || !isWithin(path, root)) return;
      await sleep(part.sendAfterMs);
      sends.set(path, await whenAccepted(() => job.send(path, "sent", CALL)));
    });
    const result = await job.result(CALL).catch(String);
    await Promise.all(sending);
    return result;
  };
  let [trace, result] = [traces[index]!, await finish("p")];
  const rerun = rerunOf(program, index);
  if (rerun !== undefined && `${result}`.includes(STUCK)) {
    const observed = { ...trace, sends, result: trace.death!.result };
    trace.problems.push(...differences(program, observed));
    // A stalled worker may still add to the earlier trace.
    const effects = new Map([...trace.effects].filter(([name]) => !isWithin(name, rerun)));
    trace = traces[index] = { effects, runs: trace.runs, problems: trace.problems };
    const { calls = [] } = (await job.info({ ...CALL, steps: true }))!;
    const names = calls.map(({ name }) => name).filter((name) => isWithin(name, rerun));
    await job.retry({ ...CALL, rerun: names });
    result = await finish(rerun);
  }
  const problems = [
    ...trace.problems,
    ...differences(program, { ...trace, sends, result }),
  ];
  const { logs = [], steps } = (await job.info({ ...CALL, steps: true }))!;
  // A run that fails or crashes may log its last lines again, as may a step that waits.
  const mayRepeat = rerun !== undefined ||
    [...trace.effects.values()].flat().some(({ fails }) => fails) ||
    trace.runs.some(wasInterrupted) || walk(program).some(([{ kind }]) => kind === "nested");
  const lines = logs.filter(({ attempt }) => attempt === 1).map(({ text }) => text);
  if (!mayRepeat && new Set(lines).size < lines.length) problems.push(`its log is ${lines}`);
  if (problems.length === 0) return [];
  return [JSON.stringify(program), `job ${job.id}`, ...problems, JSON.stringify(steps)];
}
