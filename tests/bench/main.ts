// `deno task bench`: measures each workload (row) and prints Felix next to the machine's upper
// bound and other systems. `deno task bench NAME` runs one of the other benchmarks instead.

import { onSignals } from "@felix/service";
import { print } from "../support/print.ts";
import { ChildFailed, moduleArguments } from "./child.ts";
import { describeMachine } from "./machine.ts";
import { measureRow, type RowResult, type WithSession } from "./measure.ts";
import { BENCHMARKS, type Options, parseOptions } from "./options.ts";
import { jsonLine, markdownPage, TABLE, tableRow } from "./report.ts";
import { runBenchmark } from "./runner.ts";
import { type Certificates, makeCertificates, Session } from "./session.ts";

/**
 * Provides the server and load processes (a session): new ones for each measurement, or shared ones
 * in a smoke run.
 */
class Sessions implements AsyncDisposable {
  readonly #keep: boolean;
  readonly #certificates: Certificates;
  #current: Session | null = null;
  stopped = false;

  constructor(keep: boolean, certificates: Certificates) {
    this.#keep = keep;
    this.#certificates = certificates;
  }

  readonly with: WithSession = async (use) => {
    if (this.stopped) throw new ChildFailed("the run was stopped");
    this.#current ??= new Session(this.#certificates);
    try {
      return await use(this.#current);
    } finally {
      if (!this.#keep) await this.#close();
    }
  };

  /** Stops the open session's processes and prevents new sessions. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.stopped = true;
    await this.#close();
  }

  async #close(): Promise<void> {
    const session = this.#current;
    this.#current = null;
    await session?.[Symbol.asyncDispose]();
  }
}

async function measureRows(options: Options, stop: AbortSignal): Promise<RowResult[]> {
  await using resources = new AsyncDisposableStack();
  const folder = await Deno.makeTempDir({ prefix: "felix-bench-" });
  resources.defer(() => Deno.remove(folder, { recursive: true }));
  const sessions = resources.use(new Sessions(options.smoke, await makeCertificates(folder)));
  stop.addEventListener("abort", () => void sessions[Symbol.asyncDispose]());
  if (!options.json) print(TABLE.head);
  const results: RowResult[] = [];
  for (const row of options.rows) {
    const result = await measureRow(row, options.trials, sessions.with);
    if (stop.aborted) break;
    results.push(result);
    print(options.json ? jsonLine(result) : tableRow(result));
  }
  return results;
}

/** Whether Felix's run of a workload failed; a missing optional program is not a failure. */
function failed(result: RowResult): boolean {
  return result.void !== undefined && !result.void.startsWith("not installed");
}

async function run(stop: AbortSignal): Promise<boolean> {
  const options = parseOptions(Deno.args);
  // The load generator processes inherit this variable, which selects their transport.
  Deno.env.set("TEST_TRANSPORT", options.transport);
  const results = await measureRows(options, stop);
  if (results.length < options.rows.length) return false;
  if (options.write !== null) {
    const date = new Date().toISOString().slice(0, 10);
    const run = { trials: options.trials, date };
    await Deno.writeTextFile(options.write, markdownPage(results, await describeMachine(), run));
  }
  const voided = results.filter(failed);

  if (voided.length > 0 && !options.json) {
    print(`\nvoid: ${voided.map(({ row }) => row).join(", ")}`);
  }
  return voided.length === 0;
}

const [name = "", ...rest] = Deno.args;
const module = BENCHMARKS.get(name);
if (module === undefined) await runBenchmark(run);
else {
  const child = new Deno.Command(Deno.execPath(), { args: moduleArguments(module, rest) }).spawn();
  onSignals({ SIGINT: () => child.kill("SIGINT"), SIGTERM: () => child.kill("SIGTERM") });
  Deno.exit((await child.status).code);
}
