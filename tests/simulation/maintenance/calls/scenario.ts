// The calls on the simulated cluster: undisturbed, and then during each kind of maintenance.

import { sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../../cluster/cluster.ts";
import { TENANT } from "../../cluster/control_plane.ts";
import { currentProcess, SLOWEST_PACKET } from "../../cluster/scheduler.ts";
import type { Random } from "../../random.ts";
import { LATE_MS } from "../answer.ts";
import { Credential, drain, move, restart } from "../operations.ts";
import { CALL_ROWS, Caller, type Difference, type Round } from "./caller.ts";
import { CACHES, fill, LONE, STREAMS } from "./row.ts";

/** The clients learn of a revocation this late, so that their requests cross it. */
const FAR_MS = 60;

export const ONLY_RESTART = "a restart of the only broker";

/** Times that are up to `maxGapMs` apart, so that a broker falls idle between some of them. */
export function moments(random: Random, maxGapMs: number): Pick<Round, "burstsMs" | "aloneMs"> {
  let atMs = 0;
  const aloneMs = Array.from({ length: 5 }, () => atMs += random.between(0, maxGapMs));
  return { aloneMs, burstsMs: [random.pick(aloneMs.slice(0, 2)), random.pick(aloneMs.slice(2))] };
}

/** Runs the rows whose names contain `only`, and returns the differences. */
export async function compareCalls(cluster: SimulatedCluster, only: string): Promise<Difference[]> {
  const { random } = cluster.scheduler;
  const rows = CALL_ROWS.filter(({ name }) => name.includes(only));
  for (const [name, shards] of Object.entries(STREAMS)) {
    await cluster.createStream(name, { shards });
  }
  for (const [name, shards] of Object.entries(CACHES)) await cluster.createCache(name, { shards });
  const namespace = { namespace: LONE, display_name: "" };
  await cluster.plane.ask("POST", `/v1/tenants/${TENANT}/namespaces`, namespace);
  await cluster.createStream(LONE, {}, LONE);
  const credential = await Credential.create(cluster);
  await sleep(3000);
  await cluster.settled();
  await fill(await credential.connect());
  const caller = new Caller({
    connect: (options) => credential.connect(options),
    random,
    lateMs: LATE_MS,
    crossingMs: SLOWEST_PACKET * cluster.profile.latencyMs,
  });
  await caller.learn(rows);

  for (const broker of cluster.brokers) {
    const operation = () => restart(cluster, broker);
    const name = cluster.brokers.length > 1 ? `a restart of ${broker.id}` : ONLY_RESTART;
    await caller.during(name, { rows, ...moments(random, 1000), operation });
  }
  if (cluster.brokers.length > 1) {
    for (const [resource, own] of Map.groupBy(rows, (row) => row.resource)) {
      const operation = () => move(cluster, [resource]);
      await caller.during("a move", { rows: own, ...moments(random, 80), operation });
    }
    const drained = random.pick(cluster.brokers);
    const operation = () => drain(cluster, drained);
    await caller.during(`a drain of ${drained.id}`, { rows, ...moments(random, 200), operation });
  }

  const revoked = credential.revocation("log");
  await caller.during("a revocation", {
    rows,
    ...moments(random, FAR_MS / 5),
    operation() {
      for (const { process } of cluster.brokers) {
        process.delaysMs.set(currentProcess()!.name, FAR_MS);
      }
      return credential.rotate();
    },
    origin: () => revoked,
  });
  return caller.differences;
}
