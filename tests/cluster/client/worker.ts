// Runs client scenarios on a simulated cluster. It is a worker because it replaces the clock.

import { SimulatedCluster } from "../../simulation/cluster/cluster.ts";
import { virtualizeGlobals } from "../../simulation/cluster/globals.ts";
import { profileOf } from "../../simulation/cluster/profile.ts";
import { Scheduler, SimulatedProcess } from "../../simulation/cluster/scheduler.ts";
import { SCENARIOS } from "./scenarios.ts";

const LIMIT_MS = 300_000;

async function run(name: string, seed: number): Promise<string[]> {
  const scheduler = new Scheduler(seed, 1, () => {});
  const consistency = name.includes("Leader consistency") ? "Leader" : "Quorum";
  const profile = profileOf(seed, { brokers: 3, replicas: 3, consistency, fsync: "on_commit" });
  const cluster = new SimulatedCluster(scheduler, profile);
  const { events, violations } = scheduler;
  const clients = new SimulatedProcess(scheduler, "clients", "192.0.2.200");
  let isOver = false;
  clients.after(0, async () => {
    await cluster.start();
    await SCENARIOS[name]!(cluster).catch((error) => clients.uncaught(error));
    isOver = true;
  });
  while (!isOver && events.now < LIMIT_MS) await events.runUntil(events.now + 10);
  return isOver ? violations : ["the scenario does not end"];
}

virtualizeGlobals();
const channel = self as unknown as Worker;
channel.onmessage = async ({ data }) => channel.postMessage(await run(data.name, data.seed));
channel.postMessage("ready");
