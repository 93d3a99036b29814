// `deno task bench everyday [ROW...] [--beside CHECKOUT] [--fsync-delay MS]`: callers that await
// each call, on default settings, with TLS and fsync; "Felix" uses TCP, "QUIC" the same servers.
// Beside them run Redis, and for three servers Valkey and JetStream on three. `memory` rows have no
// storage. "Bare" does the same writes and fsyncs with `node:tls` alone, one file a queue.
// `FELIX_DURABLE_FSYNC_MODE` is passed on to the brokers. "Control" is this checkout again, so its
// distance from 1.00 is the noise of a row.

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { connect as connectToNats } from "@nats-io/transport-node";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import { startJetStream } from "../copies/jetstream_cluster.ts";
import { findProgram } from "../load/peer_servers.ts";
import { readCommandLine } from "../runner.ts";
import { median } from "../statistics.ts";
import { startBareServers } from "./bare_client.ts";
import { startFelix, startOtherFelix } from "./felix.ts";
import { oneRedis, replicatedValkey, volatileRedis } from "./redis.ts";
import { DATA, jobLoad, nothing, queueNames, rateOf, ROWS, SETUPS, VALUE } from "./rows.ts";
import type { Load, Row, Setup, System } from "./rows.ts";
import { delayFsyncs } from "./slow_fsync.ts";

const ROOT = `${import.meta.dirname}/../../..`;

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
    if (kind !== "add" && kind !== "get") return Promise.resolve(null);
    const call = kind === "get" ? get : (caller: number) => add(caller % queues, DATA);
    return Promise.resolve({ call, [Symbol.asyncDispose]: nothing });
  }];
}

/** Starts the systems that Felix is compared with. */
async function startPeers(resources: AsyncDisposableStack, setup: Setup): Promise<System[]> {
  if (setup === "memory") {
    return [...await volatileRedis(resources, false), ...await volatileRedis(resources, true)];
  }
  return [
    ...await oneRedis(resources, false),
    ...setup === "one"
      ? [...await oneRedis(resources, true), ...await volatileRedis(resources, false)]
      : [...await replicatedValkey(resources), ...await nats(resources)],
    await bare(resources, setup === "one" ? 1 : 3),
  ];
}

/** Prints the promises that the brokers create for each call, background work included. */
async function countPromises(row: Row, [, prepare, promises]: System, ms: number): Promise<void> {
  await using load = (await prepare(row))!;
  let calls = 0;
  const before = await promises!();
  await rateOf({ ...load, call: (caller) => (calls++, load.call(caller)) }, row.callers, ms);
  const each = (await promises!() - before) / calls;
  print(`${row.name.padEnd(20)}${each.toFixed(1)} promises for each call, in all brokers`);
}

/** Runs the systems in turn in each round, and prints the median of the per-round ratios. */
async function measure(row: Row, systems: readonly System[], rounds: number, roundMs: number) {
  await using resources = new AsyncDisposableStack();
  const [loads, names]: [Load[], string[]] = [[], []];
  for (const [name, prepare] of systems) {
    const load = resources.use(await prepare(row));
    if (load === null) continue;
    loads.push(load);
    names.push(name);
  }
  // The warm-up takes turns too. Three brokers on few cores need this long for JIT compilation.
  for (let left = row.setup === "three" ? 9 : 3; left > 0; left--) {
    for (const [at, load] of loads.entries()) {
      const isFelix = ["Felix", "QUIC", "Control", "Beside"].includes(names[at]!);
      if (isFelix || left === 1) await rateOf(load, row.callers, roundMs);
    }
  }
  const rates = loads.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [at, load] of loads.entries()) {
      rates[at]!.push(await rateOf(load, row.callers, roundMs));
    }
  }
  const cells = rates.map((own, at) => {
    const ratio = median(own.map((rate, round) => rates[0]![round]! / rate))!.toFixed(2);
    const text = `${names[at]} ${Math.round(median(own)!).toLocaleString("en")}/s`;
    return (at === 0 ? text : `${text} (${ratio})`).padEnd(32);
  });
  print(row.name.padEnd(20) + cells.join("").trimEnd());
}

const { rows, trials, smoke, values } = readCommandLine(Deno.args, {
  usage: "deno task bench everyday [ROW...] [--rounds N] [--beside CHECKOUT] " +
    "[--fsync-delay MS] [--smoke]",
  rows: () => ROWS,
  trials: ["rounds", 5],
  transport: "tcp",
  options: { beside: { type: "string" }, "fsync-delay": { type: "string" } },
});
const beside = values["beside"] as string | undefined;
await using slowDisk = new AsyncDisposableStack();
if (values["fsync-delay"]) await delayFsyncs(slowDisk, Number(values["fsync-delay"]));
print("A row is SETUP-KIND-CALLERSxQUEUES. In parentheses: Felix divided by that system.");
for (const setup of SETUPS) {
  const own = rows.filter((row) => row.setup === setup);
  if (own.length === 0) continue;
  await using resources = new AsyncDisposableStack();
  const over = await startFelix(resources, setup);
  const [ours, [, overQuic]] = [await over("Felix", "tcp"), await over("QUIC", "quic")];
  // The two clients share the queues, so their workers would take each other's jobs.
  const hasWorkers = ({ kind }: Row) => kind === "work" || kind === "result";
  const quic: System = ["QUIC", async (row) => hasWorkers(row) ? null : await overQuic(row)];
  const systems = [
    ours,
    quic,
    await startOtherFelix(resources, setup, "Control", ROOT),
    ...beside === undefined ? [] : [await startOtherFelix(resources, setup, "Beside", beside)],
    ...await startPeers(resources, setup),
  ];
  for (const row of own) await measure(row, systems, trials, smoke ? 100 : 1000);
  // Count last, because counting slows the brokers down until they exit.
  const counted = own.find(({ name }) => name === "three-add-64x64");
  if (counted !== undefined) await countPromises(counted, ours, smoke ? 100 : 5000);
}
