// Measures one workload (row) of the replication benchmark. The systems (contenders) alternate in
// rounds of a second, so background load affects them equally, and ratios are taken within a round.
// A system that lost an ack reports the reason instead of figures.

import type { LoadResult } from "../cell.ts";
import { Child, cpuMicroseconds } from "../child.ts";
import { type RunOptions, Turns } from "../runner.ts";
import { median } from "../statistics.ts";
import type { Contender } from "./contender.ts";
import type { CopiesRow } from "./rows.ts";

export interface Round {
  /** Records per second. */
  readonly rate: number;
  /** The leader's CPU time per record, in microseconds; `null` if the leader changed. */
  readonly leaderMicros: number | null;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  readonly p999Ms: number | null;
}

export interface Loaded {
  readonly contender: Contender;
  readonly load: Child;
}

/** The measured rounds of one system (contender) under one workload (row). */
export interface CopiesResult {
  readonly row: string;
  readonly contender: string;
  readonly rounds: readonly Round[];
  /** Set if the run is invalid: the reason why it has no figures. */
  readonly void?: string;
}

/** Starts the load processes. Disposing `resources` stops them. */
export async function startLoads(
  contenders: readonly Contender[],
  resources: AsyncDisposableStack,
): Promise<Loaded[]> {
  const loaded = contenders.map((contender) => {
    const { load } = contender;
    const child = typeof load === "string" ? Child.module(load) : new Child(load);
    return { contender, load: resources.use(child) };
  });
  for (const { load } of loaded) await load.answer();
  return loaded;
}

async function measureOnce({ contender, load }: Loaded): Promise<Round> {
  const leader = await contender.leader();
  const before = cpuMicroseconds(leader);
  const { completed, expected, elapsedMs, p50Ms, p99Ms, p999Ms = null } = await load.ask<
    LoadResult
  >({
    op: "run",
  });
  const used = cpuMicroseconds(leader) - before;
  if (completed !== expected) throw new TypeError(`${completed} of ${expected} acknowledged`);
  const isSame = await contender.leader() === leader;
  return {
    rate: completed / elapsedMs * 1000,
    leaderMicros: isSame ? used / completed : null,
    p50Ms,
    p99Ms,
    p999Ms,
  };
}

/** Measures `row`, running each contender once per round. */
export async function measureRow(
  { name, cell, warmUps }: CopiesRow,
  loaded: readonly Loaded[],
  { trials }: RunOptions<CopiesRow>,
  stop: AbortSignal,
): Promise<CopiesResult[]> {
  const turns = new Turns(loaded, stop);
  await turns.run(1, async ({ contender, load }) => {
    await load.ask({ op: "prepare", cell, target: await contender.target() });
  });
  await turns.run(warmUps, async ({ contender, load }) => {
    // Warm up only the JavaScript load generators: Go needs no warm-up, and Kafka's does its own.
    if (typeof contender.load === "string") await load.ask({ op: "run" });
  });
  const roundsOf = await turns.run(trials, measureOnce);
  await turns.run(1, ({ load }) => load.ask({ op: "finish" }));
  return loaded.map((each) => ({
    row: name,
    contender: each.contender.name,
    rounds: roundsOf(each),
    ...turns.voidOf(each),
  }));
}

/** The median of `pick` over the rounds. */
export function middle(
  { rounds }: CopiesResult,
  pick: (round: Round) => number | null,
): number | null {
  return median(rounds.map(pick));
}

/** The median over the rounds of `one`'s figure divided by `other`'s; `null` if one is missing. */
export function ratio(
  one: CopiesResult,
  other: CopiesResult | undefined,
  pick: (round: Round) => number | null,
): number | null {
  return median(one.rounds.flatMap((round, index) => {
    const beside = other?.rounds[index];
    const above = pick(round);
    const below = beside === undefined ? null : pick(beside);
    return above === null || below === null || below === 0 ? [] : [above / below];
  }));
}
