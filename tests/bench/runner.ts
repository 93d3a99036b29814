// Code shared by all benchmarks: the command line, interleaved trials, tables and the exit code.
// Only a lost record or an error fails a run, never a slow result.
// deno-lint-ignore-file no-console -- prints usage errors

import { onSignals } from "@felix/service";
import { parseArgs, stripVTControlCharacters } from "node:util";

/** An invalid command line; the message includes the usage. */
export class UsageError extends Error {
  override readonly name = "UsageError";
  readonly code = "usage";
}

/** The options of every benchmark that has rows. */
export interface RunOptions<Row> {
  readonly rows: readonly Row[];
  readonly smoke: boolean;
  readonly json: boolean;
  readonly trials: number;
  /** How the TypeScript client reaches the broker. */
  readonly transport: "quic" | "tcp";
}

export interface Syntax<Row> {
  readonly usage: string;
  readonly rows: (smoke: boolean) => readonly Row[];
  /** The name of the flag that sets the number of trials, and its default without `--smoke`. */
  readonly trials: readonly [option: string, count: number];
  readonly transport: "quic" | "tcp";
  /** Further options; their values are returned in `values`. */
  readonly options?: Readonly<Record<string, { type: "boolean" | "string" }>>;
}

/** Parses a command line before anything is started. @throws {UsageError} */
export function readCommandLine<Row extends { readonly name: string }>(
  args: readonly string[],
  syntax: Syntax<Row>,
): RunOptions<Row> & { readonly values: Readonly<Record<string, unknown>> } {
  const [flag, text] = [{ type: "boolean" }, { type: "string" }] as const;
  const [count, defaultCount] = syntax.trials;
  const options: NonNullable<Syntax<Row>["options"]> = {
    smoke: flag,
    json: flag,
    transport: text,
    [count]: text,
    ...syntax.options,
  };
  try {
    const { values, positionals } = parseArgs({ args: [...args], options, allowPositionals: true });
    const { transport = syntax.transport } = values;
    if (transport !== "quic" && transport !== "tcp") {
      throw new UsageError(`--transport is quic or tcp, not ${transport}`);
    }
    const [smoke, json] = [values["smoke"] === true, values["json"] === true];
    const trials = Number(values[count] ?? (smoke ? 1 : defaultCount));
    if (!Number.isInteger(trials) || trials < 1) {
      throw new UsageError(`--${count} is a positive integer, not ${values[count]}`);
    }
    const rows = selectRows(syntax.rows(smoke), positionals);
    return { rows, smoke, json, trials, transport, values };
  } catch (error) {
    throw new UsageError(`${(error as Error).message}\n\n${syntax.usage}`);
  }
}

/** Selects rows by exact name, or else by prefix. Returns all rows if `names` is empty. */
function selectRows<Row extends { readonly name: string }>(all: readonly Row[], names: string[]) {
  const wanted = names.flatMap((name) => {
    const rows = all.filter((row) => row.name.startsWith(name));
    if (rows.length > 0) return rows.find((row) => row.name === name) ?? rows;
    throw new UsageError(`no row ${name}; rows:\n${all.map((row) => `  ${row.name}`).join("\n")}`);
  });
  return all.filter((row) => names.length === 0 || wanted.includes(row));
}

/** Runs contenders in turn, so that other load on the machine affects them equally. */
export class Turns<Contender> {
  /** The error message of each failed contender, which is skipped from then on. */
  readonly failures = new Map<Contender, string>();

  constructor(readonly contenders: readonly Contender[], readonly stop?: AbortSignal) {}

  /**
   * Calls `run` `count` times per contender. Returns a lookup of results (empty after a failure).
   */
  async run<Result>(
    count: number,
    run: (contender: Contender) => Promise<Result>,
  ): Promise<(contender: Contender) => Result[]> {
    const results = new Map(this.contenders.map((contender) => [contender, [] as Result[]]));
    for (let trial = 0; trial < count; trial++) {
      for (const [contender, taken] of results) {
        if (this.stop?.aborted || this.failures.has(contender)) continue;
        try {
          taken.push(await run(contender));
        } catch (error) {
          const text = error instanceof Error ? error.message : String(error);
          this.failures.set(contender, stripVTControlCharacters(text).split("\n")[0]!);
        }
      }
    }
    return (contender) => this.failures.has(contender) ? [] : results.get(contender)!;
  }

  /** `{ void: reason }` if the contender failed, for merging into its result; otherwise `{}`. */
  voidOf(contender: Contender): { readonly void?: string } {
    return this.failures.has(contender) ? { void: this.failures.get(contender)! } : {};
  }
}

/** A text table of `[heading, width]` columns: two of labels, then right-aligned figures. */
export function table(columns: readonly (readonly [string, number])[]) {
  const line = (cells: readonly string[]): string =>
    cells.map((cell, at) => cell[at < 2 ? "padEnd" : "padStart"](columns[at]![1])).join(" ")
      .trimEnd();
  const rule = columns.map(([, width]) => "-".repeat(width));
  return { line, head: `${line(columns.map(([heading]) => heading))}\n${line(rule)}` };
}

/**
 * Runs a benchmark and exits: 0 if `run` resolves to true, 2 for a bad command line, otherwise 1.
 * SIGINT and SIGTERM abort `stop`, and `run` then stops its servers.
 */
export async function runBenchmark(run: (stop: AbortSignal) => Promise<boolean>): Promise<never> {
  const stop = new AbortController();
  onSignals({ SIGINT: () => stop.abort(), SIGTERM: () => stop.abort() });
  try {
    Deno.exit(await run(stop.signal) && !stop.signal.aborted ? 0 : 1);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(error.message);
    Deno.exit(2);
  }
}
