// The command line of the default benchmark, and the names of the other benchmarks.

import { FULL, isPeer, type Row, rows, SMOKE } from "./rows.ts";
import { readCommandLine, type RunOptions } from "./runner.ts";

/** Maps NAME in `deno task bench NAME` to its module. No name may be a prefix of a row name. */
export const BENCHMARKS: ReadonlyMap<string, string> = new Map([
  ...["copies", "compare", "everyday", "http", "kafka", "output", "workflows"]
    .map((name) => [name, `${name}/main.ts`] as const),
  ["bullmq", "bullmq.ts"],
  ["chat", "chat/main.ts"],
  ["subjects", "subjects/main.ts"],
  ["views", "subjects/views.ts"],
  ["memory-limit", "memory_limit.ts"],
  ["million-timers", "queue/million_timers.ts"],
  ["idle-queues", "queue/idle_queues.ts"],
  ["cache-start", "../cluster/cache_start.ts"],
  ["failover", "failover/main.ts"],
  ["scale", "../cluster/replication/scale.ts"],
]);

export interface Options extends RunOptions<Row> {
  /** Markdown file to write the results to. */
  readonly write: string | null;
}

export const USAGE = `deno task bench [row ...] [--smoke] [--json] [--trials N] [--alone]
                [--transport quic|tcp] [--write FILE]

  row           a row's name, or the start of several: fanout-10, cache-get
  --smoke       every row for a moment, to see that it works; figures mean nothing
  --json        one JSON object a row
  --trials N    median of N runs of each row with fresh processes (3; smoke 1)
  --alone       without NATS, Redis and the published Python client
  --transport   of the TypeScript client (quic); raw ceilings and Python always use QUIC
  --write FILE  the results with machine and versions as a Markdown page

deno task bench NAME [argument ...] runs another benchmark:
  ${[...BENCHMARKS.keys()].join("\n  ")}`;

/** Reads the command line. @throws {UsageError} */
export function parseOptions(args: readonly string[]): Options {
  const { values, ...options } = readCommandLine(args, {
    usage: USAGE,
    rows: (smoke) => rows(smoke ? SMOKE : FULL),
    trials: ["trials", 3],
    transport: "quic",
    options: { alone: { type: "boolean" }, write: { type: "string" } },
  });
  return {
    ...options,
    rows: values["alone"] ? options.rows.filter(needsNothing).map(withoutPeers) : options.rows,
    write: values["write"] as string | undefined ?? null,
  };
}

function withoutPeers(row: Row): Row {
  return { ...row, beside: row.beside.filter((contender) => !isPeer(contender)) };
}

function needsNothing(row: Row): boolean {
  return row.cell.kind !== "python";
}
