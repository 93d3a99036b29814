// `deno task bench locks [ROW...] [--smoke]`: callers that each take and release a lock of their
// own, on one broker with TLS and fsync, beside `redlock` on one Redis (fsync on every write, no
// TLS). The systems take turns, and the ratio is the median of the rounds' ratios.

import { Redis } from "ioredis";
import Redlock from "redlock";
import { connectTo } from "../support/dev_client.ts";
import { print } from "../support/print.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { startRedis } from "./load/peer_servers.ts";
import { readCommandLine, runBenchmark, Turns } from "./runner.ts";
import { median } from "./statistics.ts";

type Cycle = (name: string) => Promise<unknown>;

const LEASE_MS = 15_000;

async function redlock(resources: AsyncDisposableStack): Promise<Cycle[]> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const server = resources.use(await startRedis({ directory: path, fsync: "always" }));
  if (server === null) return [];
  const connection = new Redis({ port: server.port });
  resources.defer(() => connection.disconnect());
  await connection.config("SET", "auto-aof-rewrite-percentage", "0");
  const locks = new Redlock([connection]);
  return [async (name) => await (await locks.lock(name, LEASE_MS)).unlock()];
}

async function rateOf(cycle: Cycle, callers: number, ms: number): Promise<number> {
  const startMs = performance.now();
  let cycles = 0;
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    for (; performance.now() - startMs < ms; cycles++) await cycle(`lock-${caller}`);
  }));
  return cycles * 1000 / (performance.now() - startMs);
}

await runBenchmark(async (stop) => {
  const { rows, trials, smoke, transport } = readCommandLine(Deno.args, {
    usage: "deno task bench locks [ROW...] [--rounds N] [--transport quic|tcp] [--smoke]",
    rows: () => [1, 32].map((callers) => ({ name: `callers-${callers}`, callers })),
    trials: ["rounds", 7],
    transport: "tcp",
  });
  await using resources = new AsyncDisposableStack();
  const env = { FELIX_DURABLE_FSYNC_MODE: "on_commit" };
  const broker = resources.use(await DevBroker.start({ durable: true, env }));
  const cache = resources.use(await connectTo(broker, { transport })).cache("sessions");
  const felix: Cycle = (name) => cache.withLock(name, () => {}, { leaseMs: LEASE_MS });
  const turns = new Turns([felix, ...await redlock(resources)], stop);
  const perSecond = (rates: number[]) => `${Math.round(median(rates) ?? 0).toLocaleString("en")}/s`;
  for (const { name, callers } of rows) {
    const round = (cycle: Cycle) => rateOf(cycle, callers, smoke ? 100 : 1000);
    await turns.run(smoke ? 1 : 3, round);
    const [ours, theirs = []] = turns.contenders.map(await turns.run(trials, round));
    const ratio = median(theirs.map((rate, at) => ours![at]! / rate))?.toFixed(2);
    const beside = ratio ? `redlock ${perSecond(theirs)}, ratio ${ratio}` : "no result of Redis";
    print(`${name.padEnd(12)}Felix ${perSecond(ours!)}, ${beside}`);
  }
  for (const failure of turns.failures.values()) print(`void: ${failure}`);
  return turns.failures.size === 0;
});
