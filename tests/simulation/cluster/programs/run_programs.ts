// Runs generated programs on real workers and brokers, which are stopped, killed and stalled at
// random, and compares each job with the interpreter.

import type { FelixClient, GroupWorker } from "@felix/client";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";
import { create, nextLeader } from "../scenarios/scene.ts";
import { type Period, SimulatedProcess } from "../scheduler.ts";
import { type Child, runProgram, StepFailure, type Trace } from "./handler.ts";
import { differences, wasInterrupted } from "./interpreter.ts";
import { generatePrograms, type Program, walk } from "./program.ts";

const [PARENTS, CHILDREN] = ["programs", "parts"];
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
  worker?: GroupWorker;
  isStopping?: true;
}

/** Runs `count` programs; resolves to the differences of the smallest one that has any. */
export async function runPrograms(cluster: SimulatedCluster, count: number): Promise<string[]> {
  const { scheduler, scheduler: { random } } = cluster;
  for (const stream of [PARENTS, CHILDREN]) await create(cluster, "stream", stream);
  const programs = generatePrograms(random.below(2 ** 30), count);
  const traces = programs.map((): Trace => ({ effects: new Map(), runs: [], problems: [] }));
  await using client = await cluster.connect();
  // Crashes must not use up a job's attempts.
  for (const name of [PARENTS, CHILDREN]) await client.queue(name).configure({ attempts: 100 });
  client.queue<Child, string>(CHILDREN).work(async ({ data }) => {
    await sleep(data.durationMs);
    if (data.fails) throw new Error("the child fails");
    return data.name;
  }, { concurrency: 50, onError: () => "deadLetter" });

  // Without a leader, a claim may expire and a drain may end before a step is stored.
  const outages: Period[] = [];
  let spawned = 0;
  const spawn = (): Host => {
    const [name, address] = [`worker${++spawned}`, `198.51.100.${spawned}`];
    const process = new SimulatedProcess(scheduler, name, address);
    const host: Host = { process, faults: [], drains: [] };
    host.process.after(0, async () => {
      const own = await poll(() => cluster.connect(), { everyMs: 1000, deadlineMs: Infinity });
      const children = own.queue<Child, string>(CHILDREN);
      host.worker = own.queue<number>(PARENTS).work((job) => {
        const program = programs[job.data]!;
        const mayOutlastDrain = walk(program).some(([{ kind }]) => kind === "nested");
        const faults = () => [...host.faults, ...outages, ...mayOutlastDrain ? host.drains : []];
        const mayStart = () => mayOutlastDrain || !host.isStopping;
        return runProgram(program, job, children, traces[job.data]!, { faults, mayStart });
      }, { ...WORKER, errors: [StepFailure] });
    });
    return host;
  };
  const hosts = [spawn(), spawn()];
  const endMs = performance.now() + FAULTY_MS;
  const disturb = async (at: number): Promise<void> => {
    while (await sleep(random.between(500, 5000)), performance.now() < endMs) {
      const host = hosts[at]!;
      const { process, faults, drains, worker } = host;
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
      if (fault === "crash" || worker === undefined) process.kill();
      else {
        process.after(0, () => {
          host.isStopping = true;
          void worker.stop().then(() => process.kill());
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
      return await check(client, program, at, traces[at]!);
    })),
    ...hosts.keys().map(disturb),
    random.chance(0.5) && failOver(),
  ]);
  for (const { process } of hosts) process.kill();
  const failed = found.filter((lines) => lines.length > 0);
  if (failed.length === 0) return [];
  failed.sort((one, other) => one[0]!.length - other[0]!.length);
  return [`${failed.length} of ${count} programs differ; the smallest:`, ...failed[0]!];
}

/** Adds one job, sends its values, and returns the program and its differences if it has any. */
async function check(client: FelixClient, program: Program, index: number, trace: Trace) {
  const job = await client.queue(PARENTS).add(index, CALL);
  const sends = new Map<string, string>();
  const sending = walk(program).map(async ([part, path]) => {
    if (part.kind !== "wait") return;
    await sleep(part.sendAfterMs);
    sends.set(path, await job.send(path, "sent", CALL));
  });
  const result = await job.result(CALL).catch(String);
  await Promise.all(sending);
  const problems = [...trace.problems, ...differences(program, { ...trace, sends, result })];
  const { logs = [], steps } = (await job.info({ ...CALL, steps: true }))!;
  // A run that fails or crashes may log its last lines again, as may a step that waits.
  const mayRepeat = [...trace.effects.values()].flat().some(({ fails }) => fails) ||
    trace.runs.some(wasInterrupted) || walk(program).some(([{ kind }]) => kind === "nested");
  const lines = logs.filter(({ attempt }) => attempt === 1).map(({ text }) => text);
  if (!mayRepeat && new Set(lines).size < lines.length) problems.push(`its log is ${lines}`);
  if (problems.length === 0) return [];
  return [JSON.stringify(program), `job ${job.id}`, ...problems, JSON.stringify(steps)];
}
