// Schedules a campaign's faults (spec/cluster-tests.md §4.9). Each round has every fault once, in
// an order given by the seed. The next fault starts only after the cluster has recovered.

import type { Random } from "../../simulation/random.ts";
import { sleep } from "../../support/poll.ts";
import type { ClusterBroker } from "../replication/cluster_broker.ts";
import type { ReplicatedCluster } from "../replication/replicated_cluster.ts";
import { type Fault, type FaultName, FAULTS } from "./faults.ts";
import { LISTS, OBJECTS } from "./ground.ts";

/** The faults that a nemesis (fault injector) chooses from, and the cluster that they need. */
export interface Plan {
  /** The faults to choose from. Add new entries of `FAULTS` here. */
  readonly faults: readonly FaultName[];
  /** Broker ids; each shard has replicas on three of them. */
  readonly brokers: readonly string[];
  /** Whether links between brokers must support added latency. */
  readonly canBeSlow: boolean;
  /** Whether the control plane must have three members. */
  readonly hasControlGroup: boolean;
  /** Faults that must take effect, or the test run is inconclusive; the others are optional. */
  readonly needed: readonly FaultName[];
}

const PROCESS: readonly FaultName[] = ["Kill", "Pause", "Partition"];
const THREE = ["b0", "b1", "b2"];

export const NEMESES = {
  process: {
    faults: PROCESS,
    brokers: THREE,
    canBeSlow: false,
    hasControlGroup: false,
    needed: [],
  },
  all: {
    faults: [
      ...PROCESS,
      "DropOutbound",
      "DelayOutbound",
      "ResetLinks",
      "HalfOpenLinks",
      "DropControlPlaneReplies",
      "SlowFsync",
      "FsyncFailOnce",
      "MoveShard",
      "Drain",
    ],
    brokers: THREE,
    canBeSlow: true,
    hasControlGroup: false,
    needed: [],
  },
  adversarial: {
    faults: [
      "Isolate",
      "KillTwo",
      "PartitionAndDelay",
      "Overlap",
      "InterruptedMove",
      "RestartLoop",
      "TornWrite",
    ],
    brokers: [...THREE, "b3"],
    canBeSlow: true,
    hasControlGroup: false,
    needed: ["Isolate", "KillTwo", "RestartLoop"],
  },
  control: {
    faults: ["ControlPlaneStop", "ControlPlaneLeaderKill"],
    brokers: THREE,
    canBeSlow: false,
    hasControlGroup: true,
    needed: [],
  },
} as const satisfies Readonly<Record<string, Plan>>;

export type NemesisName = keyof typeof NEMESES;

/** An injected fault; times are relative to the start of the campaign. */
export interface Strike {
  readonly fault: FaultName;
  /** The affected broker, if any. */
  readonly target: string | null;
  /** The streams and caches that the faulted broker led when the fault began. */
  readonly led: readonly string[];
  readonly beganMs: number;
  readonly healedMs: number;
  /** Time until everything was served again and fully replicated. */
  readonly recoveryMs: number;
  /** Why the fault had no effect; `null` if it had one. */
  readonly noEffect: string | null;
}

/** Chooses faults and their targets, and injects them. */
export class Nemesis {
  readonly #cluster: ReplicatedCluster;
  readonly #random: Random;
  readonly #names: readonly FaultName[];
  #round: FaultName[] = [];
  readonly #startMs = performance.now();
  /** Waits until the cluster serves the test's clients again; throws if it does not. */
  readonly #served: () => Promise<void>;
  /** The streams and caches whose leaders are targeted. */
  readonly #objects: readonly string[];

  constructor(
    cluster: ReplicatedCluster,
    name: NemesisName,
    random: Random,
    served: () => Promise<void>,
    objects = OBJECTS,
  ) {
    this.#objects = objects;
    this.#cluster = cluster;
    this.#names = NEMESES[name].faults;
    this.#random = random;
    this.#served = served;
  }

  /** Number of faults in one round, which injects each fault of the plan once. */
  get roundLength(): number {
    return this.#names.length;
  }

  /** Waits a moment, injects one fault, heals the cluster and waits for recovery. */
  async strike(): Promise<Strike> {
    const random = this.#random;
    if (this.#round.length === 0) this.#round = shuffled(this.#names, random);
    const name = this.#round.pop()!;
    const fault: Fault = FAULTS[name];
    await sleep(random.between(1000, 4000));
    const target = await this.#pickTarget(fault);
    const led = await this.#ledBy(target);
    const scene = { cluster: this.#cluster, target, random };
    const beganMs = this.#nowMs();
    const noEffect = await fault.begin(scene).then(() => null, String);
    await sleep(random.between(2000, 6000));
    await fault.end?.(scene);
    await this.#cluster.heal();
    const healedMs = this.#nowMs();
    await this.#cluster.settled();
    await this.#served();
    const recoveryMs = this.#nowMs() - healedMs;
    const struck = fault.sparesBrokers ? { target: null, led: [] } : { target: target.id, led };
    return { fault: name, ...struck, beganMs, healedMs, recoveryMs, noEffect };
  }

  #nowMs(): number {
    return Math.round(performance.now() - this.#startMs);
  }

  /** Picks a random broker to inject the fault into, preferring one that leads a shard. */
  async #pickTarget({ needsLeader = false }: Fault): Promise<ClusterBroker> {
    const object = this.#random.pick(needsLeader ? LISTS : this.#objects);
    const other = this.#random.pick(this.#cluster.brokers);
    const isLeader = this.#random.chance(0.75) || needsLeader;
    return isLeader ? await this.#cluster.leaderOf(object) : other;
  }

  async #ledBy(broker: ClusterBroker): Promise<string[]> {
    const leaders = await Promise.all(
      this.#objects.map((object) => this.#cluster.leaderOf(object)),
    );
    return this.#objects.filter((_, at) => leaders[at] === broker);
  }
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const rest = [...items];
  return items.map(() => rest.splice(random.below(rest.length), 1)[0]!);
}
