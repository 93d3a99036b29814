// `deno task bench failover [EVENT...] [--rounds N] [--transport quic|tcp] [--alone]`: what an
// application sees when one of three servers is frozen, killed or restarted, on default settings.
// An EVENT is the start of a row's name, or `kill`, `suspend` or `terminate`. Every round has a new
// cluster, because a server that fails repeatedly is given no leaders.

import { assert } from "@std/assert";
import { parseArgs } from "node:util";
import { poll, sleep } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { findProgram } from "../load/peer_servers.ts";
import { median } from "../statistics.ts";
import { type Event, type Start, WAIT } from "./contender.ts";
import { felixOver } from "./felix.ts";
import { jetStreamFrom } from "./jetstream.ts";
import { Meter, type Reading } from "./meter.ts";

const EVENTS: readonly Event[] = [
  { name: "quiet", fault: "none", victim: 2, control: 2 },
  { name: "freeze-other", fault: "suspend", victim: 3, control: 2 },
  { name: "freeze-first", fault: "suspend", victim: 1, control: 1 },
  { name: "kill-leader", fault: "kill", victim: 3, control: 2 },
  { name: "kill-control", fault: "kill", victim: 2, control: 2 },
  { name: "restart-1", fault: "terminate", victim: 1, control: 1 },
  { name: "restart-2", fault: "terminate", victim: 2, control: 3 },
  { name: "restart-3", fault: "terminate", victim: 3, control: 3 },
];
const COLUMNS = ["publish", "get", "put", "job", "subscriber", "bystander", "new client"] as const;
const CALL_EVERY_MS = 100;
const CONNECT_EVERY_MS = 1000;
const WARM_UP_MS = 2000;
/** How long the calls are observed after the event. */
const OBSERVE_MS = { min: 3000, max: 20_000 };

/** Returns a reading for each column. */
async function measureRound(start: Start, event: Event): Promise<Reading[]> {
  await using resources = new AsyncDisposableStack();
  let meters = COLUMNS.map(() => new Meter());
  const meterOf = (column: typeof COLUMNS[number]): Meter => meters[COLUMNS.indexOf(column)]!;
  const hasRecovered = (): boolean => meters.every((meter) => meter.read().hasRecovered);
  const contender = await start(
    event,
    (column, sentMs) => meterOf(column).succeeded(sentMs),
    resources,
  );
  for (const column of COLUMNS) {
    if (column === "subscriber") continue;
    const call = () => meterOf(column).time(contender.calls[column], column === "job");
    const everyMs = column === "new client" ? CONNECT_EVERY_MS : CALL_EVERY_MS;
    resources.adopt(setInterval(call, everyMs), clearInterval);
  }
  await sleep(WARM_UP_MS);
  await poll(hasRecovered, { ...WAIT, what: "steady calls" });
  assert(
    await contender.isArranged(),
    `server ${event.victim} does not lead as ${event.name} needs`,
  );
  meters = COLUMNS.map(() => new Meter());
  if (event.fault !== "none") await contender[event.fault]();
  const endMs = performance.now() + OBSERVE_MS.max;
  await sleep(OBSERVE_MS.min);
  while (!hasRecovered() && performance.now() < endMs) await sleep(CALL_EVERY_MS);
  return meters.map((meter) => meter.read());
}

function cellOf(rounds: readonly Reading[]): string {
  const seconds = (field: "pauseMs" | "slowestMs"): string =>
    (median(rounds.map((round) => round[field]))! / 1000).toFixed(1);
  const failed = rounds.reduce((sum, round) => sum + round.failed, 0);
  const bound = rounds.every(({ hasRecovered }) => hasRecovered) ? "" : ">";
  return `${bound}${seconds("pauseMs")} / ${seconds("slowestMs")}${
    failed > 0 ? ` (${failed})` : ""
  }`;
}

function printRow(cells: readonly string[]): void {
  print(`| ${cells.join(" | ")} |`);
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "5" },
    transport: { type: "string" },
    alone: { type: "boolean" },
  },
});
const events = EVENTS.filter(({ name, fault }) =>
  positionals.length === 0 || positionals.some((word) => word === fault || name.startsWith(word))
);
assert(events.length > 0, `the events are ${EVENTS.map(({ name }) => name).join(", ")}`);
const systems = new Map<string, Start>();
if (values.transport !== "tcp") systems.set("Felix, QUIC", felixOver("quic"));
if (values.transport !== "quic") systems.set("Felix, TCP", felixOver("tcp"));
const nats = values.alone ? null : findProgram("nats-server");
if (nats !== null) systems.set("JetStream", jetStreamFrom(nats));
else if (!values.alone) print("JetStream is left out, because nats-server is not installed.");

print(
  `Seconds, medians of ${values.rounds}: the longest time without a success / the slowest call.`,
);
print("In parentheses: the failed calls of all rounds. With >, a round ended before recovery.\n");
printRow(["event", "system", ...COLUMNS]);
printRow(["---", "---", ...COLUMNS.map(() => "---:")]);
for (const event of events) {
  for (const [system, start] of systems) {
    const rounds: Reading[][] = [];
    while (rounds.length < Number(values.rounds)) rounds.push(await measureRound(start, event));
    const cells = COLUMNS.map((_, at) => cellOf(rounds.map((round) => round[at]!)));
    printRow([event.name, system, ...cells]);
  }
}
