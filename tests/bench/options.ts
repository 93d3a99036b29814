// The command line of the benchmark. Rule: a word that is neither an option nor a row (or the start
// of rows' names) is refused with the list of rows, before anything is started.

import { parseArgs } from "node:util";
import { FULL, isPeer, type Row, rows, SMOKE } from "./rows.ts";

/** What to run and how to print it. */
export interface Options {
  readonly rows: readonly Row[];
  readonly smoke: boolean;
  readonly json: boolean;
  readonly trials: number;
  /** How the TypeScript client reaches the broker. */
  readonly transport: "quic" | "tcp";
  /** Markdown file to write the results to. */
  readonly write: string | null;
  /** Leave out peers and the published client even where they are installed. */
  readonly alone: boolean;
}

/** The command line cannot be understood; `message` says why and what would. */
export class UsageError extends Error {
  override readonly name = "UsageError";
  readonly code = "usage";
}

/** Shown with every usage error. */
export const USAGE = `deno task bench [row ...] [--smoke] [--json] [--trials N] [--alone]
                [--transport quic|tcp] [--write FILE]

  row           a row's name, or the start of several: fanout-10, cache-get
  --smoke       every row for a moment, to see that it works; figures mean nothing
  --json        one JSON object a row
  --trials N    median of N runs of each row with fresh processes (3; smoke 1)
  --alone       without NATS, Redis and the published Python client
  --transport   of the TypeScript client (quic); raw ceilings and Python always use QUIC
  --write FILE  the results with machine and versions as a Markdown page`;

const FULL_TRIALS = 3;

/** Reads the command line. @throws {UsageError} */
export function parseOptions(args: readonly string[]): Options {
  const { values, positionals: names } = readWords(args);
  const { smoke, json, alone, write = null, transport = "quic" } = values;
  if (transport !== "quic" && transport !== "tcp") {
    throw new UsageError(`--transport is quic or tcp, not ${transport}\n\n${USAGE}`);
  }
  const trials = values.trials === undefined ? null : positiveInteger(values.trials);
  const selected = selectRows(rows(smoke ? SMOKE : FULL), names);
  return {
    rows: alone ? selected.filter(needsNothing).map(withoutPeers) : selected,
    smoke,
    json,
    alone,
    trials: trials ?? (smoke ? 1 : FULL_TRIALS),
    write,
    transport,
  };
}

function withoutPeers(row: Row): Row {
  return { ...row, beside: row.beside.filter((contender) => !isPeer(contender)) };
}

function needsNothing(row: Row): boolean {
  return row.cell.kind !== "python";
}

/** The rows that are named, or whose names begin with a given word; all without names. */
function selectRows(all: readonly Row[], names: readonly string[]): Row[] {
  for (const name of names) {
    if (!all.some((row) => row.name.startsWith(name))) {
      const list = all.map((row) => `  ${row.name}`).join("\n");
      throw new UsageError(`no row ${name}; rows:\n${list}`);
    }
  }
  const exact = new Set(all.map((row) => row.name));
  const wanted = (row: Row) =>
    names.length === 0 ||
    names.some((name) => exact.has(name) ? row.name === name : row.name.startsWith(name));
  return all.filter(wanted);
}

function positiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) {
    throw new UsageError(`a positive number is due, not ${text}\n\n${USAGE}`);
  }
  return value;
}

function readWords(args: readonly string[]) {
  const flag = { type: "boolean", default: false } as const;
  const text = { type: "string" } as const;
  const options = {
    smoke: flag,
    json: flag,
    alone: flag,
    trials: text,
    write: text,
    transport: text,
  };
  try {
    return parseArgs({ args: [...args], options, allowPositionals: true });
  } catch (error) {
    throw new UsageError(`${(error as Error).message}\n\n${USAGE}`);
  }
}
