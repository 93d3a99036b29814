// `deno task bench-runtimes`: what the client costs in Node and Bun, over TCP,
// beside Deno. The client is the one that npm installs; needs `deno task package` and npm.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { run } from "../../../deploy/npm/run.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { median } from "../statistics.ts";

const TRIALS = 3;
const ROOT = new URL("../../../", import.meta.url);
const LOAD = new URL("load.mjs", import.meta.url).pathname;

interface Figures {
  /** Records a second, in batches of 64. */
  readonly published: number;
  /** Microseconds of a record, one after the other. */
  readonly alone: number;
}

await using folder = await temporaryFolder();
const { version } = JSON.parse(await Deno.readTextFile(new URL("package.json", ROOT)));
const packages = [`${ROOT.pathname}dist/felix-${version}.tgz`, "bun@1"];
await run("npm", ["install", "--silent", ...packages], folder.path);
const modules = `${folder.path}/node_modules`;
const client = `file://${modules}/@felix/felix/dist/felix/lib/client/mod.js`;
const runtimes: Readonly<Record<string, readonly string[]>> = {
  Deno: [Deno.execPath(), "run", "--no-config", "--unstable-net", "-A"],
  Node: ["node"],
  Bun: [`${modules}/.bin/bun`],
};

console.log("records of 256 B in memory\n\n       batches of 64, records/s   one in flight, us");
for (const [name, [command = "", ...args]] of Object.entries(runtimes)) {
  const trials: Figures[] = [];
  for (let trial = 0; trial < TRIALS; trial++) {
    await using broker = await DevBroker.start();
    const load = [...args, LOAD, client, `${broker.state}/dev.json`];
    trials.push(JSON.parse(await run(command, load, folder.path)));
  }
  const published = median(trials.map((trial) => trial.published)) ?? 0;
  const alone = median(trials.map((trial) => trial.alone)) ?? 0;
  console.log(
    name.padEnd(6),
    Math.round(published).toLocaleString("en").padStart(18),
    alone.toFixed(0).padStart(22),
  );
}
