// `deno task bench queue`: adding jobs, draining a backlog, and the latency of one job to a waiting
// consumer. Compared with BullMQ on Redis and pg-boss on PostgreSQL, if installed.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { runBenchmark } from "../runner.ts";
import { findContenders } from "./contenders.ts";
import { measureRow } from "./measure.ts";
import { measureOf, parseQueueOptions } from "./rows.ts";
import { QUEUE_TABLE, queueTableRow } from "./table.ts";

async function run(stop: AbortSignal): Promise<boolean> {
  const options = parseQueueOptions(Deno.args);
  const { rows, smoke, json, trials, queues } = options;
  Deno.env.set("TEST_TRANSPORT", options.transport);
  const { contenders, missing } = findContenders();
  for (const { name, program } of missing) {
    console.error(`${name} is left out: ${program} is not installed`);
  }
  if (!json) console.log(QUEUE_TABLE.head);
  let isWhole = true;
  for (const row of rows) {
    const asked = contenders
      .filter(({ name, kinds }) =>
        kinds.includes(row.kind) && queues.some((text) => name.includes(text))
      )
      .map((contender) => ({ contender, measure: measureOf(row, contender, smoke) }));
    const results = await measureRow(row.name, asked, trials, stop);
    if (stop.aborted) return false;
    isWhole &&= results.every((result) => result.void === undefined);
    const lines = results.map((result) => JSON.stringify(result)).join("\n");
    console.log(json ? lines : queueTableRow(results));
  }
  return isWhole;
}

await runBenchmark(run);
