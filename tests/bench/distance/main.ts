// `deno task bench distance [ROW...] [--smoke]`: latency, publish and replay over TCP behind a
// relay that adds a round trip, beside JetStream and BullMQ. The systems take turns, and a replay
// must return every byte that was published.

import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { keepInFlight, times } from "../load/in_flight.ts";
import { readCommandLine, runBenchmark, table, Turns, UsageError } from "../runner.ts";
import { median } from "../statistics.ts";
import { type System, SYSTEMS } from "./systems.ts";

const SMALL = new Uint8Array(256);
const LARGE = new Uint8Array(16 * 1024);
const BATCH_RECORDS = 64;
const BATCHES_IN_FLIGHT = 16;
const TRIAL_TIMEOUT_MS = 120_000;

const TABLE = table([
  ["row", 6],
  ["system", 10],
  ["latency ms", 11],
  ["publish MB/s", 13],
  ["Felix / this", 13],
  ["replay MB/s", 12],
  ["Felix / this", 13],
]);

async function elapsedMs(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/** Returns the latency in milliseconds, and the rates in MB/s. */
async function measure(system: System, smoke: boolean) {
  const [singles, batches] = smoke ? [3, 2] : [15, 64];
  const latencies: number[] = [];
  while (latencies.length < singles) {
    latencies.push(await elapsedMs(() => system.publish(SMALL, 1)));
  }
  const bytes = batches * BATCH_RECORDS * LARGE.length;
  const publishMs = await elapsedMs(() =>
    keepInFlight(BATCHES_IN_FLIGHT, times(batches), () => system.publish(LARGE, BATCH_RECORDS))
  );
  const replayMs = await elapsedMs(async () => {
    let missingBytes = bytes + singles * SMALL.length;
    for await (const size of system.replay()) if ((missingBytes -= size) <= 0) break;
    if (missingBytes !== 0) throw new RangeError(`the replay lacks ${missingBytes} bytes`);
  });
  return {
    latency: median(latencies)!,
    publish: bytes / publishMs / 1000,
    replay: bytes / replayMs / 1000,
  };
}

await runBenchmark(async (stop) => {
  const { rows, trials, smoke, json, transport } = readCommandLine(Deno.args, {
    usage: "deno task bench distance [ROW...] [--trials N] [--smoke] [--json]",
    rows: (smoke) => (smoke ? [50] : [2, 50, 150]).map((ms) => ({ name: `${ms}ms`, ms })),
    trials: ["trials", 3],
    transport: "tcp",
  });
  if (transport !== "tcp") throw new UsageError("the relay carries only TCP");
  const turns = new Turns(Object.keys(SYSTEMS), stop);
  if (!json) print(TABLE.head);
  for (const { name: row, ms } of rows) {
    const resultsOf = await turns.run(trials, async (name) => {
      await using resources = new AsyncDisposableStack();
      const system = await SYSTEMS[name]!(resources, ms);
      return system && await within(measure(system, smoke), "a trial", TRIAL_TIMEOUT_MS);
    });
    const figure = (system: string, kind: "latency" | "publish" | "replay"): number =>
      median(resultsOf(system).flatMap((result) => result?.[kind] ?? [])) ?? NaN;
    for (const system of turns.contenders) {
      const rates = (["publish", "replay"] as const).flatMap((kind) => [
        figure(system, kind).toFixed(1),
        (figure("Felix", kind) / figure(system, kind)).toFixed(2),
      ]);
      const cells = resultsOf(system)[0]
        ? [figure(system, "latency").toFixed(1), ...rates]
        : [turns.failures.get(system) ?? "not run"];
      const result = { row, system, trials: resultsOf(system), ...turns.voidOf(system) };
      print(json ? JSON.stringify(result) : TABLE.line([row, system, ...cells]));
    }
  }
  return turns.failures.size === 0;
});
