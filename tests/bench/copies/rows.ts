// What `deno task bench-copies` measures and with what it is called: rows, their length, options.

import { parseArgs } from "node:util";
import type { AckedCell } from "../cell.ts";
import { UsageError } from "../options.ts";

/** One row of the table: the same thing asked of everybody. */
export interface CopiesRow {
  readonly name: string;
  readonly cell: AckedCell;
  /** Unmeasured rounds before it, in which JavaScript is compiled. */
  readonly warmUps: number;
}

/** How to run. */
export interface CopiesOptions {
  readonly rows: readonly CopiesRow[];
  readonly rounds: number;
  readonly json: boolean;
  readonly transport: "quic" | "tcp";
}

/** Shown with every usage error. */
export const USAGE = `deno task bench-copies [row ...] [--smoke] [--json] [--rounds N]
                       [--transport quic|tcp]

  row         acked-256x64, acked-4096x64, acked-1-256, acked-pipelined-256, paced-256,
              or how several start
  --smoke     everything for a moment, to see that it works; figures mean nothing
  --json      one JSON object a figure
  --rounds N  seconds of each in each row, one in turn with the others (5)
  --transport of Felix, for clients and between brokers (quic)`;

const ROUND_MS = 1000;
const SMOKE_ROUND_MS = 50;

/** V8 optimizes a function after thousands of calls; later rows reuse the code of earlier ones. */
const ROWS = [
  { name: "acked-256x64", warmUps: 15, cell: { payloadBytes: 256, batch: 64, inFlight: 16 } },
  { name: "acked-4096x64", warmUps: 3, cell: { payloadBytes: 4096, batch: 64, inFlight: 16 } },
  { name: "acked-1-256", warmUps: 15, cell: { payloadBytes: 256, inFlight: 1 } },
  { name: "acked-pipelined-256", warmUps: 3, cell: { payloadBytes: 256, inFlight: 256 } },
  { name: "paced-256", warmUps: 2, cell: { payloadBytes: 256, inFlight: 0, ratePerSecond: 2000 } },
];

/** Reads the command line. @throws {UsageError} */
export function parseCopiesOptions(args: readonly string[]): CopiesOptions {
  const flag = { type: "boolean", default: false } as const;
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        smoke: flag,
        json: flag,
        rounds: { type: "string" },
        transport: { type: "string" },
      },
    });
    const { smoke, json, transport = "quic" } = values;
    if (transport !== "quic" && transport !== "tcp") {
      throw new UsageError(`--transport is quic or tcp, not ${transport}`);
    }
    const rounds = Number(values.rounds ?? (smoke ? 1 : 5));
    if (!Number.isInteger(rounds) || rounds < 1) throw new UsageError(`no count: ${values.rounds}`);
    const unknown = positionals.find((name) => !ROWS.some((row) => row.name.startsWith(name)));
    if (unknown !== undefined) throw new UsageError(`no row ${unknown}`);
    const isWanted = ({ name }: { name: string }): boolean =>
      positionals.length === 0 || positionals.some((start) => name.startsWith(start));
    const durationMs = smoke ? SMOKE_ROUND_MS : ROUND_MS;
    const rows = ROWS.filter(isWanted).map(({ name, cell, warmUps }): CopiesRow => ({
      name,
      cell: { kind: "acked", ...cell, durationMs },
      warmUps: smoke ? 0 : warmUps,
    }));
    return { rows, rounds, json, transport };
  } catch (error) {
    throw new UsageError(`${error instanceof Error ? error.message : error}\n\n${USAGE}`);
  }
}
