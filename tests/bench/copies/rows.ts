// The rows and command line of `deno task bench copies`.

import type { AckedCell } from "../cell.ts";
import { readCommandLine, type RunOptions } from "../runner.ts";

/** One row of the table: the same workload for every contender. */
export interface CopiesRow {
  readonly name: string;
  readonly cell: AckedCell;
  /** Number of unmeasured rounds that run first, so that V8 optimizes the code. */
  readonly warmUps: number;
}

export const USAGE = `deno task bench copies [row ...] [--smoke] [--json] [--rounds N]
                       [--transport quic|tcp]

  row         acked-256x64, acked-4096x64, acked-1-256, acked-pipelined-256, paced-256,
              or how several start
  --smoke     everything for a moment, to see that it works; figures mean nothing
  --json      one JSON object a figure
  --rounds N  seconds of each in each row, one in turn with the others (5)
  --transport of Felix, for clients and between brokers (quic)`;

const ROUND_MS = 1000;
const SMOKE_ROUND_MS = 50;

/**
 * The workloads. V8 optimizes a function only after thousands of calls, so a row needs many warm-up
 * rounds unless an earlier row has run the same code.
 */
const ROWS = [
  { name: "acked-256x64", warmUps: 15, cell: { payloadBytes: 256, batch: 64, inFlight: 16 } },
  { name: "acked-4096x64", warmUps: 3, cell: { payloadBytes: 4096, batch: 64, inFlight: 16 } },
  { name: "acked-1-256", warmUps: 15, cell: { payloadBytes: 256, inFlight: 1 } },
  { name: "acked-pipelined-256", warmUps: 3, cell: { payloadBytes: 256, inFlight: 256 } },
  { name: "paced-256", warmUps: 2, cell: { payloadBytes: 256, inFlight: 0, ratePerSecond: 2000 } },
];

/** Reads the command line. @throws {UsageError} */
export function parseCopiesOptions(args: readonly string[]): RunOptions<CopiesRow> {
  const rows = (smoke: boolean) =>
    ROWS.map(({ name, cell, warmUps }): CopiesRow => ({
      name,
      cell: { kind: "acked", ...cell, durationMs: smoke ? SMOKE_ROUND_MS : ROUND_MS },
      warmUps: smoke ? 0 : warmUps,
    }));
  return readCommandLine(args, { usage: USAGE, rows, trials: ["rounds", 5], transport: "quic" });
}
