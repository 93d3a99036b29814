// Measures what a simulated cluster and its clients hold, and what a call costs them.

import { MemoryLink } from "@felix/transport/memory";
import type { SimulatedCluster } from "../cluster.ts";
import { currentProcess } from "../scheduler.ts";
import { heapCensus } from "./heap_census.ts";

/** Figures by name. Those named `FIGURE in HOLDER` only explain another figure. */
export type Footprint = Record<string, number>;

/** Gauges of the places that are used under a limit. */
const USED = /^(felix_\w*(?:memory_bytes|cache_bytes|subscriptions|groups|in_flight))\b.* (\S+)$/;

export async function footprintOf({ brokers }: SimulatedCluster): Promise<Footprint> {
  const found: Footprint = {};
  heapCensus((what, amount, holder) => {
    count(found, what, amount);
    count(found, `${what} in ${holder}`, amount);
  });
  for (const broker of brokers) {
    const { disk } = broker.volume;
    for (const path of disk.paths()) {
      count(found, "files", 1);
      count(found, "disk bytes", disk.fileSize(path)!);
    }
    for (const line of (await broker.metricsPage()).split("\n")) {
      if (/^\w/.test(line)) count(found, "metric series", 1);
      const [, name, value] = USED.exec(line) ?? [];
      if (name !== undefined) count(found, name, Number(value));
    }
  }
  return found;
}

/** The bytes that the brokers read from disk, and send to this process, during `call`. */
export async function costOf({ brokers }: SimulatedCluster, call: () => Promise<unknown>) {
  const [link, { name }] = [new MemoryLink(1e12), currentProcess()!];
  const read = () => brokers.reduce((sum, { volume }) => sum + volume.readBytes, 0);
  const before = read();
  for (const { process } of brokers) process.links.set(name, link);
  await call();
  return { read: read() - before, sent: link.carriedBytes };
}

function count(found: Footprint, name: string, more: number): void {
  found[name] = (found[name] ?? 0) + more;
}
