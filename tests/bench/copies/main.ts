// `deno task bench-copies`: publishes that are acknowledged once two brokers of three have them,
// beside streams with one copy, and beside JetStream and Kafka where they are installed.
// Exit code 1 when a run lost a record or failed, 2 for a bad command line. Time never decides.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { UsageError } from "../options.ts";
import { findProgram } from "../load/peer_servers.ts";
import type { Contender } from "./contender.ts";
import { startFelix } from "./felix_cluster.ts";
import { startJetStream } from "./jetstream_cluster.ts";
import { startKafka } from "./kafka_cluster.ts";
import { measureRow, startLoads } from "./measure.ts";
import { type CopiesOptions, parseCopiesOptions } from "./rows.ts";
import { copiesJsonLines, copiesTableHead, copiesTableRow } from "./table.ts";

/** Starts everybody who is installed, ours first; `resources` ends them. */
async function startContenders(
  transport: CopiesOptions["transport"],
  resources: AsyncDisposableStack,
): Promise<Contender[]> {
  const contenders = await startFelix(transport, resources);
  const nats = findProgram("nats-server");
  if (nats === null) console.error("JetStream is left out: nats-server is not installed");
  else {
    for (const always of [false, true]) {
      contenders.push(await startJetStream(nats, always, resources));
    }
  }
  const kafka = await startKafka(resources);
  if (kafka.length === 0) console.error("Kafka is left out: it needs java and .peers/kafka/libs");
  return [...contenders, ...kafka];
}

async function run({ rows, rounds, json, transport }: CopiesOptions): Promise<boolean> {
  const stop = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => stop.abort());
  }
  await using resources = new AsyncDisposableStack();
  // For the load processes.
  Deno.env.set("TEST_TRANSPORT", transport);
  const contenders = await startContenders(transport, resources);
  const loaded = await startLoads(contenders, resources);
  if (!json) console.log(copiesTableHead(contenders));
  let isWhole = true;
  for (const row of rows) {
    const results = await measureRow(row, loaded, rounds, stop.signal);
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
