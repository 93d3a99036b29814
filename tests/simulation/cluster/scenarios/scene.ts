// Building blocks of scenarios: running a fault under load on one stream, and wait helpers.

import { assertEquals } from "@std/assert";
import { Load } from "../../../cluster/replication/load.ts";
import { TIMINGS } from "../../../cluster/replication/timing.ts";
import { NEWEST_OFFER } from "../../../conformance/baseline_client.ts";
import { RawStream } from "../../../conformance/raw_client.ts";
import { poll } from "../../../support/poll.ts";
import type { SimulatedBroker } from "../broker.ts";
import { NAMESPACE, type SimulatedCluster } from "../cluster.ts";
import { TENANT } from "../control_plane.ts";
import type { Scenario, Scenarios, Setup } from "../scenario.ts";
import { currentProcess } from "../scheduler.ts";

/** The context of a fault. Leader and followers are those before the fault. */
export interface Scene {
  readonly cluster: SimulatedCluster;
  readonly stream: string;
  readonly load: Load;
  readonly leader: SimulatedBroker;
  readonly followers: readonly [SimulatedBroker, SimulatedBroker];
}

/** Injects a fault; anything still broken when it resolves is healed. */
export type Fault = (scene: Scene) => Promise<void> | void;

/** Starts a load whose calls are retried until they time out. */
export function startLoad(cluster: SimulatedCluster, stream: string): Promise<Load> {
  const reconnect = { attempts: 1000, maxBackoffMs: 200 };
  const connect = () => cluster.connect({ idleTimeoutMs: 3000, keepAliveMs: 800, reconnect });
  return Load.start({ connect, callMs: 8000 }, stream);
}

/**
 * A scenario for each fault, with the timing of spec/cluster-tests.md §2.1. After healing, the
 * cluster must be fully replicated and the clients' history valid.
 */
export function underLoad(faults: Readonly<Record<string, Fault>>, setup: Setup = {}): Scenarios {
  const settings = {
    controlPlane: { ...TIMINGS.short.controlPlane, ...setup.settings?.controlPlane },
    brokers: { ...TIMINGS.short.brokers, ...setup.settings?.brokers },
  };
  const scenarioOf = (fault: Fault): Scenario => ({
    ...setup,
    settings,
    async run(cluster) {
      const stream = "loaded";
      const [leader, ...followers] = await create(cluster, "stream", stream);
      const load = await startLoad(cluster, stream);
      await fault({ cluster, stream, load, leader, followers });
      cluster.heal();
      await load.flows();
      await cluster.settled();
      await load.flows();
      assertEquals((await load.finish()).slice(0, 10), []);
    },
  });
  return Object.fromEntries(Object.entries(faults).map(([name, run]) => [name, scenarioOf(run)]));
}

/** Creates a stream or cache and waits until it is served; returns its leader and followers. */
export async function create(
  cluster: SimulatedCluster,
  kind: "stream" | "cache",
  name: string,
  fields: object = {},
) {
  await (kind === "stream"
    ? cluster.createStream(name, fields)
    : cluster.createCache(name, fields));
  const { leader, replicas } = await poll(() => cluster.assignment(name), { what: "a leader" });
  await cluster.settled();
  await using client = await cluster.connect();
  await poll(async () => {
    await (kind === "stream"
      ? client.stream(name).read({ shard: 0 })
      : client.cache(name).get("key"));
    return true;
  }, { what: `a read of ${name}` });
  const brokers = [leader, ...replicas].map((id) => cluster.broker(id));
  return brokers as [SimulatedBroker, SimulatedBroker, SimulatedBroker];
}

/** Waits until shard 0 of `name` is assigned to a leader other than `former`; returns it. */
export function nextLeader(cluster: SimulatedCluster, name: string, former: SimulatedBroker) {
  return poll(async () => {
    const leader = await cluster.leaderOf(name);
    return leader !== former && leader;
  }, { deadlineMs: 60_000, everyMs: 50, what: `a leader other than ${former.id}` });
}

/** The generation of every shard, which any step of a move or failover changes. */
export async function generations(cluster: SimulatedCluster): Promise<number[]> {
  return (await cluster.assignments()).map(({ generation }) => generation);
}

/** Moves shard 0 of `name`, and waits until `destination` leads it. */
export async function moveTo(
  cluster: SimulatedCluster,
  name: string,
  destination: SimulatedBroker,
) {
  await cluster.settled();
  const isLed = async () => await cluster.leaderOf(name) === destination;
  if (!await isLed()) await cluster.beginMove(name, destination);
  await poll(isLed, { deadlineMs: 60_000, what: `${name} on ${destination.id}` });
}

/** Waits until a broker other than `former` leads the stream and acknowledges records. */
export async function isLedByAnother(scene: Scene, former = scene.leader): Promise<void> {
  await nextLeader(scene.cluster, scene.stream, former);
  await scene.load.flows();
}

/** Waits until the control plane has noticed that a broker is silent. */
export async function isMissed(cluster: SimulatedCluster, { id }: SimulatedBroker): Promise<void> {
  const isUnreachable = async () => !(await cluster.members()).includes(id);
  await poll(isUnreachable, { everyMs: 100, what: `${id} is missed` });
}

/** Restarts the brokers on volumes of 16 MiB, whose free space they can measure. */
export async function limitVolumes(cluster: SimulatedCluster): Promise<void> {
  for (const broker of cluster.brokers) {
    await broker.stop();
    broker.volume.sizeBytes = 16 * 1024 * 1024;
    broker.start();
  }
  await poll(async () => (await cluster.members()).length === cluster.brokers.length);
}

/** Fills the disk of a broker, and waits until a write has failed. */
export async function fill(broker: SimulatedBroker): Promise<void> {
  const failures = () => broker.metric("felix_storage_full_total");
  const before = await failures();
  broker.volume.disk.capacityBytes = 0;
  await poll(async () => await failures() > before, { what: `a full disk on ${broker.id}` });
}

/** Waits until a new write fails for lack of a majority, and asserts that none was acknowledged. */
export async function isWithoutMajority({ load }: Scene): Promise<void> {
  const sinceMs = performance.now();
  await poll(() => load.failedSince(sinceMs).length > 0, { what: "a write without a majority" });
  assertEquals(load.ackedSince(sinceMs), 0, "acknowledged by one of three");
}

/**
 * Connects to one broker, without the client's routing and retries. The returned function sends a
 * request and resolves to the type, code and reason of the answer.
 */
export async function connectRaw({ scheduler, plane }: SimulatedCluster, broker: SimulatedBroker) {
  const transport = scheduler.network.transport(currentProcess()!);
  const hostname = broker.process.address;
  const connection = await transport.connect({
    hostname,
    port: 5000,
    serverName: hostname,
    caCerts: [],
  });
  const control = new RawStream(await connection.openBidirectional());
  await control.ask({ type: "auth", tenant_id: TENANT, token: plane.clientToken, ...NEWEST_OFFER });
  return async (type: string, fields: object): Promise<string> => {
    const names = { tenant_id: TENANT, namespace: NAMESPACE, request_id: 1 };
    const answer = await control.ask({ type, ...names, ...fields });
    const detail = answer["detail"] as { reason?: string } | undefined;
    return [answer["type"], answer["code"], detail?.reason].join(" ").trim();
  };
}
