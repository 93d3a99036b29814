// `deno task bench latency [ROW...] [--smoke]`: the median time of a call to an in-memory cache,
// with 32 callers, beside a bare echo of the value's bytes. The control is a second, identical
// broker, so its difference from the first is the noise.

import { provideCertificates } from "../../support/certificates.ts";
import { connectTo } from "../../support/dev_client.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { readCommandLine, runBenchmark, table, Turns } from "../runner.ts";
import { median, Samples } from "../statistics.ts";
import { connectEcho } from "./echo.ts";

interface Row {
  readonly name: string;
  readonly operation: "put" | "get" | "miss";
  readonly bytes: number;
}

interface System {
  readonly name: string;
  prepare(row: Row): Promise<(key: string) => Promise<unknown>>;
}

const KEYS = Array.from({ length: 32 }, (_, at) => `key-${at}`);
const WARM_UPS = 3;
const ROWS: readonly Row[] = [
  ...(["put", "get"] as const).flatMap((operation) =>
    [0, 256, 4096].map((bytes) => ({ name: `${operation}-${bytes}`, operation, bytes }))
  ),
  { name: "miss", operation: "miss", bytes: 0 },
];

async function startSystems(resources: AsyncDisposableStack): Promise<System[]> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const server = resources.use(Child.module("latency/echo.ts", [certFile, keyFile]));
  const ports = await server.answer<{ tcp: number; quic: number }>();

  const felix = async (name: string, transport: "tcp" | "quic"): Promise<System> => {
    const broker = resources.use(await DevBroker.start());
    const cache = resources.use(await connectTo(broker, { transport })).cache("sessions");
    return {
      name,
      async prepare({ operation, bytes }) {
        const value = new Uint8Array(bytes);
        const put = (key: string) => cache.put(key, value);
        await Promise.all(KEYS.map((key) => operation === "miss" ? cache.delete(key) : put(key)));
        return operation === "put" ? put : (key) => cache.get(key);
      },
    };
  };
  const bare = async (name: string, transport: "tcp" | "quic"): Promise<System> => {
    const ca = await Deno.readTextFile(caFile);
    const echo = await connectEcho(resources, transport, ports[transport], ca);
    return {
      name,
      prepare: ({ operation, bytes }) =>
        Promise.resolve(() => operation === "put" ? echo(bytes, 0) : echo(0, bytes)),
    };
  };
  return [
    await felix("TCP", "tcp"),
    await felix("Control", "tcp"),
    await bare("Bare TLS", "tcp"),
    await felix("QUIC", "quic"),
    await bare("Bare QUIC", "quic"),
  ];
}

async function medianMs(system: System, row: Row, durationMs: number): Promise<number | null> {
  const call = await system.prepare(row);
  const samples = new Samples();
  const endMs = performance.now() + durationMs;
  await Promise.all(KEYS.map(async (key) => {
    for (let startMs = performance.now(); startMs < endMs;) {
      await call(key);
      const nowMs = performance.now();
      samples.add(nowMs - startMs);
      startMs = nowMs;
    }
  }));
  return samples.summary().p50Ms;
}

await runBenchmark(async (stop) => {
  const { rows, trials, smoke } = readCommandLine(Deno.args, {
    usage: "deno task bench latency [ROW...] [--rounds N] [--smoke]",
    rows: () => ROWS,
    trials: ["rounds", 5],
    transport: "tcp",
  });
  await using resources = new AsyncDisposableStack();
  const systems = await startSystems(resources);
  const turns = new Turns(systems, stop);
  const columns = systems.map(({ name }) => [name, 10] as const);
  const { head, line } = table([["p50, µs", 8], ["bytes", 6], ...columns]);
  print(head);
  for (const row of rows) {
    const measure = (system: System) => medianMs(system, row, smoke ? 50 : 300);
    await turns.run(smoke ? 0 : WARM_UPS, measure);
    const roundsOf = await turns.run(trials, measure);
    const cells = systems.map((system) => (1000 * (median(roundsOf(system)) ?? NaN)).toFixed(0));
    print(line([row.operation, `${row.bytes}`, ...cells]));
  }
  for (const [{ name }, reason] of turns.failures) print(`${name}: ${reason}`);
  return turns.failures.size === 0;
});
