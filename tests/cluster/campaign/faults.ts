// The faults that a nemesis injects (spec/cluster-tests.md §4.9). A fault resolves once it has
// taken effect and throws if it does not. Healing the cluster ends it.

import { poll, sleep } from "../../support/poll.ts";
import type { Random } from "../../simulation/random.ts";
import type { ClusterBroker } from "../replication/cluster_broker.ts";
import type { CuttableLink } from "../replication/cuttable_link.ts";
import type { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { LISTS, OBJECTS } from "./ground.ts";

/** The cluster and broker that a fault targets. */
export interface Scene {
  readonly cluster: ReplicatedCluster;
  readonly target: ClusterBroker;
  readonly random: Random;
}

export interface Fault {
  begin(scene: Scene): Promise<void>;
  /** Undoes any part of the fault that `ReplicatedCluster.heal` does not. */
  end?(scene: Scene): Promise<void>;
  /** Whether the targeted broker must lead one of the workload's append-only streams (`LISTS`). */
  readonly needsLeader?: boolean;
  /** The fault affects no single broker and ignores the target. */
  readonly sparesBrokers?: boolean;
}

/** Added latency of a slow link. */
const SLOW_MS = 250;
const SLOW_SYNC_MS = 200;
/** Deadline for a partitioned or drained broker to lose its leaderships. */
const FAIL_OVER_MS = 20_000;
/** A fault must be observable within this time. */
const EFFECT_MS = 5000;

/** The control plane replaces a broker that sends no heartbeat for this long. */
const EXPIRY_MS = 2000;

const PEER_CONNECTIONS = "felix_broker_peer_connections";

const othersOf = ({ cluster, target }: Scene): ClusterBroker[] =>
  cluster.brokers.filter((broker) => broker !== target);

const another = (scene: Scene): ClusterBroker => scene.random.pick(othersOf(scene));

/** Drains the target, so that its shards move away one by one until the drain is cancelled. */
async function drain({ cluster, target }: Scene): Promise<void> {
  await cluster.ask("POST", `/v1/nodes/${target.id}/drain`);
  const isLess = async () => {
    const leaders = await Promise.all(OBJECTS.map((object) => cluster.leaderOf(object)));
    return !leaders.includes(target);
  };
  await poll(isLess, { deadlineMs: FAIL_OVER_MS, what: `${target.id} leads nothing` });
}

async function activate({ cluster, target }: Scene): Promise<void> {
  await cluster.ask("PATCH", `/v1/nodes/${target.id}`, { lifecycle: "live" });
}

/** Kills the source or destination of a shard move in progress. */
async function interruptMove(scene: Scene): Promise<void> {
  const { cluster, target, random } = scene;
  const leaders = await Promise.all(LISTS.map((list) => cluster.leaderOf(list)));
  const destination = another(scene);
  await cluster.move(LISTS[leaders.indexOf(target)]!, destination.id);
  await sleep(300);
  await random.pick([target, destination]).kill();
}

/** Partitions the target from its peers in both directions. */
async function partition(scene: Scene): Promise<void> {
  const { target } = scene;
  const others = othersOf(scene);
  const before = await target.metric(PEER_CONNECTIONS);
  await target.cutOffFrom(...others.map(({ id }) => id));
  // Wait until the target's peer connection count shows the partition: it rejects incoming
  // connections, while its outgoing ones stay open but unused.
  const hasEffect = async () => {
    const connections = await target.metric(PEER_CONNECTIONS);
    return connections < before || connections <= others.length;
  };
  await poll(hasEffect, { deadlineMs: EFFECT_MS, what: `${target.id} rejects its peers` });
}

const disturbancesAt = (brokers: readonly ClusterBroker[]): number =>
  brokers.reduce((sum, { disturbances }) => sum + disturbances, 0);

/** Breaks the TCP connections to every broker, three times and while requests are in flight. */
async function breakLinks({ cluster }: Scene, strike: (link: CuttableLink) => void): Promise<void> {
  const before = disturbancesAt(cluster.brokers);
  for (let round = 0; round < 3; round++) {
    for (const { inboundLink } of cluster.brokers) strike(inboundLink);
    await sleep(500);
  }
  if (disturbancesAt(cluster.brokers) === before) throw new TypeError("no TCP connection is open");
}

const halfOpenLinks = (scene: Scene): Promise<void> =>
  breakLinks(scene, (link) => link.halfOpen(scene.random.pick(["caller", "target"] as const)));

/** Delays or drops the target's traffic to its peers. */
async function delayOutbound(scene: Scene, delayMs: number): Promise<void> {
  const others = othersOf(scene);
  const disturbed = () => disturbancesAt(others);
  const before = disturbed();
  for (const other of others) other.slowDown(delayMs, scene.target);
  const hasEffect = () => disturbed() > before;
  await poll(hasEffect, { deadlineMs: EFFECT_MS, what: `traffic of ${scene.target.id}` });
}

async function dropControlPlaneReplies({ target }: Scene): Promise<void> {
  target.cutOffFromControlPlane("answers");
  const hasEffect = () => target.missesControlPlane;
  await poll(hasEffect, { deadlineMs: EFFECT_MS, what: `a lost answer to ${target.id}` });
}

/** Calls `strike` with a stream that the target broker leads; waits for the stream's failover. */
async function loseList(
  { cluster, target }: Scene,
  strike: (list: string) => Promise<void>,
): Promise<void> {
  const leaders = await Promise.all(LISTS.map((list) => cluster.leaderOf(list)));
  const list = LISTS[leaders.indexOf(target)]!;
  await strike(list);
  const isOther = async () => await cluster.leaderOf(list) !== target;
  await poll(isOther, { deadlineMs: FAIL_OVER_MS, what: `another leader of ${list}` });
}

/** Isolates the target from everything but clients, until its shard fails over. */
function isolate(scene: Scene): Promise<void> {
  return loseList(scene, async () => {
    scene.target.cutOffFromControlPlane();
    await partition(scene);
  });
}

const moveShard = (scene: Scene): Promise<void> =>
  loseList(scene, (list) => scene.cluster.move(list, another(scene).id));

async function restartLoop({ target }: Scene): Promise<void> {
  for (let round = 0; round < 2; round++) {
    await target.kill();
    target.start();
    await sleep(500);
    await target.kill();
    target.start();
  }
}

/** Faults that `overlap` applies to two brokers at once. None needs cleanup beyond healing. */
const SINGLE: readonly Fault["begin"][] = [
  ({ target }) => target.kill(),
  ({ target }) => target.suspend(),
  partition,
  (scene) => delayOutbound(scene, SLOW_MS),
  dropControlPlaneReplies,
];

async function overlap(scene: Scene): Promise<void> {
  const { random } = scene;
  const first = random.below(SINGLE.length);
  const second = (first + 1 + random.below(SINGLE.length - 1)) % SINGLE.length;
  const other = another(scene);
  await SINGLE[first]!(scene);
  await SINGLE[second]!({ ...scene, target: other });
}

/** Number of disk faults injected so far; makes each one-shot fault differ from the last. */
let diskFaults = 0;

/** Kills the target, because a broker recovers from a disk error only by restarting. */
const restart = ({ target }: Scene): Promise<void> => target.kill();

/** Freezes the control plane until every lease that depends on it would have expired. */
async function stopControlPlane({ cluster }: Scene): Promise<void> {
  cluster.controlPlane.suspend();
  await sleep(2 * EXPIRY_MS);
}

export const FAULTS = {
  Kill: { begin: ({ target }) => target.kill() },
  Pause: { begin: ({ target }) => target.suspend() },
  Partition: { begin: partition },
  DropOutbound: { begin: (scene) => delayOutbound(scene, Infinity) },
  DelayOutbound: { begin: (scene) => delayOutbound(scene, SLOW_MS) },
  ResetLinks: { begin: (scene) => breakLinks(scene, (link) => link.reset()), sparesBrokers: true },
  HalfOpenLinks: { begin: halfOpenLinks, sparesBrokers: true },
  DropControlPlaneReplies: { begin: dropControlPlaneReplies },
  SlowFsync: { begin: ({ target }) => target.failOnDisk(`fsync_delay_ms=${SLOW_SYNC_MS}`) },
  FsyncFailOnce: {
    begin: ({ target }) => target.failOnDisk("fsync=fail_once", `generation=${++diskFaults}`),
    end: restart,
  },
  MoveShard: { begin: moveShard, needsLeader: true },
  Drain: { begin: drain, end: activate },
  InterruptedMove: { begin: interruptMove, needsLeader: true },
  Isolate: { begin: isolate, needsLeader: true },
  KillTwo: {
    begin: async (scene) => {
      await Promise.all([scene.target, another(scene)].map((broker) => broker.kill()));
    },
  },
  PartitionAndDelay: {
    begin: async (scene) => {
      const other = another(scene);
      await delayOutbound({ ...scene, target: other }, SLOW_MS);
      await partition(scene);
    },
  },
  Overlap: { begin: overlap },
  RestartLoop: { begin: restartLoop },
  TornWrite: {
    begin: ({ target }) => target.failOnDisk("write=eio_once", `write_generation=${++diskFaults}`),
    end: restart,
  },
  ControlPlaneStop: { begin: stopControlPlane, sparesBrokers: true },
  ControlPlaneLeaderKill: {
    begin: ({ cluster }) => cluster.controlPlane.killLeader(),
    sparesBrokers: true,
  },
} as const satisfies Readonly<Record<string, Fault>>;

export type FaultName = keyof typeof FAULTS;
