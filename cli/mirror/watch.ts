// Reports on running relays: a page for Prometheus, and progress for a terminal (spec/mirror.md
// §6). Both include what other relays of the same mirror have saved.

import { duration } from "../output/text.ts";
import type { Clock } from "./cluster.ts";
import type { MirrorState } from "./state.ts";
import { shardsOf, totalLag, worstLagMs } from "./status.ts";

const PROGRESS_MS = 2000;
/** A mirror whose lag is below this has caught up. Its measurements are a few seconds old. */
const CAUGHT_UP_MS = 10_000;

/** What is watched of a relay. */
export interface Watched {
  /** `null` until the relay has reached both clusters. */
  readonly state: MirrorState | null;
  readonly copiedRecords: number;
}

const METRICS = {
  felix_mirror_started: ["gauge", "1 once the relay has reached the source and the target."],
  felix_mirror_lag_seconds: ["gauge", "Age of the last moment at which the copy was complete."],
  felix_mirror_lag_offsets: ["gauge", "Offsets of the source that are yet to be read."],
  felix_mirror_stopped_shards: ["gauge", "Shards that have stopped."],
  felix_mirror_shard_stopped: ["gauge", "1 for each shard that has stopped, with the reason."],
  felix_mirror_missed_offsets_total: ["counter", "Removed offsets that a shard has skipped."],
  felix_mirror_copied_records_total: ["counter", "Records that this relay has written."],
} as const;

type Labels = Readonly<Record<string, string | number>>;
type Sample = readonly [name: keyof typeof METRICS, value: number, labels?: Labels];

/** The metrics of relays, by the name of their target, in Prometheus's text format. */
export function metricsPage(
  relays: ReadonlyMap<string, Watched>,
  startedMs: number,
  nowMs: number,
): string {
  const lines = new Map(
    Object.entries(METRICS).map(([name, [type, help]]) => {
      return [name, [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`]];
    }),
  );
  for (const [stream, relay] of relays) {
    for (const [name, value, labels] of samplesOf(relay, startedMs, nowMs)) {
      lines.get(name)?.push(`${name}{${labelText({ stream, ...labels })}} ${value}`);
    }
  }
  return `${[...lines.values()].flat().join("\n")}\n`;
}

function* samplesOf(
  { state, copiedRecords }: Watched,
  startedMs: number,
  nowMs: number,
): Generator<Sample> {
  // A promoted mirror has no lag to alert on.
  if (state?.isPromoted) return;
  const shards = state === null ? [] : shardsOf(state, nowMs);
  // A copy that is not known to have been complete lags at least since this process started.
  const unknownMs = nowMs - startedMs;
  const lagMs = shards.reduce((worst, { lagMs }) => Math.max(worst, lagMs ?? unknownMs), 0);
  yield ["felix_mirror_started", state === null ? 0 : 1];
  yield ["felix_mirror_lag_seconds", (state === null ? unknownMs : lagMs) / 1000];
  yield ["felix_mirror_copied_records_total", copiedRecords];
  if (state === null) return;
  yield ["felix_mirror_lag_offsets", totalLag(state, shards)];
  yield ["felix_mirror_stopped_shards", shards.filter(({ stopped }) => stopped !== null).length];
  for (const { shard, stopped, missed } of shards) {
    if (stopped !== null) yield ["felix_mirror_shard_stopped", 1, { shard, reason: stopped }];
    yield ["felix_mirror_missed_offsets_total", missed, { shard }];
  }
}

function labelText(labels: Labels): string {
  return Object.entries(labels).map(([name, value]) => {
    return `${name}="${`${value}`.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n")}"`;
  }).join(",");
}

/** Prints a relay's progress while it catches up, and one line when it has, until `signal`. */
export async function showProgress(
  relay: Watched,
  clock: Clock,
  signal: AbortSignal,
  print: (line: string) => void,
): Promise<void> {
  let printed = "";
  for (;;) {
    await clock.sleep(PROGRESS_MS, signal);
    if (signal.aborted) return;
    const { state, copiedRecords } = relay;
    if (state === null) continue;
    const shards = shardsOf(state, clock.nowMs()).filter(({ stopped }) => stopped === null);
    if (shards.length === 0) continue;
    const lagMs = worstLagMs(shards);
    const lag = totalLag(state, shards);
    const hasCaughtUp = lagMs < CAUGHT_UP_MS && (lag === 0 || printed === "caught up");
    const counts = `${copiedRecords} records copied, ${lag} offsets to go`;
    const line = hasCaughtUp || lagMs < PROGRESS_MS ? "caught up" : counts;
    // During an outage the counts stand still, and the relay reports why.
    if (line === printed) continue;
    printed = line;
    print(line === counts && lagMs < Infinity ? `${line}, ${duration(lagMs)} behind` : line);
  }
}
