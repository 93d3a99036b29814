// The rows, volumes and command line of `deno task bench queue`.

import { readCommandLine, type RunOptions } from "../runner.ts";
import type { Contender } from "./contenders.ts";
import type { QueueMeasure } from "./task.ts";

/** One row of the table: the same workload for every contender. */
export interface QueueRow {
  readonly name: string;
  readonly kind: QueueMeasure["kind"];
  /** Concurrent consumers; 0 if the workload has none. */
  readonly consumers: number;
}

export interface QueueOptions extends RunOptions<QueueRow> {
  /** Selects the queues whose name contains one of these strings. */
  readonly queues: readonly string[];
}

export const USAGE = `deno task bench queue [row ...] [--smoke] [--json] [--trials N] [--queue TEXT]
                      [--transport tcp|quic]

  row         add, work-1, work-8, work-64, handlers (of 5 ms, on four workers), latency; of
              delayed jobs: delay (adding), fire (all due at once), timers (lateness); or the start
              of several
  --transport of our client (tcp, as in Node)
  --smoke     everything for a moment, to see that it works; figures mean nothing
  --json      one JSON object a figure
  --trials N  median of N runs of each with fresh processes (1)
  --queue T   only queues with T in their name; several with commas`;

const ROWS: readonly QueueRow[] = [
  { name: "add", kind: "add", consumers: 0 },
  ...[1, 8, 64].map((consumers) => ({
    name: `work-${consumers}`,
    kind: "work" as const,
    consumers,
  })),
  { name: "handlers", kind: "handlers", consumers: 0 },
  { name: "latency", kind: "latency", consumers: 1 },
  ...(["delay", "fire", "timers"] as const).map((kind) => ({ name: kind, kind, consumers: 0 })),
];

const ADDED = 50_000;
const HANDLED = 20_000;
const FIRED = 20_000;
const TIMERS = 2000;
const LATENCY_JOBS = 500;
/** Job count for a queue that polls every half second; more would take minutes. */
const POLLED_JOBS = 50;
const SMOKE_JOBS = 64;
const SMOKE_LATENCY_JOBS = 4;

/** Reads the command line. @throws {UsageError} */
export function parseQueueOptions(args: readonly string[]): QueueOptions {
  const { values, ...options } = readCommandLine(args, {
    usage: USAGE,
    rows: () => ROWS,
    trials: ["trials", 1],
    transport: "tcp",
    options: { queue: { type: "string" } },
  });
  return { ...options, queues: String(values["queue"] ?? "").split(",") };
}

export function measureOf(row: QueueRow, contender: Contender, smoke: boolean): QueueMeasure {
  const { kind, consumers } = row;
  if (kind === "work") return { kind, consumers, jobs: smoke ? SMOKE_JOBS : contender.backlog };
  if (kind !== "latency") {
    const jobs = { add: ADDED, delay: ADDED, fire: FIRED, timers: TIMERS, handlers: HANDLED }[kind];
    return { kind, jobs: smoke ? SMOKE_JOBS : jobs };
  }
  const jobs = contender.use.notify ? LATENCY_JOBS : POLLED_JOBS;
  return { kind, jobs: smoke ? SMOKE_LATENCY_JOBS : jobs };
}
