// `deno task bench mirror [ROW...] [--smoke]`: how fast `felix mirror run` copies a backlog, and
// its peak memory (Linux), beside a JetStream mirror. The clock starts with the target's first
// records, so that no system's start counts, and stops at the backlog's end or after ten seconds.

import { poll, sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { peakResidentBytes } from "../child.ts";
import { readCommandLine, runBenchmark, table, Turns } from "../runner.ts";
import { median } from "../statistics.ts";
import { type Mirror, SYSTEMS, type Workload } from "./systems.ts";

const MIB = 1024 * 1024;
const MAX_TRIAL_MS = 10_000;
const COUNT_EVERY_MS = 50;

const TABLE = table([
  ["row", 12],
  ["system", 18],
  ["records/s", 10],
  ["Felix / this", 13],
  ["peak MiB", 9],
]);

interface Row extends Omit<Workload, "transport"> {
  readonly name: string;
}

function rowsOf(smoke: boolean): Row[] {
  const small = { recordBytes: 256, records: 2 ** 20, shards: 1 };
  const large = { recordBytes: 4096, records: 2 ** 17, shards: 1 };
  if (smoke) return [{ name: "4096-50ms", ...large, records: 2 ** 13, roundTripMs: 50 }];
  return [
    { name: "256-0ms", ...small, roundTripMs: 0 },
    { name: "256-50ms", ...small, roundTripMs: 50 },
    { name: "4096-0ms", ...large, roundTripMs: 0 },
    { name: "4096-50ms", ...large, roundTripMs: 50 },
    { name: "256-shards", ...large, shards: 256, roundTripMs: 0 },
  ];
}

async function measure(mirror: Mirror, records: number) {
  const first = await poll(async () => await mirror.count() || null, { deadlineMs: 120_000 });
  const startMs = performance.now();
  let count = first;
  while (count < records && performance.now() - startMs < MAX_TRIAL_MS) {
    await sleep(COUNT_EVERY_MS);
    count = await mirror.count();
  }
  if (count > records) throw new RangeError(`${count} copies of ${records} records`);
  const perSecond = (count - first) / (performance.now() - startMs) * 1000;
  return { perSecond, peakMib: peakResidentBytes(mirror.pid) / MIB };
}

await runBenchmark(async (stop) => {
  const { rows, trials, json, ...options } = readCommandLine(Deno.args, {
    usage: "deno task bench mirror [ROW...] [--trials N] [--transport quic] [--smoke] [--json]",
    rows: rowsOf,
    trials: ["trials", 3],
    transport: "tcp",
  });
  const turns = new Turns(Object.keys(SYSTEMS), stop);
  if (!json) print(TABLE.head);
  for (const { name: row, ...workload } of rows) {
    const transport = workload.roundTripMs > 0 ? "tcp" : options.transport;
    const resultsOf = await turns.run(trials, async (name) => {
      await using resources = new AsyncDisposableStack();
      const mirror = await SYSTEMS[name]!(resources, { ...workload, transport });
      return mirror && await measure(mirror, workload.records);
    });
    const figure = (system: string, kind: "perSecond" | "peakMib"): number =>
      median(resultsOf(system).flatMap((result) => result?.[kind] ?? [])) ?? NaN;
    for (const system of turns.contenders) {
      const felix = system.endsWith("(fsync)") ? "Felix (fsync)" : "Felix (periodic)";
      const rate = figure(system, "perSecond");
      const ratio = figure(felix, "perSecond") / rate;
      const cells = resultsOf(system)[0]
        ? [rate.toFixed(), ratio.toFixed(2), figure(system, "peakMib").toFixed()]
        : [turns.failures.get(system) ?? "not run"];
      const result = { row, system, trials: resultsOf(system), ...turns.voidOf(system) };
      print(json ? JSON.stringify(result) : TABLE.line([row, system, ...cells]));
    }
  }
  return turns.failures.size === 0;
});
