// `deno task bench-runtimes`: ingest and fan-out over QUIC and TCP, from Deno, Node and Bun, in one
// run. The client is the one that npm installs; needs `deno task package` and npm.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { run } from "../../../deploy/npm/run.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { LOSSLESS } from "../session.ts";
import { median } from "../statistics.ts";

const TRIALS = 3;
const ROOT = new URL("../../../", import.meta.url);
const LOAD = new URL("load.mjs", import.meta.url).pathname;

/** Records or deliveries a second, by the name of the work. */
type Rates = Readonly<Record<string, number>>;

await using folder = await temporaryFolder();
const { version } = JSON.parse(await Deno.readTextFile(new URL("package.json", ROOT)));
const packages = [`${ROOT.pathname}dist/felix-${version}.tgz`, "bun@1"];
await run("npm", ["install", "--silent", ...packages], folder.path);
const modules = `${folder.path}/node_modules`;
const client = `file://${modules}/@felix/felix/dist/felix/lib/client/mod.js`;
const deno = [Deno.execPath(), "run", "--no-config", "--unstable-net", "-A"];
const contenders = [
  { name: "Deno, QUIC", runtime: deno, transport: "quic" },
  { name: "Deno, TCP", runtime: deno, transport: "tcp" },
  { name: "Node, TCP", runtime: ["node"], transport: "tcp" },
  { name: "Bun, TCP", runtime: [`${modules}/.bin/bun`], transport: "tcp" },
].map((contender) => ({ ...contender, trials: [] as Rates[] }));

// Taking turns spreads the machine's noise over all of them.
for (let trial = 0; trial < TRIALS; trial++) {
  for (const { runtime: [command = "", ...args], transport, trials } of contenders) {
    await using broker = await DevBroker.start({ env: LOSSLESS });
    const load = [...args, LOAD, client, `${broker.state}/dev.json`, transport];
    trials.push(JSON.parse(await run(command, load, folder.path)));
  }
}

const works = Object.keys(contenders[0]!.trials[0]!);
const printRow = (name: string, cells: readonly string[]): void =>
  console.log(name.padEnd(16) + cells.map((cell) => cell.padStart(15)).join(""));
const [quic = [], tcp = [], node = []] = contenders.map(({ name, trials }, index) => {
  if (index === 0) printRow("a second", works);
  const rates = works.map((work) => median(trials.map((rates) => rates[work]!)) ?? 0);
  printRow(name, rates.map((rate) => Math.round(rate).toLocaleString("en")));
  return rates;
});
printRow("TCP / QUIC", tcp.map((rate, index) => (rate / quic[index]!).toFixed(2)));
printRow("Node / Deno", node.map((rate, index) => (rate / tcp[index]!).toFixed(2)));
