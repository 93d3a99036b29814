// Kills brokers at random under load: `deno run -A tests/cluster/replication/kills.ts --kills 100
// --seed 7`. The published Python client takes part if available. Exit code 1: a guarantee was
// violated; the history is then in `history-SEED.jsonl`, for `tests/history/check.ts`.

import process from "node:process";
import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { ensurePython, VirtualEnvironmentError } from "../../interop/venv.ts";
import { describeKills, killAtRandom } from "./random_kills.ts";

/** Returns the Python that has the published client, or prints a notice and returns `null`. */
async function findPython(): Promise<string | null> {
  try {
    return await ensurePython();
  } catch (error) {
    if (!(error instanceof VirtualEnvironmentError)) throw error;
    print(`without the published client: ${error.message}`);
    return null;
  }
}

if (import.meta.main) {
  const { values } = parseArgs({
    options: {
      kills: { type: "string", default: "100" },
      seed: { type: "string", default: `${Date.now() % 1_000_000}` },
    },
  });
  const [kills, seed] = [Number(values.kills), Number(values.seed)];
  const options = { kills, seed, python: await findPython(), onKill: print };
  print(`seed ${seed}`);
  const report = await killAtRandom(options);
  print(describeKills(options, report));
  if (report.violations.length > 0) {
    await Deno.writeTextFile(`history-${seed}.jsonl`, ReadableStream.from(report.recorder.text()));
    process.exitCode = 1;
  }
}
