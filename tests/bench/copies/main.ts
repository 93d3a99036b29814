// `deno task bench-copies`: publishes that are acknowledged once two brokers of three have them,
// beside streams with one copy, a bare baseline, and JetStream and Kafka where they are installed.
// Exit code 1 when a run lost a record or failed, 2 for a bad command line. Time never decides.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { UsageError } from "../options.ts";
import { startOthers } from "./contenders.ts";
import { startFelix } from "./felix_cluster.ts";
import { measureRow, startLoads } from "./measure.ts";
import { type CopiesOptions, parseCopiesOptions } from "./rows.ts";
import { copiesJsonLines, copiesTableHead, copiesTableRow } from "./table.ts";

async function run(options: CopiesOptions): Promise<boolean> {
  const { rows, json, transport } = options;
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => stop.abort());
  }
  await using resources = new AsyncDisposableStack();
  // For the load processes.
  Deno.env.set("TEST_TRANSPORT", transport);
  const contenders = [...await startFelix(transport, resources), ...await startOthers(resources)];
  const loaded = await startLoads(contenders, resources);
  if (!json) console.log(copiesTableHead(contenders));
  let isWhole = true;
  for (const row of rows) {
    const results = await measureRow(row, loaded, options, stop.signal);
    if (stop.signal.aborted) return false;
    isWhole &&= results.every((result) => result.void === undefined);
    console.log(json ? copiesJsonLines(results) : copiesTableRow(results));
  }
  return isWhole;
}

try {
  Deno.exit(await run(parseCopiesOptions(Deno.args)) ? 0 : 1);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(error.message);
  Deno.exit(2);
}
