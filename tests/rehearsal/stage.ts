// One build's server and application under one condition. It runs a program, and counts.

import { delayRelay } from "../support/delay_relay.ts";
import { Application, type Build } from "./build.ts";
import type { Condition, Parts } from "./conditions.ts";
import { Server } from "./server.ts";
import type { Counts } from "./verdict.ts";

/** What an earlier release has run on a server before its upgrade. */
export interface History {
  readonly build: Build;
  readonly programs: readonly string[];
}

/** Starts the parts, and leaves their disposal to `stack`. */
export async function setUp(
  stack: AsyncDisposableStack,
  build: Build,
  condition: Condition,
  history: History,
): Promise<Parts> {
  const server = stack.use(await Server.create(condition.isUpgrade ? history.build : build));
  if (condition.isUpgrade) await writeHistory(server, history);
  await server.start(build);
  const relay = stack.use(await delayRelay(server.port, condition.roundTripMs ?? 0));
  const application = stack.use(new Application(build, condition.runtime, server.credentials));
  return { build, server, relay, application };
}

async function writeHistory(server: Server, { build, programs }: History): Promise<void> {
  server.isContained = true;
  await server.start(build);
  await using application = new Application(build, "node", server.credentials);
  for (const program of programs) {
    await application.ask("open", program, null, null);
    if (program === programs.at(-1)) await application.ask("fill");
    await application.ask("close");
  }
  await server.stop();
}

export async function count(parts: Parts, condition: Condition, program: string): Promise<Counts> {
  const { server, relay, application } = parts;
  const isRelayed = condition.roundTripMs !== undefined;
  const address = isRelayed ? `127.0.0.1:${relay.port}` : null;
  await application.ask("open", program, address, condition.lockLeaseMs ?? null);
  const sentBytes = relay.counts().bytes;
  const storedBytes = await server.storedBytes();
  for (const pid of [application.pid, ...server.pids]) resetPeak(pid);
  const roundTrips = await condition.run(parts) ?? undefined;
  const counts = {
    ...await application.ask("outcome"),
    roundTrips,
    sentKb: isRelayed ? (relay.counts().bytes - sentBytes) / 1000 : undefined,
    storedKb: (await server.storedBytes() - storedBytes) / 1000,
    clientMib: peakMib(application.pid),
    serverMib: server.pids.reduce((sum, pid) => sum + peakMib(pid), 0),
  };
  await application.ask("close");
  return counts;
}

function resetPeak(pid: number): void {
  Deno.writeTextFileSync(`/proc/${pid}/clear_refs`, "5");
}

/** The peak of a process's resident memory, without the files that the kernel can drop. */
function peakMib(pid: number): number {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  const kib = (name: string) => Number(new RegExp(`${name}:\\s+(\\d+)`).exec(status)![1]);
  return (kib("VmHWM") - kib("RssFile")) / 1024;
}
