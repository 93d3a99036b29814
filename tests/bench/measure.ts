// Measures one row against all its contenders in interleaved trials, so background load affects
// them equally. A run that lost records reports the loss instead of figures.

import { sleep } from "../support/poll.ts";
import type { Cell, LoadResult } from "./cell.ts";
import type { Contender, Row } from "./rows.ts";
import { Turns } from "./runner.ts";
import { type LoadKind, NotInstalled, type Session } from "./session.ts";
import { median, spread } from "./statistics.ts";

/** CPU microseconds per record, delivery or request. */
export interface CoreMicroseconds {
  readonly server: number;
  readonly client: number;
}

/** One contender's figures: medians over the trials. */
export interface Figures {
  /**
   * Operations per second; for idle rows, bytes of server memory per connection or subscription.
   */
  readonly rate: number | null;
  readonly p50_ms: number | null;
  readonly p99_ms: number | null;
  readonly core_us_per_record: CoreMicroseconds | null;
  /** The highest rate of the trials divided by the lowest. */
  readonly spread: number;
  readonly trials: number;
  /** Set if the run is invalid: the reason why it has no figures. */
  readonly void?: string;
}

/** Felix's figures divided by another contender's. */
export interface Ratios {
  readonly rate: number | null;
  readonly p50: number | null;
  readonly core_us_server: number | null;
}

export interface RowResult extends Figures {
  readonly row: string;
  readonly unit: string;
  readonly contender: Contender;
  /** The other contenders' figures by name, baselines first. */
  readonly beside: Readonly<Record<string, Figures>>;
  /** Felix's figures divided by each other contender's, by name. */
  readonly ratios: Readonly<Record<string, Ratios>>;
}

/** Runs `use` with a set of server and load processes, which other measurements may share. */
export type WithSession = <T>(use: (session: Session) => Promise<T>) => Promise<T>;

type Trial = Pick<Figures, "rate" | "p50_ms" | "p99_ms" | "core_us_per_record">;

/** Measures `row` `trials` times against everything that is installed. */
export async function measureRow(
  row: Row,
  trials: number,
  withSession: WithSession,
): Promise<RowResult> {
  const turns = new Turns<Contender>([row.ours, ...row.beside]);
  const trialsOf = await turns.run(
    trials,
    (contender) =>
      withSession((session) => measureOnce(session, contender, row.cell)).catch((error) => {
        if (error instanceof NotInstalled) error.message = `not installed: ${error.message}`;
        throw error;
      }),
  );
  return assemble(row, (each) => summarize(trialsOf(each), turns.failures.get(each)));
}

function assemble(row: Row, figures: (contender: Contender) => Figures): RowResult {
  const ours = figures(row.ours);
  const beside = Object.fromEntries(row.beside.map((other) => [other, figures(other)]));
  const ratios = Object.fromEntries(
    Object.entries(beside).map(([name, other]) => [name, compare(ours, other)]),
  );
  return { row: row.name, unit: row.unit, contender: row.ours, ...ours, beside, ratios };
}

/** Which load generator drives `cell` against `contender`. */
function loadFor(contender: Contender, cell: Cell): LoadKind {
  if (cell.kind === "python" || cell.kind === "idle") return cell.kind;
  switch (contender) {
    case "felix":
    case "felix (fsync)":
      return "felix";
    case "jetstream (fsync)":
    case "jetstream (fsync 2 min)":
      return "jetstream";
    case "redis":
    case "redis (fsync)":
    case "redis (fsync 1 s)":
      return cell.kind === "cache" ? "redis" : "redis_stream";
    case "raw (fsync)":
      return "raw";
    case "disk (fsync)":
    case "disk":
      return "disk";
    case "least":
      throw new TypeError("the least broker serves published clients only");
    default:
      return contender;
  }
}

async function measureOnce(
  session: Session,
  contender: Contender,
  cell: Cell,
): Promise<Trial> {
  const server = await session.server(contender);
  const load = await session.load(loadFor(contender, cell));
  await load.ask({ op: "prepare", cell, target: server.target });
  try {
    if (cell.kind === "idle") await sleep(cell.settleMs);
    const before = { server: server.cpuMicroseconds(), client: load.cpuMicroseconds() };
    const memory = server.residentBytes();
    const result = await load.ask<LoadResult>({ op: "run" });
    if (result.completed < result.expected) {
      throw new TypeError(`lost ${result.expected - result.completed} of ${result.expected}`);
    }
    const each = (microseconds: number) => microseconds / result.completed;
    const core_us_per_record = {
      server: each(server.cpuMicroseconds() - before.server),
      client: each(load.cpuMicroseconds() - before.client),
    };
    const { p50Ms: p50_ms, p99Ms: p99_ms } = result;
    if (cell.kind === "idle") {
      await sleep(cell.settleMs);
      const rate = (server.residentBytes() - memory) / cell.count;
      return { rate, p50_ms: null, p99_ms: null, core_us_per_record: null };
    }
    const rate = result.completed / (result.elapsedMs / 1000);
    return { rate, p50_ms, p99_ms, core_us_per_record };
  } finally {
    await load.ask({ op: "finish" });
  }
}

/** Returns the medians over the trials. If `why` gives a failure reason, returns no figures. */
export function summarize(trials: readonly Trial[], why?: string): Figures {
  if (why !== undefined || trials.length === 0) {
    const nothing = { rate: null, p50_ms: null, p99_ms: null, core_us_per_record: null };
    return { ...nothing, spread: 1, trials: 0, void: why ?? "not measured" };
  }
  const middle = (pick: (trial: Trial) => number | null | undefined) => median(trials.map(pick));
  const server = middle((trial) => trial.core_us_per_record?.server);
  const client = middle((trial) => trial.core_us_per_record?.client);
  return {
    rate: middle((trial) => trial.rate),
    p50_ms: middle((trial) => trial.p50_ms),
    p99_ms: middle((trial) => trial.p99_ms),
    core_us_per_record: server === null || client === null ? null : { server, client },
    spread: spread(trials.map(({ rate }) => rate ?? 0)),
    trials: trials.length,
  };
}

/** Divides `ours` by `theirs`; a ratio is `null` if either figure is missing. */
export function compare(ours: Figures, theirs: Figures): Ratios {
  const ratio = (a: number | null | undefined, b: number | null | undefined): number | null =>
    a === null || b === null || a === undefined || b === undefined || b === 0 ? null : a / b;
  return {
    rate: ratio(ours.rate, theirs.rate),
    p50: ratio(ours.p50_ms, theirs.p50_ms),
    core_us_server: ratio(ours.core_us_per_record?.server, theirs.core_us_per_record?.server),
  };
}
