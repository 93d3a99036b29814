// Formats results as a table, a JSON line or a Markdown page. A missing figure is always explained,
// never left blank as if it were zero.

import type { Machine } from "./machine.ts";
import type { Figures, RowResult } from "./measure.ts";
import { type Contender, isPeer } from "./rows.ts";
import { table } from "./runner.ts";

/** Formats `bytes` as KiB, `bytes/s` as MiB/s, and anything else as an integer with commas. */
export function formatRate(rate: number | null, unit: string): string {
  if (rate === null) return "-";
  if (unit === "bytes") return `${(rate / 1024).toFixed(rate < 10_240 ? 1 : 0)} KiB`;
  if (unit === "bytes/s") return `${(rate / 2 ** 20).toFixed(0)} MiB/s`;
  return Math.round(rate).toLocaleString("en-US");
}

/** Milliseconds with three digits after the point. */
export function formatMs(value: number | null): string {
  return value === null ? "-" : value.toFixed(3);
}

function formatCore(figures: Figures): string {
  const core = figures.core_us_per_record;
  return core === null ? "-" : `${core.server.toFixed(2)} + ${core.client.toFixed(2)}`;
}

/** A ratio, such as `1.50x`. */
export function formatRatio(value: number | null | undefined): string {
  return value === null || value === undefined ? "-" : `${value.toFixed(2)}x`;
}

/** The result table. Its last two columns are Felix's figure divided by the figure on that line. */
export const TABLE = table([
  ["row", 26],
  ["", 23],
  ["rate", 14],
  ["p50 ms", 9],
  ["p99 ms", 9],
  ["core us s + c", 16],
  ["spread", 7],
  ["rate", 9],
  ["p50", 9],
]);

/** One entry per contender, Felix first: its name, and its cells or the reason why it has none. */
function linesOf(result: RowResult): [string, string[] | string][] {
  const all: [string, Figures][] = [[result.contender, result], ...Object.entries(result.beside)];
  return all.map(([name, figures], index) => [
    name,
    figures.void ?? [
      formatRate(figures.rate, result.unit),
      formatMs(figures.p50_ms),
      formatMs(figures.p99_ms),
      formatCore(figures),
      figures.spread.toFixed(2),
      index === 0 ? "" : formatRatio(result.ratios[name]?.rate),
      index === 0 ? "" : formatRatio(result.ratios[name]?.p50),
    ],
  ]);
}

export function tableRow(result: RowResult): string {
  return linesOf(result).map(([name, cells], index) => {
    const start = [index === 0 ? result.row : "", name];
    if (typeof cells === "string") return `${TABLE.line(start)} ${cells}`;
    return TABLE.line([...start, ...cells]);
  }).join("\n");
}

/** A row as `--json` prints it, with `beside` split into `ceiling` and `peers`. */
export function jsonLine(result: RowResult): string {
  const beside = Object.entries(result.beside);
  const peers = Object.fromEntries(beside.filter(([name]) => isPeer(name as Contender)));
  const [first] = beside;
  if (first === undefined) return JSON.stringify({ ...result, peers });
  const ratios = { ceiling: result.ratios[first[0]], ...result.ratios };
  return JSON.stringify({ ...result, ceiling: { of: first[0], ...first[1] }, peers, ratios });
}

const EXPLANATION = `\
The full output of \`deno task bench\`. Each row is
measured in one run beside the limit of the machine and beside other systems.

- **felix**: this broker and this client, in separate processes. The rows \`publish-*\`,
  \`cache-get-1\` and \`cache-get-32\` use the published Python client.
- **raw**: the same bytes over bare QUIC with the same processes, without a broker or a client
  library. It is the limit of the QUIC engine.
- **least**: a minimal server that the published client accepts as a broker.
- **nats**: NATS with TLS and its JavaScript client; a batch is that many messages in a row.
- **jetstream**: the same with file storage. Its JavaScript client is the bottleneck of the
  \`durable-*\` rows, so their ratios overstate the difference between the servers.
- **redis**: Redis with TLS, through ioredis with automatic pipelining. Like JetStream it gets
  single records, with as many in flight as Felix has.
- **disk**: the same bytes written to one file in order, or read from it. **log**: the segment log
  without a broker.
- **(fsync)**: a record is fsynced before it is acknowledged. **(fsync 1 s)**, **(fsync 2 min)**:
  within that time.

A rate counts records (ingest, acked), deliveries to each subscriber (fan-out) or requests. The
percentiles of \`x1\` fan-out rows are from publish to delivery with one record in flight; those of
\`x64\` and ingest rows are queueing delay at saturation. Fan-out payloads carry a 16-byte timestamp
on top of their nominal size. "Core us" is the CPU time of the server and the client for one record,
delivery or request. Idle rows are the server's resident memory for each subscription, or each
connection with the 40 streams that the published client keeps open. The last two columns are Felix
divided by that line. With one request in flight, a round trip on one core takes less than half as
long as across two, so compare CPU time as well. A run that lost a record has no figures.`;

export function markdownPage(
  results: readonly RowResult[],
  machine: Machine,
  options: { readonly trials: number; readonly date: string },
): string {
  const versions = Object.entries({ Deno: machine.deno, ...machine.versions })
    .map(([name, version]) => `${name} ${version}`).join(", ");
  return [
    "<!-- deno-fmt-ignore-file -->",
    "",
    "# Benchmark results",
    "",
    EXPLANATION,
    "",
    `Machine: ${machine.cpu}, ${machine.cores} cores, ${machine.memoryGiB} GiB, ` +
    `${machine.system}. Versions: ${versions}.`,
    `Median of ${options.trials} runs with fresh processes on ${options.date}; "spread" is the`,
    "largest rate over the smallest. Written by `deno task bench --write FILE`.",
    "",
    "| row | | rate | p50 ms | p99 ms | core us, server + client | spread | rate | p50 |",
    "| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |",
    ...results.flatMap(markdownRows),
    "",
  ].join("\n");
}

function markdownRows(result: RowResult): string[] {
  return linesOf(result).map(([name, cells], index) => {
    const label = index === 0 ? `\`${result.row}\` (${result.unit})` : "";
    const text = typeof cells === "string"
      ? `${cells.split("\n")[0]} | | | | | |`
      : cells.join(" | ");
    return `| ${label} | ${name} | ${text} |`;
  });
}
