// `deno task bench copies`: publishes acknowledged by two of three brokers, compared with
// unreplicated streams, a baseline without Felix, and JetStream and Kafka if installed.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { runBenchmark } from "../runner.ts";
import { startOthers } from "./contenders.ts";
import { startFelix } from "./felix_cluster.ts";
import { measureRow, startLoads } from "./measure.ts";
import { parseCopiesOptions } from "./rows.ts";
import { copiesJsonLines, copiesTableHead, copiesTableRow } from "./table.ts";

async function run(stop: AbortSignal): Promise<boolean> {
  const options = parseCopiesOptions(Deno.args);
  const { rows, json, transport } = options;
  await using resources = new AsyncDisposableStack();
  // The load processes inherit this variable.
  Deno.env.set("TEST_TRANSPORT", transport);
  const contenders = [...await startFelix(transport, resources), ...await startOthers(resources)];
  const loaded = await startLoads(contenders, resources);
  if (!json) console.log(copiesTableHead(contenders));
  let isWhole = true;
  for (const row of rows) {
    const results = await measureRow(row, loaded, options, stop);
    if (stop.aborted) return false;
    isWhole &&= results.every((result) => result.void === undefined);
    console.log(json ? copiesJsonLines(results) : copiesTableRow(results));
  }
  return isWhole;
}

await runBenchmark(run);
