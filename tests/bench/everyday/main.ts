// `deno task bench everyday [ROW...] [--smoke]`: ordinary code on default settings, where each
// caller awaits one call at a time. Felix uses TLS and fsync. It is compared with one Redis (fsync
// on every write, no TLS) and, for three servers, JetStream with three replicas, TLS and fsync.
// "Bare" does the same writes and fsyncs with `node:tls` alone, to show the runtime's upper bound.
// `FELIX_DURABLE_FSYNC_MODE` is passed on to the brokers.

import { connect, type FelixClient } from "@felix/client";
import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { connect as connectToNats } from "@nats-io/transport-node";
import { Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import { connectTo } from "../../support/dev_client.ts";
import { Machines } from "../../support/clusters/machines.ts";
import { found } from "../../support/clusters/operations_page.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startJetStream } from "../copies/jetstream_cluster.ts";
import { findProgram, startRedis } from "../load/peer_servers.ts";
import { readCommandLine } from "../runner.ts";
import { median } from "../statistics.ts";
import { startBareServers } from "./bare_client.ts";

interface Row {
  readonly name: string;
  readonly servers: 1 | 3;
  /** The operation measured. With `work`, workers also drain the queues, and handled jobs count. */
  readonly kind: "add" | "work" | "get";
  readonly callers: number;
  readonly queues: number;
}

/** A system under test, prepared to run one row. */
interface Load extends AsyncDisposable {
  call(caller: number): Promise<unknown>;
  /** Resolves when workers have handled everything that was added. */
  drained?(): Promise<unknown>;
}

type System = readonly [
  name: string,
  prepare: (row: Row) => Promise<Load>,
  /** Resolves to the promises that the brokers have created since the first call. */
  promises?: () => Promise<number>,
];

const ROWS: readonly Row[] = ([
  [1, "add", 1, 1],
  [1, "add", 64, 1],
  [1, "add", 64, 16],
  [1, "add", 64, 64],
  [1, "work", 64, 16],
  [1, "get", 1, 0],
  [1, "get", 32, 0],
  [3, "add", 64, 1],
  [3, "add", 64, 16],
  [3, "add", 64, 64],
  [3, "work", 64, 1],
  [3, "work", 64, 16],
  [3, "get", 1, 0],
  [3, "get", 32, 0],
] as const).map(([servers, kind, callers, queues]) => {
  const name = `${servers === 1 ? "one" : "three"}-${kind}-${callers}${queues ? `x${queues}` : ""}`;
  return { name, servers, kind, callers, queues };
});

const DATA = { text: "x".repeat(230) };
const VALUE = "x".repeat(256);
const CONCURRENCY = 64;
const MODE = { FELIX_DURABLE_FSYNC_MODE: Deno.env.get("FELIX_DURABLE_FSYNC_MODE") ?? "on_commit" };
const nothing = () => Promise.resolve();
/** Names a workload's queues after its kind, so that workers get no backlog left by `add` runs. */
const queueNames = ({ kind, queues }: Row) =>
  Array.from({ length: queues }, (_, at) => `${kind}${at}`);

/**
 * Builds a workload that adds jobs and counts those not handled yet. `work` starts a worker and
 * returns its stop function.
 */
function jobLoad(
  row: Row,
  add: (queue: number) => Promise<unknown>,
  work: (queue: number, handler: () => Promise<void>) => () => Promise<unknown>,
): Load {
  let unhandled = 0;
  const handler = () => Promise.resolve(void unhandled--);
  const stops = row.kind === "work" ? queueNames(row).map((_, at) => work(at, handler)) : [];
  return {
    call: (caller) => (unhandled++, add(caller % row.queues)),
    drained: () => row.kind === "work" ? poll(() => unhandled <= 0, { everyMs: 1 }) : nothing(),
    [Symbol.asyncDispose]: async () => void await Promise.all(stops.map((stop) => stop())),
  };
}

function felix(client: FelixClient, create: boolean): System {
  return ["Felix", async (row) => {
    const cache = client.cache("sessions", { create });
    if (row.kind === "get") {
      await cache.put("key", VALUE);
      return { call: () => cache.get("key"), [Symbol.asyncDispose]: nothing };
    }
    const queues = queueNames(row).map((name) => client.queue(name, { create }));
    for (const queue of queues) await queue.counts();
    return jobLoad(row, (at) => queues[at]!.add(DATA), (at, handler) => {
      const worker = queues[at]!.work(handler, { concurrency: CONCURRENCY / row.queues });
      return () => worker.stop();
    });
  }];
}

async function redis(resources: AsyncDisposableStack): Promise<System[]> {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const server = resources.use(await startRedis({ directory: path, fsync: "always" }));
  if (server === null) return [];
  const connection = new Redis({ port: server.port, maxRetriesPerRequest: null });
  resources.defer(() => connection.disconnect());
  await connection.config("SET", "auto-aof-rewrite-percentage", "0");
  return [["Redis", async (row) => {
    await connection.flushall();
    if (row.kind === "get") {
      await connection.set("key", VALUE);
      return { call: () => connection.get("key"), [Symbol.asyncDispose]: nothing };
    }
    const queues = queueNames(row).map((name) => new Queue(name, { connection }));
    return jobLoad(row, (at) => queues[at]!.add("job", DATA), (at, handler) => {
      const options = { connection, concurrency: CONCURRENCY / row.queues };
      const worker = new Worker(queues[at]!.name, handler, options);
      return () => worker.close();
    });
  }]];
}

async function nats(resources: AsyncDisposableStack): Promise<System[]> {
  const program = findProgram("nats-server");
  if (program === null) return [];
  const [cluster] = await startJetStream(program, true, null, resources);
  const { port, caFile } = await cluster!.target();
  const connection = await connectToNats({
    servers: `127.0.0.1:${port}`,
    tls: { caFile: caFile! },
  });
  resources.defer(() => connection.close());
  const [client, manager] = [jetstream(connection), await jetstreamManager(connection)];
  const payload = JSON.stringify(DATA);
  return [["JetStream", async (row) => {
    if (row.kind === "get") {
      // By default any JetStream replica serves a get, so the value may be stale.
      const bucket = await new Kvm(client).create("sessions", { replicas: 3 });
      await bucket.put("key", VALUE);
      return { call: () => bucket.get("key"), [Symbol.asyncDispose]: nothing };
    }
    const names = queueNames(row);
    const consumers = await Promise.all(names.map(async (name) => {
      await poll(() =>
        manager.streams.add({ name, subjects: [name], num_replicas: 3, retention: "workqueue" })
      );
      await manager.consumers.add(name, { durable_name: "workers", ack_policy: "explicit" });
      return await client.consumers.get(name, "workers");
    }));
    const add = (at: number) => client.publish(names[at]!, payload, { timeout: 60_000 });
    return jobLoad(row, add, (at, handler) => {
      const messages = consumers[at]!.consume({
        callback: (job) => void handler().then(() => job.ack()),
      });
      return async () => await (await messages).close();
    });
  }]];
}

async function bare(resources: AsyncDisposableStack, servers: number): Promise<System> {
  const { add, get } = await startBareServers(resources, servers);
  return ["Bare", ({ kind, queues }) => {
    const call = kind === "get" ? get : (caller: number) => add(caller % queues, DATA);
    return Promise.resolve({ call, [Symbol.asyncDispose]: nothing });
  }];
}

async function oneBroker(resources: AsyncDisposableStack): Promise<System[]> {
  const names = new Set(ROWS.flatMap(queueNames));
  const streams = [...names].map((name) => ({ name, durable: true }));
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams }] }] };
  const broker = resources.use(await DevBroker.start({ durable: true, catalog, env: MODE }));
  return [felix(resources.use(await connectTo(broker, { transport: "tcp" })), false)];
}

async function threeServers(resources: AsyncDisposableStack): Promise<System[]> {
  const NODE_OPTIONS = `--require ${import.meta.dirname}/count_promises.cjs`;
  const machines = resources.use(await Machines.create({ ...MODE, NODE_OPTIONS }));
  await found(machines);
  const client = resources.use(await connect({ ...machines.admin, transport: "tcp" }));
  const [name, prepare] = felix(client, true);
  return [[name, prepare, () => promisesOf(machines)], ...await nats(resources)];
}

async function promisesOf(machines: Machines): Promise<number> {
  let sum = 0;
  for (const id of [1, 2, 3]) {
    const counts = () => [...machines.log(id).matchAll(/^promises so far: (\d+)$/gm)];
    const before = counts().length;
    Deno.kill(Number(/started the broker, pid (\d+)/.exec(machines.log(id))![1]), "SIGURG");
    await poll(() => counts().length > before, { everyMs: 5 });
    sum += Number(counts()[before]![1]);
  }
  return sum;
}

/** Prints the promises that the brokers create for each call, background work included. */
async function countPromises(row: Row, [, prepare, promises]: System, ms: number): Promise<void> {
  await using load = await prepare(row);
  let calls = 0;
  const before = await promises!();
  await rateOf({ ...load, call: (caller) => (calls++, load.call(caller)) }, row.callers, ms);
  const each = (await promises!() - before) / calls;
  print(`${row.name.padEnd(18)}${each.toFixed(1)} promises for each call, in all brokers`);
}

async function rateOf({ call, drained }: Load, callers: number, ms: number): Promise<number> {
  const startMs = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    for (; performance.now() - startMs < ms; calls++) await call(caller);
  }));
  await drained?.();
  return calls * 1000 / (performance.now() - startMs);
}

/** Runs the systems in turn in each round, and prints the median of the per-round ratios. */
async function measure(row: Row, systems: readonly System[], rounds: number, roundMs: number) {
  await using resources = new AsyncDisposableStack();
  const loads: Load[] = [];
  for (const [, prepare] of systems) loads.push(resources.use(await prepare(row)));
  // Warm up. Three brokers on few cores need this long for JIT compilation.
  for (const [at, load] of loads.entries()) {
    await rateOf(load, row.callers, (at === 0 ? 3 * row.servers : 1) * roundMs);
  }
  const rates = loads.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [at, load] of loads.entries()) {
      rates[at]!.push(await rateOf(load, row.callers, roundMs));
    }
  }
  const cells = rates.map((own, at) => {
    const ratio = median(own.map((rate, round) => rates[0]![round]! / rate))!.toFixed(2);
    const text = `${systems[at]![0]} ${Math.round(median(own)!).toLocaleString("en")}/s`;
    return (at === 0 ? text : `${text} (${ratio})`).padEnd(28);
  });
  print(row.name.padEnd(18) + cells.join("").trimEnd());
}

const { rows, trials, smoke } = readCommandLine(Deno.args, {
  usage: "deno task bench everyday [ROW...] [--rounds N] [--smoke]",
  rows: () => ROWS,
  trials: ["rounds", 5],
  transport: "tcp",
});
print("A row is SERVERS-KIND-CALLERSxQUEUES. In parentheses: Felix divided by that system.");
for (const [servers, start] of [[1, oneBroker], [3, threeServers]] as const) {
  const own = rows.filter((row) => row.servers === servers);
  if (own.length === 0) continue;
  await using resources = new AsyncDisposableStack();
  const [ours, ...others] = await start(resources);
  const systems = [ours!, ...await redis(resources), ...others];
  const withBare = [...systems, await bare(resources, servers)];
  for (const row of own) {
    await measure(row, row.kind === "work" ? systems : withBare, trials, smoke ? 100 : 1000);
  }
  // Count last, because counting slows the brokers down until they exit.
  const counted = own.find(({ name }) => name === "three-add-64x64");
  if (counted !== undefined) await countPromises(counted, ours!, smoke ? 100 : 5000);
}
