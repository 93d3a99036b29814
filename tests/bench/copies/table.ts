// Formats the replication benchmark as a table or JSON lines. Each contender's durability guarantee
// is printed with its figures.

import { formatMs, formatRate, formatRatio } from "../report.ts";
import { table } from "../runner.ts";
import type { Contender } from "./contender.ts";
import { type CopiesResult, middle, ratio, type Round } from "./measure.ts";

const ROW_WIDTH = 19;
const { head, line } = table([
  ["row", ROW_WIDTH],
  ["", 21],
  ["records/s", 10],
  ["/ jetstream", 11],
  ["/ synced", 9],
  ["/ kafka", 8],
  ["/ bare", 7],
  ["p50 ms", 8],
  ["p99 ms", 8],
  ["p99.9 ms", 8],
  ["leader s/M", 11],
]);

const rateOf = ({ rate }: Round): number => rate;
const leaderOf = ({ leaderMicros }: Round): number | null => leaderMicros;

export function copiesTableHead(contenders: readonly Contender[]): string {
  const width = Math.max(...contenders.map(({ name }) => name.length));
  return [
    "on disk when a record is acknowledged:",
    ...contenders.map(({ name, durability }) => `  ${name.padEnd(width)}  ${durability}`),
    "JetStream has its JavaScript client, except where the name says Go",
    "/ synced: JetStream with fsync; / kafka (with fsync) and / bare: with as many replicas",
    "leader s/M: CPU seconds of the leader's process for a million records",
    "",
    head,
  ].join("\n");
}

function named(results: readonly CopiesResult[], name: string): CopiesResult | undefined {
  return results.find(({ contender }) => contender === name);
}

/** The name of the Kafka setup to compare `contender` with: fsync on, same number of replicas. */
function kafkaFor(contender: string): string {
  return contender.endsWith("one copy") ? "kafka, one copy" : "kafka, synced";
}

function bareFor(contender: string): string {
  return contender.endsWith("one copy") ? "bare, one copy" : "bare";
}

/** The leader's CPU cost of a replicated record, relative to an unreplicated one. */
function copying(results: readonly CopiesResult[], name: string): string {
  const copied = named(results, name);
  return formatRatio(copied ? ratio(copied, named(results, `${name}, one copy`), leaderOf) : null);
}

export function copiesTableRow(results: readonly CopiesResult[]): string {
  const lines = results.map((result, index) => {
    const start = [index === 0 ? result.row : "", result.contender];
    if (result.void !== undefined) return `${line(start)} ${result.void}`;
    const against = (name: string): string =>
      result.contender === name ? "" : formatRatio(ratio(result, named(results, name), rateOf));
    return line([
      ...start,
      formatRate(middle(result, rateOf), "records"),
      against("jetstream"),
      against("jetstream, synced"),
      against(kafkaFor(result.contender)),
      against(bareFor(result.contender)),
      formatMs(middle(result, ({ p50Ms }) => p50Ms)),
      formatMs(middle(result, ({ p99Ms }) => p99Ms)),
      formatMs(middle(result, ({ p999Ms }) => p999Ms)),
      middle(result, leaderOf)?.toFixed(2) ?? "-",
    ]);
  });
  const text = `leader's CPU per record, replicated / unreplicated: ${copying(results, "felix")}` +
    ` (bare: ${copying(results, "bare")})`;
  return [...lines, `${" ".repeat(ROW_WIDTH + 1)}${text}`].join("\n");
}

/** One JSON object for each contender of a row. */
export function copiesJsonLines(results: readonly CopiesResult[]): string {
  return results.map((result) =>
    JSON.stringify({
      row: result.row,
      contender: result.contender,
      rate: middle(result, rateOf),
      to_jetstream: ratio(result, named(results, "jetstream"), rateOf),
      to_jetstream_synced: ratio(result, named(results, "jetstream, synced"), rateOf),
      to_kafka_synced: ratio(result, named(results, kafkaFor(result.contender)), rateOf),
      to_jetstream_synced_go: ratio(result, named(results, "jetstream, synced, Go"), rateOf),
      to_bare: ratio(result, named(results, bareFor(result.contender)), rateOf),
      p50_ms: middle(result, ({ p50Ms }) => p50Ms),
      p99_ms: middle(result, ({ p99Ms }) => p99Ms),
      p999_ms: middle(result, ({ p999Ms }) => p999Ms),
      leader_us_per_record: middle(result, leaderOf),
      ...(result.void === undefined ? {} : { void: result.void }),
    })
  ).join("\n");
}
