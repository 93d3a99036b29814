// The queue benchmark's table. Two columns give Felix's figure divided by that line's: one for
// Felix's built-in worker, and one for polls of a single job (pipelined with the ack, if measured).
// Both use the Felix run that has the same durability level as the line.

import { formatMs, formatRate } from "../report.ts";
import { table } from "../runner.ts";
import type { QueueResult } from "./measure.ts";

export const QUEUE_TABLE = table([
  ["row", 9],
  ["", 46],
  ["jobs", 7],
  ...["jobs/s", "p50 ms", "p99 ms", "worker /", "polls /"].map((name) => [name, 9] as const),
]);
const { line } = QUEUE_TABLE;

/** Felix's figure divided by `result`'s: the rate, or the median latency if there is no rate. */
function ratio(ours: QueueResult | undefined, result: QueueResult): string {
  if (ours === undefined || ours === result) return "";
  const [one, other] = result.rate === null
    ? [ours.p50_ms, result.p50_ms]
    : [ours.rate, result.rate];
  return one === null || other === null ? "-" : `${(one / other).toFixed(2)}x`;
}

/** Formats one workload's results, a line per system. Felix's are named `felix, HOW (...)`. */
export function queueTableRow(results: readonly QueueResult[]): string {
  const ours = (how: string, synced: QueueResult["synced"]): QueueResult | undefined =>
    results.find((each) => each.queue.startsWith(`felix, ${how} `) && each.synced === synced);
  return results.map((result, index) => {
    const start = [index === 0 ? result.row : "", result.queue];
    if (result.void !== undefined) return `${line(start)} ${result.void}`;
    const repeated = result.repeated === 0 ? "" : `  ${result.repeated} redelivered`;
    return line([
      ...start,
      result.jobs.toLocaleString("en-US"),
      formatRate(result.rate, "jobs"),
      formatMs(result.p50_ms),
      formatMs(result.p99_ms),
      ratio(ours("worker", result.synced), result),
      ratio(ours("polls of 1 with", result.synced) ?? ours("polls of 1", result.synced), result),
    ]) + repeated;
  }).join("\n");
}
