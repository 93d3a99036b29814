// `deno task bench output [ROW...] [--smoke]`: what the output of jobs and their final runs cost
// the broker. This process adds the jobs and reads their output, and a child process runs them.

import type { JobHandle, QueueHandle } from "@felix/client";
import { assertEquals } from "@std/assert";
import { connectTo, optionsFor } from "../../support/dev_client.ts";
import { poll, sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { Child, cpuMicroseconds } from "../child.ts";
import { readCommandLine, runBenchmark, type RunOptions } from "../runner.ts";
import { median, Samples } from "../statistics.ts";
import type { Answer, Token, WorkerTask } from "./worker.ts";

const USAGE = `deno task bench output [tokens] [on-end] [--smoke] [--json] [--trials N]
                       [--transport tcp|quic]`;
const QUEUE = "answers";
const TOKENS_PER_SECOND = 50;
const ADD_BATCH = 500;
const TRIVIAL_CONCURRENCY = 64;
/** A job writes for `marginMs` longer than is measured, because the jobs do not start at once. */
const FULL = { streams: 1000, measuredMs: 10_000, marginMs: 5000, trivialJobs: 20_000 };
const SMOKE = { streams: 20, measuredMs: 500, marginMs: 1000, trivialJobs: 1000 };

type Figures = Readonly<Record<string, number | null>>;
type Options = Pick<RunOptions<Row>, "smoke" | "transport">;

interface Row {
  readonly name: string;
  measure(options: Options): Promise<Figures>;
  describe(figure: (name: string, digits?: number) => string): string;
}

/** Starts a broker, a worker and a client, which `resources` stops. */
async function start(
  resources: AsyncDisposableStack,
  { transport }: Options,
  work: Pick<WorkerTask, "kind" | "concurrency">,
) {
  const namespaces = [{ name: "default", streams: [{ name: QUEUE, durable: true }] }];
  const catalog = { tenants: [{ id: "t1", namespaces }] };
  const broker = resources.use(await DevBroker.start({ durable: true, catalog }));
  const client = resources.use(await connectTo(broker, { transport }));
  const task: WorkerTask = { options: { ...optionsFor(broker), transport }, queue: QUEUE, ...work };
  const worker = resources.use(Child.module("output/worker.ts", [JSON.stringify(task)]));
  const finished = async (jobs: number): Promise<void> => {
    assertEquals(await worker.ask({ jobs }), { finished: jobs }, "each job runs once");
  };
  await finished(0);
  return { client, finished, cpuMicros: () => cpuMicroseconds(broker.pid) };
}

/** Reads a job's output to its end, and passes on the lag of each token. */
async function read(
  job: JobHandle,
  tokens: number,
  onToken: (lagMs: number, index: number) => void,
) {
  let next = 0;
  for await (const item of job.output<Token>()) {
    if (item.type === "end" && item.state === "completed" && next === tokens) return;
    if (item.type !== "chunk" || item.data[0] !== next) {
      throw new Error(`job ${job.id} has ${JSON.stringify(item)} in the place of token ${next}`);
    }
    onToken(Date.now() - item.data[1], next++);
  }
}

async function measureTokens(options: Options): Promise<Figures> {
  const { streams, measuredMs, marginMs } = options.smoke ? SMOKE : FULL;
  await using resources = new AsyncDisposableStack();
  const work = { kind: "tokens", concurrency: streams } as const;
  const { client, finished, cpuMicros } = await start(resources, options, work);
  const everyMs = 1000 / TOKENS_PER_SECOND;
  const data: Answer = { tokens: (measuredMs + marginMs) / everyMs, everyMs };
  const jobs = await client.queue(QUEUE).addMany(Array(streams).fill({ data }));
  const lags = new Samples();
  let begun = 0;
  let received = 0;
  const onToken = (lagMs: number, index: number): void => {
    if (index === 0) begun++;
    received++;
    lags.add(lagMs);
  };
  const measure = async (): Promise<Figures> => {
    await poll(() => begun === streams, { what: "a token of each job", everyMs: 20 });
    await sleep(marginMs / 5);
    const microsBefore = cpuMicros();
    const startMs = performance.now();
    lags.clear();
    received = 0;
    await sleep(measuredMs);
    const tookMs = performance.now() - startMs;
    const corePercent = (cpuMicros() - microsBefore) / tookMs / 10;
    const { p50Ms, p99Ms } = lags.summary();
    return { jobs: streams, tokensPerSecond: 1000 * received / tookMs, corePercent, p50Ms, p99Ms };
  };
  const reading = jobs.map((job) => read(job, data.tokens, onToken));
  const [figures] = await Promise.all([measure(), ...reading]);
  await finished(streams);
  return figures;
}

async function isEmpty(queue: QueueHandle): Promise<boolean> {
  return Object.values(await queue.counts()).every((count) => count === 0);
}

/** The broker's CPU time for one trivial job, from its add to its last ack, in microseconds. */
async function microsPerJob(options: Options, kind: "plain" | "on-end"): Promise<number> {
  const { trivialJobs } = options.smoke ? SMOKE : FULL;
  await using resources = new AsyncDisposableStack();
  const work = { kind, concurrency: TRIVIAL_CONCURRENCY };
  const { client, finished, cpuMicros } = await start(resources, options, work);
  const queue = client.queue(QUEUE);
  const last = kind === "plain" ? queue : client.queue(QUEUE, { group: "workers.end" });
  const run = async (round: number): Promise<void> => {
    for (let added = 0; added < trivialJobs; added += ADD_BATCH) {
      await queue.addMany(Array(ADD_BATCH).fill({ data: 1 }));
    }
    await finished(round * trivialJobs);
    await poll(() => isEmpty(last), { what: "the last acks", everyMs: 20 });
  };
  await run(1);
  const microsBefore = cpuMicros();
  await run(2);
  return (cpuMicros() - microsBefore) / trivialJobs;
}

async function measureOnEnd(options: Options): Promise<Figures> {
  const plainMicros = await microsPerJob(options, "plain");
  const onEndMicros = await microsPerJob(options, "on-end");
  return { plainMicros, onEndMicros, multiple: onEndMicros / plainMicros };
}

const ROWS: readonly Row[] = [
  {
    name: "tokens",
    measure: measureTokens,
    describe: (figure) =>
      `${figure("jobs")} jobs, ${figure("tokensPerSecond")} tokens a second: ` +
      `${figure("corePercent")} % of a core (goal: under 33); ` +
      `lag p50 ${figure("p50Ms")} ms (goal: under 300), p99 ${figure("p99Ms")} ms`,
  },
  {
    name: "on-end",
    measure: measureOnEnd,
    describe: (figure) =>
      `${figure("onEndMicros")} µs of broker CPU a job, and ${figure("plainMicros")} µs without ` +
      `onEnd: ${figure("multiple", 2)} times (goal: at most 2.5)`,
  },
];

await runBenchmark(async (stop) => {
  const syntax = {
    usage: USAGE,
    rows: () => ROWS,
    trials: ["trials", 3],
    transport: "tcp",
  } as const;
  const options = readCommandLine(Deno.args, syntax);
  for (const row of options.rows) {
    const trials: Figures[] = [];
    while (trials.length < options.trials) {
      if (stop.aborted) return false;
      trials.push(await row.measure(options));
    }
    const medians = Object.fromEntries(
      Object.keys(trials[0]!).map((name) => [name, median(trials.map((trial) => trial[name]))]),
    );
    const text = row.describe((name, digits = 0) => medians[name]?.toFixed(digits) ?? "-");
    print(options.json ? JSON.stringify({ row: row.name, ...medians }) : `${row.name}: ${text}`);
  }
  return true;
});
