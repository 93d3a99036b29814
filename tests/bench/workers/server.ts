// `deno task bench workers --server [--machines=N] [--smoke] [WORKERS...]`: the ingest rate of
// `felix server` with 1, 2 and 4 workers, each broker's share of the CPU time, and the CPU time per
// record. All runs use the same shards and clients: one of each per worker of the largest run.

import { AdminClient } from "@felix/client/admin";
import { freePortRange } from "../../support/free_ports.ts";
import { Machines } from "../../support/clusters/machines.ts";
import { LONG_WAIT } from "../../support/clusters/operations_page.ts";
import { poll } from "../../support/poll.ts";
import { print } from "../../support/print.ts";
import type { IngestCell, LoadResult, Target } from "../cell.ts";
import { Child, cpuMicroseconds } from "../child.ts";
import { keyFor } from "./keys.ts";

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);

async function measure(size: number, workers: number, shards: number, cell: IngestCell) {
  await using machines = await Machines.create({});
  const ids = Array.from({ length: size }, (_, at) => at + 1);
  const port = await freePortRange(10 * workers);
  await machines.init(ids, `--base-port ${port} --workers ${workers}`);
  await machines.boot(ids);
  const isServing = (id: number) => machines.log(id).split("serves clients").length > workers;
  await poll(() => ids.every(isServing), LONG_WAIT);
  using admin = new AdminClient(machines.admin);
  const registered = async () => (await Array.fromAsync(admin.nodes.list())).length;
  await poll(async () => await registered() === size * workers, LONG_WAIT);
  await machines.felix(`stream create wide --shards ${shards}`);
  await machines.status();

  await using stack = new AsyncDisposableStack();
  const loads = Array.from({ length: shards }, () => stack.use(Child.module("load/felix_load.ts")));
  await Promise.all(loads.map(async (load, shard) => {
    await load.answer();
    const names = { stream: "wide", key: keyFor(shard, shards) };
    const target: Target = { hostname: "127.0.0.1", port, ...machines.admin, ...names };
    await load.ask({ op: "prepare", cell, target });
  }));
  const run = () => Promise.all(loads.map((load) => load.ask<LoadResult>({ op: "run" })));
  // Warm up: each process pays for its own JIT compilation, which would penalize more workers.
  await run();
  const pids = ids.map((id) =>
    [...machines.log(id).matchAll(/started the broker, pid (\d+)/g)].map(([, pid]) => Number(pid))
  );
  const before = pids.map((own) => own.map((pid) => cpuMicroseconds(pid)));
  const startMs = performance.now();
  const results = await run();
  const seconds = (performance.now() - startMs) / 1000;
  const used = pids.map((own, id) => own.map((pid, at) => cpuMicroseconds(pid) - before[id]![at]!));
  const records = sum(results.map(({ completed }) => completed));
  return {
    rate: records / seconds,
    microseconds: sum(used.flat()) / records,
    shares: used.map((own) => own.map((one) => `${Math.round(100 * one / sum(own))} %`).join(" ")),
  };
}

/** Measures and prints a row for each number of workers in `args`. */
export async function benchServer(args: readonly string[]): Promise<void> {
  const given = args.filter((arg) => !arg.startsWith("--")).map(Number);
  const counts = given.length > 0 ? given : [1, 2, 4];
  const size = Number(args.find((arg) => arg.startsWith("--machines="))?.split("=")[1] ?? 1);
  const shards = size * Math.max(...counts);
  const batches = Math.ceil((args.includes("--smoke") ? 2000 : 40_000) / shards);
  const cell: IngestCell = { kind: "ingest", payloadBytes: 256, batch: 64, records: 64 * batches };
  print(`felix server: ${size} machine(s), ${shards} clients, records of 256 B in batches of 64\n`);
  print("workers  records/s  broker us/record  growth  each broker's share of its machine");
  let first: number | undefined;
  for (const workers of counts) {
    const { rate, microseconds, shares } = await measure(size, workers, shards, cell);
    first ??= microseconds;
    print([
      String(workers).padStart(7),
      Math.round(rate).toLocaleString("en").padStart(9),
      microseconds.toFixed(2).padStart(16),
      `${Math.round(100 * (microseconds / first - 1))} %`.padStart(6),
      shares.join(" | "),
    ].join("  "));
  }
}
