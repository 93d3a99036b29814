// `deno task bench compare [--plot FILE] [--smoke]`: a table and a plot of streams at full load,
// from one run of Felix over TCP and QUIC and of the installed systems.
// It first prints every replicated row in full. Exit code 1 when a run lost a record or failed.

import { parseArgs } from "node:util";
import { print } from "../../support/print.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startOthers } from "../copies/contenders.ts";
import { startFelix } from "../copies/felix_cluster.ts";
import * as copies from "../copies/measure.ts";
import { parseCopiesOptions } from "../copies/rows.ts";
import { copiesTableHead, copiesTableRow } from "../copies/table.ts";
import { measureRow, type WithSession } from "../measure.ts";
import { type Contender, FULL, rows, SMOKE } from "../rows.ts";
import { runBenchmark } from "../runner.ts";
import { makeCertificates, Session } from "../session.ts";
import { type Comparison, markdownTable, PAIRINGS, plot } from "./comparison.ts";

const TRIALS = 3;
const { values: { smoke = false, plot: plotFile } } = parseArgs({
  options: { smoke: { type: "boolean" }, plot: { type: "string" } },
});
let isWhole = true;

/** Sets the transport for load processes that are started after this call. */
function useTransport(transport: "quic" | "tcp"): void {
  Deno.env.set("TEST_TRANSPORT", transport);
}

async function compareInMemory(stop: AbortSignal): Promise<Comparison[]> {
  await using folder = await temporaryFolder("felix-bench-");
  const certificates = await makeCertificates(folder.path);
  const withSession: WithSession = async (use) => {
    stop.throwIfAborted();
    await using session = new Session(certificates);
    return await use(session);
  };
  const comparisons: Comparison[] = [];
  for (const pairing of PAIRINGS.filter(({ ours }) => ours === undefined)) {
    const row = rows(smoke ? SMOKE : FULL).find(({ name }) => name === pairing.row)!;
    const measure = (transport: "quic" | "tcp", beside: Contender[]) => {
      useTransport(transport);
      return measureRow({ ...row, beside }, smoke ? 1 : TRIALS, withSession);
    };
    const [tcp, quic] = [
      await measure("tcp", [pairing.peer as Contender]),
      await measure("quic", []),
    ];
    isWhole &&= tcp.void === undefined && quic.void === undefined;
    comparisons.push({
      ...pairing,
      tcp: tcp.rate,
      quic: quic.rate,
      theirs: tcp.beside[pairing.peer]?.rate ?? null,
    });
  }
  return comparisons;
}

async function compareDurable(stop: AbortSignal): Promise<Comparison[]> {
  await using resources = new AsyncDisposableStack();
  const loaded: copies.Loaded[] = [];
  for (const transport of ["tcp", "quic"] as const) {
    useTransport(transport);
    const ours = (await startFelix(transport, resources))
      .map((each) => transport === "tcp" ? each : { ...each, name: `QUIC ${each.name}` });
    loaded.push(...await copies.startLoads(ours, resources));
  }
  loaded.push(...await copies.startLoads(await startOthers(resources), resources));
  print(copiesTableHead(loaded.map(({ contender }) => contender)));
  const options = parseCopiesOptions(smoke ? ["--smoke"] : []);
  const results: copies.CopiesResult[] = [];
  for (const row of options.rows) {
    const ofRow = await copies.measureRow(row, loaded, options, stop);
    print(copiesTableRow(ofRow));
    results.push(...ofRow);
  }
  isWhole &&= results.every((result) => result.void === undefined);
  const rateOf = ({ rate }: copies.Round): number => rate;
  return PAIRINGS.filter(({ ours }) => ours !== undefined).map((pairing) => {
    const [tcp, quic, theirs] = [pairing.ours, `QUIC ${pairing.ours}`, pairing.peer]
      .map((name) =>
        results.find(({ row, contender }) => row === pairing.row && contender === name)
      );
    return {
      ...pairing,
      tcp: copies.middle(tcp!, rateOf),
      quic: copies.middle(quic!, rateOf),
      theirs: theirs === undefined ? null : copies.middle(theirs, rateOf),
    };
  });
}

await runBenchmark(async (stop) => {
  const comparisons = await compareInMemory(stop);
  if (!stop.aborted) comparisons.push(...await compareDurable(stop));
  if (stop.aborted) return false;
  print(`\n${markdownTable(comparisons)}`);
  if (plotFile !== undefined) await Deno.writeTextFile(plotFile, plot(comparisons));
  return isWhole;
});
