// `deno task bench-queue`: adding jobs, working through a backlog, and the way of one job to a
// waiting consumer; beside BullMQ on Redis and pg-boss on PostgreSQL, where they are installed.
// Exit code 1 when a run lost a job or failed, 2 for a bad command line. Time never decides.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { UsageError } from "../options.ts";
import { findContenders } from "./contenders.ts";
import { measureRow } from "./measure.ts";
import { measureOf, parseQueueOptions, type QueueOptions } from "./rows.ts";
import { queueTableHead, queueTableRow } from "./table.ts";

async function run(options: QueueOptions): Promise<boolean> {
  const { rows, smoke, json, trials, queues } = options;
  Deno.env.set("TEST_TRANSPORT", options.transport);
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => stop.abort());
  }
  const { contenders, missing } = findContenders();
  for (const { name, program } of missing) {
    console.error(`${name} is left out: ${program} is not installed`);
  }
  if (!json) console.log(queueTableHead());
  let isWhole = true;
  for (const row of rows) {
    const asked = contenders
      .filter(({ name, kinds }) =>
        kinds.includes(row.kind) && queues.some((text) => name.includes(text))
      )
      .map((contender) => ({ contender, measure: measureOf(row, contender, smoke) }));
    const results = await measureRow(row.name, asked, trials, stop.signal);
    if (stop.signal.aborted) return false;
    isWhole &&= results.every((result) => result.void === undefined);
    const lines = results.map((result) => JSON.stringify(result)).join("\n");
    console.log(json ? lines : queueTableRow(results));
  }
  return isWhole;
}

try {
  Deno.exit(await run(parseQueueOptions(Deno.args)) ? 0 : 1);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  Deno.exit(2);
}
