// `deno task bench runtimes`: ingest and fan-out over QUIC and TCP, from Deno, Node and Bun, in one
// run. The client is the one that npm installs; needs `deno task package` and npm. The runtimes
// take turns, and ratios are medians of those within a round, since the machine's speed varies.

import { run } from "../../../deploy/npm/run.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { LOSSLESS } from "../session.ts";
import { median } from "../statistics.ts";

const WARM_UPS = 2;
const ROUNDS = 9;
const WORKS = ["ingest 256 B", "ingest 4 KiB", "fan-out 256 B", "fan-out 4 KiB", "one in flight"];
const ROOT = new URL("../../../", import.meta.url);
const LOAD = new URL("load.mjs", import.meta.url).pathname;

await using resources = new AsyncDisposableStack();
const { path } = resources.use(await temporaryFolder());

/** Installs a package into a folder of its own; returns its `node_modules`. */
async function install(specifier: string): Promise<string> {
  const folder = await Deno.makeTempDir({ dir: path });
  await run("npm", ["install", "--silent", "--prefix", folder, specifier], folder);
  return `${folder}/node_modules`;
}

const { version } = JSON.parse(await Deno.readTextFile(new URL("package.json", ROOT)));
const modules = await install(`${ROOT.pathname}dist/felix-${version}.tgz`);
const client = `file://${modules}/@felix/felix/dist/felix/lib/client/mod.js`;
const deno = [Deno.execPath(), "run", "--no-config", "--unstable-net", "-A"];

async function start(name: string, transport: string, [command = "", ...flags]: string[]) {
  const broker = resources.use(await DevBroker.start({ env: LOSSLESS }));
  const args = [...flags, LOAD, client, `${broker.state}/dev.json`, transport];
  const load = resources.use(new Child({ command, args, cwd: path }));
  /** The rate of each round, indexed by workload. */
  const rates = WORKS.map((): number[] => []);
  return { name, load, rates };
}

const quic = await start("Deno, QUIC", "quic", deno);
const tcp = await start("Deno, TCP", "tcp", deno);
const others = [
  await start("Node, TCP", "tcp", [`${await install("node@26")}/.bin/node`]),
  await start("Bun, TCP", "tcp", [`${await install("bun@1")}/.bin/bun`]),
];
const contenders = [quic, tcp, ...others];

for (const [at, work] of WORKS.entries()) {
  for (let round = -WARM_UPS; round < ROUNDS; round++) {
    for (const { load, rates } of contenders) {
      const { rate } = await load.ask<{ rate: number }>({ work });
      if (round >= 0) rates[at]!.push(rate);
    }
  }
}

function printRow(name: string, cells: readonly string[]): void {
  print(name.padEnd(20) + cells.map((cell) => cell.padStart(15)).join(""));
}

function printRatios(name: string, above: typeof tcp, below: typeof tcp): void {
  const ratios = above.rates.map((rates, at) =>
    rates.map((rate, round) => rate / below.rates[at]![round]!)
  );
  printRow(name, ratios.map((each) => median(each)!.toFixed(2)));
}

printRow("a second", WORKS);
for (const { name, rates } of contenders) {
  printRow(name, rates.map((each) => Math.round(median(each)!).toLocaleString("en")));
}
printRatios("TCP / QUIC", tcp, quic);
for (const other of others) printRatios(other.name.replace(", TCP", " / Deno"), other, tcp);
