// `deno task bench sockets [ROW...] [--smoke]`: broadcasts through three Socket.IO servers with one
// client each, all in this process. Felix uses TLS and fsync; the Redis Streams adapter uses Redis
// with fsync on every write and no TLS. A broadcast counts when all three clients have it.

import { type AdapterMaker, onFelix, onRedis, World } from "../../interop/socket_io/world.ts";
import { connectTo } from "../../support/dev_client.ts";
import { within } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startRedis } from "../load/peer_servers.ts";
import { readCommandLine, runBenchmark } from "../runner.ts";
import { median } from "../statistics.ts";

const ROWS = [1, 64, 1024].map((inFlight) => ({ name: `in-flight-${inFlight}`, inFlight }));
const TEXT = "x".repeat(200);

/** Starts the servers. Returns a function that measures broadcasts per second. */
async function prepare(adapter: AdapterMaker, resources: AsyncDisposableStack) {
  const world = resources.use(await World.start(adapter, { connectionStateRecovery: {} }));
  const waiting = new Map<number, { missing: number; resolve(): void }>();
  for (const at of world.servers.keys()) {
    (await world.browser(at)).socket.offAny().on("n", (number: number) => {
      const broadcast = waiting.get(number)!;
      if (--broadcast.missing > 0) return;
      waiting.delete(number);
      broadcast.resolve();
    });
  }
  let sent = 0;
  const broadcast = () =>
    new Promise<void>((resolve) => {
      waiting.set(++sent, { missing: world.servers.length, resolve });
      world.servers[sent % world.servers.length].emit("n", sent, TEXT);
    });
  return async (inFlight: number, ms: number): Promise<number> => {
    const [startMs, before] = [performance.now(), sent];
    const senders = Array.from({ length: inFlight }, async () => {
      while (performance.now() - startMs < ms) await broadcast();
    });
    await within(Promise.all(senders), "the broadcasts");
    return (sent - before) * 1000 / (performance.now() - startMs);
  };
}

await runBenchmark(async (stop) => {
  const { rows, trials, smoke, transport } = readCommandLine(Deno.args, {
    usage: "deno task bench sockets [ROW...] [--rounds N] [--transport quic|tcp] [--smoke]",
    rows: () => ROWS,
    trials: ["rounds", 5],
    transport: "tcp",
  });
  await using resources = new AsyncDisposableStack();
  const streams = [{ name: "events", durable: true, retention: { max_age_seconds: 600 } }];
  const caches = [{ name: "sessions" }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
  const env = { FELIX_DURABLE_FSYNC_MODE: "on_commit" };
  const broker = resources.use(await DevBroker.start({ durable: true, catalog, env }));
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const redis = resources.use(await startRedis({ directory: path, fsync: "always" }));
  const errors: Error[] = [];
  const loads = [await prepare(onFelix(() => connectTo(broker, { transport }), errors), resources)];
  if (redis !== null) loads.push(await prepare(onRedis(redis.port), resources));

  const roundMs = smoke ? 100 : 1000;
  print("Broadcasts per second. In parentheses: Felix divided by Redis.");
  for (const { name, inFlight } of rows) {
    for (const load of loads) await load(inFlight, 2 * roundMs);
    const rates = loads.map((): number[] => []);
    for (let round = 0; round < trials; round++) {
      if (stop.aborted) return false;
      for (const [at, load] of loads.entries()) rates[at]!.push(await load(inFlight, roundMs));
    }
    const [ours, theirs] = rates.map((own) => Math.round(median(own)!).toLocaleString("en"));
    const ratio = median(rates[1]?.map((rate, round) => rates[0]![round]! / rate) ?? []);
    const peer = redis === null ? "is not installed" : `${theirs} (${ratio!.toFixed(2)})`;
    print(`${name.padEnd(18)}${`Felix ${ours}`.padEnd(18)}Redis ${peer}`);
  }
  for (const error of errors) print(String(error));
  return errors.length === 0;
});
