// Prints a broker's resident memory every 30 s under full load, in memory and with storage, while
// records are published as fast as ten subscribers read them. It only reports. Run with `deno task
// bench steady-memory [seconds, default 300]`.

import { DevBroker } from "../support/servers.ts";
import type { FanoutCell, LoadResult, Target } from "./cell.ts";
import { Child } from "./child.ts";
import { LOSSLESS } from "./session.ts";

const MEBIBYTE = 1024 * 1024;
const SAMPLES = 10;
/** The workload, which lasts a few seconds and is repeated. */
const CELL: FanoutCell = {
  kind: "fanout",
  payloadBytes: 256,
  batch: 64,
  fanout: 10,
  records: 64 * 8000,
  latencyRecords: 0,
};

async function measure(durable: boolean, seconds: number): Promise<string> {
  await using broker = await DevBroker.start({ durable, env: LOSSLESS });
  await using load = Child.module("load/felix_load.ts");
  await load.answer();
  const { port, token, caFile } = broker;
  const target: Target = { hostname: "127.0.0.1", port, token, caFile };
  const until = performance.now() + seconds * 1000;
  let delivered = 0;
  const running = (async () => {
    while (performance.now() < until) {
      await load.ask({ op: "prepare", cell: CELL, target });
      delivered += (await load.ask<LoadResult>({ op: "run" })).completed;
      await load.ask({ op: "finish" });
    }
  })();
  const sizes: number[] = [];
  for (let sample = 0; sample < SAMPLES; sample++) {
    await new Promise((resolve) => setTimeout(resolve, seconds * 1000 / SAMPLES));
    sizes.push(Math.round(await broker.residentBytes() / MEBIBYTE));
  }
  await running;
  const what = (durable ? "with storage" : "in memory").padEnd(12);
  return `${what} ${sizes.join(" ")} MiB, ${Math.round(delivered / seconds)} deliveries/s\n`;
}

if (import.meta.main) {
  const seconds = Number(Deno.args[0] ?? 300);
  for (const durable of [false, true]) {
    await Deno.stdout.write(new TextEncoder().encode(await measure(durable, seconds)));
  }
}
