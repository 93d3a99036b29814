// `deno task bench views [ROW...] [--smoke]`: groups, pages, loads of one subject and publishes
// with ids, beside the peers that are installed. In each round, the systems take turns.

import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { readCommandLine } from "../runner.ts";
import { median } from "../statistics.ts";
import { countOf, felix, kafka, nats, redis, type Row, slowViews } from "./view_systems.ts";

const ROWS: readonly Row[] = [
  { name: "shard", work: "group", records: 50_000, subjects: 1000, ordered: "shard" },
  {
    name: "50ms-shard",
    work: "group",
    records: 50_000,
    subjects: 0,
    ordered: "shard",
    roundTripMs: 50,
  },
  { name: "subject-1", work: "group", records: 50_000, subjects: 1, ordered: true },
  { name: "subject-20", work: "group", records: 50_000, subjects: 20, ordered: true },
  { name: "subject-1000", work: "group", records: 50_000, subjects: 1000, ordered: true },
  { name: "no-subjects", work: "group", records: 3000, subjects: 0, ordered: true },
  { name: "64-handlers", work: "group", records: 20_000, subjects: 1000, handlers: 64 },
  { name: "256-handlers", work: "group", records: 20_000, subjects: 1000, handlers: 256 },
  { name: "plain", work: "group", records: 50_000, subjects: 1000 },
  { name: "filtered", work: "filter", records: 1_000_000, subjects: 100 },
  { name: "read", work: "read", records: 50_000, subjects: 1000 },
  { name: "ids", work: "ids", records: 20_000, subjects: 1000 },
  { name: "load-30k", work: "load", records: 30_000, subjects: 3000 },
  { name: "load-10m", work: "load", records: 10_000_000, subjects: 1_000_000 },
];

const { rows, trials, transport, values } = readCommandLine<Row>(Deno.args, {
  usage: "deno task bench views [ROW...] [--rounds N] [--bytes N] [--acks periodic] [--smoke]",
  rows: (smoke) => smoke ? ROWS.map((row) => ({ ...row, records: 1000 })) : ROWS,
  trials: ["rounds", 5],
  transport: "tcp",
  options: { acks: { type: "string" }, bytes: { type: "string" } },
});
print("Records, or loads, per second. In parentheses: Felix divided by the peer.");
for (const row of rows) {
  await using resources = new AsyncDisposableStack();
  const payload = new Uint8Array(Number(values["bytes"] ?? (row.work === "load" ? 16 : 256)));
  const setup = { resources, row, payload, transport, acks: `${values["acks"] ?? "on_commit"}` };
  const systems = row.handlers
    ? await slowViews(setup)
    : [await felix(setup), await nats(setup), await redis(setup), await kafka(setup)]
      .filter((system) => system !== null);
  const rates = systems.map((): number[] => []);
  // The first round warms up.
  for (let round = 0; round <= trials; round++) {
    for (const [at, { name, run, count = countOf(row) }] of systems.entries()) {
      const startMs = performance.now();
      await within(run(`view${round}`), `a round of ${name}`, 300_000);
      if (round > 0) rates[at]!.push(count * 1000 / (performance.now() - startMs));
    }
  }
  const cells = rates.map((own, at) => {
    const ratio = median(own.map((rate, round) => rates[0]![round]! / rate))!.toFixed(2);
    const text = `${systems[at]!.name} ${Math.round(median(own)!).toLocaleString("en")}/s`;
    return at === 0 ? text.padEnd(20) : `${text} (${ratio})`.padEnd(30);
  });
  print(row.name.padEnd(16) + cells.join("").trimEnd());
}
