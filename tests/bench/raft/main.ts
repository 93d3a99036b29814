// `deno task bench raft`: measures 256 B writes to three local members, serial and concurrent, and
// how long writes fail after the leader is killed. Compares with etcd if it is in `.peers`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { temporaryFolder } from "../../support/temporary_folder.ts";
import { median, Samples } from "../statistics.ts";
import { startEtcd, startMember, startStore } from "./groups.ts";
import type { BenchGroup } from "./groups.ts";

const ETCD = new URL("../../../.peers/etcd", import.meta.url).pathname;
const VALUE = "x".repeat(256);
const IN_FLIGHT = [1, 64, 512];
const SECONDS = 5;
const ELECTIONS = 5;

/** Keeps `inFlight` writes in flight for `SECONDS`; returns the formatted rate and latency. */
async function writes(group: BenchGroup, inFlight: number): Promise<string> {
  const samples = new Samples();
  const until = performance.now() + SECONDS * 1000;
  let count = 0;
  await Promise.all(Array.from({ length: inFlight }, async (_, writer) => {
    for (let at = 0; performance.now() < until; at++) {
      const begun = performance.now();
      await group.put(`${writer}.${at % 100}`, VALUE);
      samples.add(performance.now() - begun);
      count++;
    }
  }));
  const { p50Ms, p99Ms } = samples.summary();
  const rate = `${Math.round(count / SECONDS)}/s`.padStart(8);
  return `${rate}  p50 ${p50Ms!.toFixed(2)} ms  p99 ${p99Ms!.toFixed(2)} ms`;
}

/** Milliseconds from killing the leader to the next successful write, attempted every 10 ms. */
async function gap(started: BenchGroup): Promise<number> {
  await using group = started;
  await group.put("before", VALUE);
  const killed = performance.now();
  await group.killLeader();
  const { promise, resolve } = Promise.withResolvers<number>();
  const attempt = () => {
    group.put("after", VALUE).then(() => resolve(performance.now() - killed), () => {});
  };
  const timer = setInterval(attempt, 10);
  const ms = await promise;
  clearInterval(timer);
  return ms;
}

function row(...cells: [string, string, string]): string {
  return `${cells[0].padEnd(16)}${cells[1].padEnd(30)}${cells[2]}`;
}

await using folder = await temporaryFolder();
let folders = 0;
const next = () => `${folder.path}/${++folders}`;
const contenders = [() => startStore(next()), () => startMember(next())];
try {
  await Deno.stat(ETCD);
  contenders.push(() => startEtcd(ETCD, next()));
} catch {
  console.log("etcd is not in .peers; felix alone\n");
}
for (const inFlight of IN_FLIGHT) {
  for (const start of contenders) {
    await using group = await start();
    await writes(group, inFlight);
    console.log(row(`${inFlight} in flight`, group.name, await writes(group, inFlight)));
  }
}
for (const start of contenders.filter((_, at) => at !== 1)) {
  const gaps: number[] = [];
  let name = "";
  for (let election = 0; election < ELECTIONS; election++) {
    const group = await start();
    name = group.name;
    gaps.push(await gap(group));
  }
  const each = gaps.map((ms) => Math.round(ms)).join(", ");
  console.log(row("leader killed", name, `${Math.round(median(gaps)!)} ms (${each})`));
}
