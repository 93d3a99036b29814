// `deno task bench workers [WORKERS...]`: one broker's ingest rate with 1, 2, 4 ... workers, by
// default up to the number of cores. There is one client process, with its own shard, for each
// worker of the largest broker. Clients share the cores with the broker, so CPU time per record
// indicates how a larger machine would scale. With `--server`, see `server.ts`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { DevBroker } from "../../support/servers.ts";
import type { IngestCell, LoadResult, Target } from "../cell.ts";
import { Child, cpuMicroseconds } from "../child.ts";
import { LOSSLESS } from "../session.ts";
import { median } from "../statistics.ts";
import { keyFor } from "./keys.ts";
import { benchServer } from "./server.ts";

/** Shards of the stream `wide` of a development broker. */
const SHARDS = 8;
const TRIALS = 3;

interface Figures {
  readonly rate: number;
  readonly brokerMicroseconds: number;
  readonly clientMicroseconds: number;
  readonly brokerCores: number;
}

async function measure(
  workers: number,
  clients: number,
  durable: boolean,
  cell: IngestCell,
): Promise<Figures> {
  const env = { ...LOSSLESS, FELIX_BROKER_WORKERS: String(workers) };
  await using broker = await DevBroker.start({ durable, env });
  await using loads = new AsyncDisposableStack();
  const processes = Array.from(
    { length: clients },
    () => loads.use(Child.module("load/felix_load.ts")),
  );
  const { port, caFile, token, tenant, namespace, pid } = broker;
  await Promise.all(processes.map(async (load, shard) => {
    await load.answer();
    const names = { tenant, namespace, stream: "wide", key: keyFor(shard % SHARDS, SHARDS) };
    const target: Target = { hostname: "127.0.0.1", port, caFile, token, ...names };
    await load.ask({ op: "prepare", cell, target });
  }));
  const used = () => processes.reduce((sum, load) => sum + load.cpuMicroseconds(), 0);
  const before = { broker: cpuMicroseconds(pid), clients: used(), ms: performance.now() };
  const results = await Promise.all(processes.map((load) => load.ask<LoadResult>({ op: "run" })));
  const ms = performance.now() - before.ms;
  const records = results.reduce((sum, { completed }) => sum + completed, 0);
  const ofBroker = cpuMicroseconds(pid) - before.broker;
  return {
    rate: records / ms * 1000,
    brokerMicroseconds: ofBroker / records,
    clientMicroseconds: (used() - before.clients) / records,
    brokerCores: ofBroker / 1000 / ms,
  };
}

if (Deno.args.includes("--server")) {
  await benchServer(Deno.args);
  Deno.exit();
}

const cores = navigator.hardwareConcurrency;
const powers = [1, 2, 4, 8].filter((workers) => workers === 1 || workers <= cores);
const counts = Deno.args.length > 0 ? Deno.args.map(Number) : powers;
const clients = Math.min(SHARDS, Math.max(...counts));
const cell: IngestCell = { kind: "ingest", payloadBytes: 256, batch: 64, records: 64 * 20_000 };
console.log(`${cores} cores, ${clients} clients, records of 256 B in batches of 64\n`);
console.log("             workers  records/s  broker us + client us  cores of the broker");
for (const durable of [false, true]) {
  for (const workers of counts) {
    const runs: Figures[] = [];
    for (let trial = 0; trial < TRIALS; trial++) {
      runs.push(await measure(workers, clients, durable, cell));
    }
    const middle = (pick: (run: Figures) => number) => median(runs.map(pick)) ?? 0;
    console.log([
      (durable ? "fsynced" : "in memory").padEnd(13),
      String(workers).padStart(6),
      Math.round(middle(({ rate }) => rate)).toLocaleString("en").padStart(10),
      middle((run) => run.brokerMicroseconds).toFixed(2).padStart(14),
      `+ ${middle((run) => run.clientMicroseconds).toFixed(2)}`.padEnd(10),
      middle((run) => run.brokerCores).toFixed(2).padStart(12),
    ].join(" "));
  }
}
