// A simulated cluster as its operator sees it: brokers, the REST API and new clients.

import { connect, type ConnectOptions, type FelixClient } from "@felix/client";
import { CACHE, LISTS, QUEUE } from "../../cluster/campaign/ground.ts";
import type { Assignment, Copies } from "../../cluster/replication/replicated_cluster.ts";
import type { ClusterSettings } from "../../cluster/replication/timing.ts";
import { poll } from "../../support/poll.ts";
import { retireWorkers, SimulatedBroker } from "./broker.ts";
import { SimulatedControlPlane, TENANT } from "./control_plane.ts";
import { eventually } from "./workload/liveness.ts";
import { distance, type Path } from "./distance.ts";
import type { Profile } from "./profile.ts";
import { currentProcess, type Scheduler, type SimulatedProcess } from "./scheduler.ts";

export const NAMESPACE = "ns";
/** The streams whose history is checked. */
export const STREAMS: readonly string[] = [...LISTS, QUEUE];
/** The stream that is deleted and recreated. */
export const SCRATCH = "scratch";
/** The stream with several shards, retention and trims. */
export const SHARDED = "sharded";
export const SHARDS = 2;
/** The queue that tests delayed jobs, ids and schedules; `LIMITED` tests limits and retention. */
export const TIMED = "timed";
export const LIMITED = "limited";
/** The queue whose workers crash, stop and stall. */
export const WORKED = "worked";
/** The queue of parent and child jobs (`FlowJobs`). */
export const FLOWS = "flows";
/** The queue whose jobs have output and final runs (`EndedJobs`). */
export const ENDED = "ended";
/** The queue whose jobs get simultaneous actions (`ContestedJobs`). */
export const CONTESTED = "contested";
/** The queue whose oldest jobs keep postponing themselves (`PostponedJobs`). */
export const POSTPONED = "postponed";
/** The queue whose jobs wait for the previous job with their id (`DebouncedJobs`). */
export const DEBOUNCED = "debounced";
/** The stream that is written with ids and conditions (`CheckedWrites`). */
export const CHECKED = "checked";
/** The stream whose records have subjects (`FilteredReaders`). */
export const TAGGED = "tagged";
/** The stream with ordered and filtered groups (`GroupViews`). */
export const VIEWED = "viewed";
/** The stream whose records are protected from its age limit in turns (`RetainedRecords`). */
export const RETAINED = "retained";
export const RETAINED_SECONDS = 2;
/**
 * The retention size limit: two minimum-size segments. With a smaller limit, retention could remove
 * the newest records.
 */
export const RETAINED_BYTES = 128 * 1024;
/** A cache that evicts above this size. */
export const EVICTING = "evicting";
export const EVICTING_BYTES = 2000;

/** Replication lag, in records, that still counts as caught up while clients publish. */
const IN_FLIGHT_RECORDS = 50;
const RESOURCES = `/v1/tenants/${TENANT}/namespaces/${NAMESPACE}`;

/** A broker, the control plane or a client. */
type Machine = { readonly process: SimulatedProcess };

/** The time to move a machine's shards one by one over a slow link. */
export const MOVES_MS = 120_000;

/** Like `eventually`, with the time for such moves. */
function whileMoving(what: string, problem: () => Promise<string | null>): Promise<void> {
  return eventually(what, problem, MOVES_MS);
}

export class SimulatedCluster {
  /** The round trip to the machine of `moveAway`; 0 if there is none. */
  farRoundTripMs = 0;
  readonly plane: SimulatedControlPlane;
  /** Every worker of every machine. */
  brokers: readonly SimulatedBroker[] = [];
  /** Every process that has connected a client. */
  readonly clientProcesses = new Set<SimulatedProcess>();
  /** How the clients' token source currently fails; `null` if it works. */
  tokenOutage: "throws" | "hangs" | null = null;
  #addedMachines = 0;

  constructor(
    readonly scheduler: Scheduler,
    readonly profile: Profile,
    readonly settings: ClusterSettings = {},
  ) {
    this.plane = new SimulatedControlPlane(scheduler);
    for (let machine = 1; machine <= profile.brokers; machine++) {
      for (let worker = 1; worker <= profile.workers; worker++) this.#addWorker(machine, worker);
    }
  }

  /** Restarts a broker's machine with `count` workers, and waits until the others are retired. */
  async resize(broker: SimulatedBroker, count: number): Promise<void> {
    const before = this.workersOf(broker);
    await Promise.all(before.map((worker) => worker.stop()));
    for (let worker = before.length + 1; worker <= count; worker++) {
      this.#addWorker(broker.machine, worker);
    }
    for (const worker of this.workersOf(broker).slice(0, count)) worker.start();
    await retireWorkers(this.plane, before, count);
    this.brokers = this.brokers.filter((each) => !before.slice(count).includes(each));
  }

  /** Starts a new machine with empty disks, and returns its first worker. */
  addMachine(): SimulatedBroker {
    const machine = this.profile.brokers + ++this.#addedMachines;
    for (let worker = 1; worker <= this.profile.workers; worker++) this.#addWorker(machine, worker);
    const workers = this.brokers.filter((broker) => broker.machine === machine);
    for (const worker of workers) worker.start();
    return workers[0]!;
  }

  /** Waits until a drained machine has no shards, and then removes it permanently. */
  async removeMachine(broker: SimulatedBroker): Promise<void> {
    const workers = this.workersOf(broker);
    await whileMoving(`${broker.id} is not emptied`, async () => {
      const held = (await this.assignments()).find(({ leader, replicas }) =>
        workers.some(({ id }) => id === leader || replicas.includes(id))
      );
      return held === undefined ? null : JSON.stringify(held);
    });
    await Promise.all(workers.map((worker) => worker.stop()));
    this.brokers = this.brokers.filter((each) => !workers.includes(each));
    for (const { id } of workers) {
      await this.plane.ask("POST", `/v1/nodes/${id}/deregister`);
      await this.plane.ask("DELETE", `/v1/nodes/${id}`);
    }
  }

  /** Waits until no move is planned, and a new machine has received a replica. */
  balanced(added: SimulatedBroker): Promise<void> {
    return whileMoving("balancing does not end", async () => {
      const [step] = await this.#list("/v1/placement/plan");
      if (step !== undefined) return JSON.stringify(step);
      const holders = (await this.assignments()).flatMap((
        { leader, replicas },
      ) => [leader, ...replicas]);
      const isUsed = this.workersOf(added).some(({ id }) => holders.includes(id));
      return isUsed || this.profile.replicas === 1 ? null : `${added.id} stays empty`;
    });
  }

  /** The workers on a broker's machine, including that broker, in the order of their numbers. */
  workersOf({ machine }: SimulatedBroker): SimulatedBroker[] {
    return this.brokers.filter((broker) => broker.machine === machine);
  }

  /** Starts every process, and waits until all brokers are members. */
  async start(): Promise<void> {
    await this.plane.start({
      FELIX_SHARD_RESTORE_AFTER_MS: `${this.profile.restoreAfterMs}`,
      // The internal cache for Kafka groups is created automatically, with these settings.
      ...this.profile.kafka === "on" && {
        FELIX_DEFAULT_REPLICATION_FACTOR: `${this.profile.replicas}`,
        FELIX_INITIAL_BROKERS: `${this.profile.brokers}`,
      },
      ...this.settings.controlPlane,
    });
    const namespace = { namespace: NAMESPACE, display_name: "" };
    await this.plane.ask("POST", `/v1/tenants/${TENANT}/namespaces`, namespace);
    for (const broker of this.brokers) broker.start();
    await poll(async () => await this.problem() === null, { what: "membership", everyMs: 100 });
  }

  /** Creates the streams and the cache of the random workload. */
  async createResources(): Promise<void> {
    for (const stream of [...STREAMS, SCRATCH, TIMED, TAGGED, CONTESTED, POSTPONED, DEBOUNCED]) {
      await this.createStream(stream);
    }
    const retention = { max_size_bytes: RETAINED_BYTES };
    await this.createStream(SHARDED, { shards: SHARDS, retention });
    await this.createStream(LIMITED, { retention });
    await this.createStream(RETAINED, { retention: { max_age_seconds: RETAINED_SECONDS } });
    await this.createStream(CHECKED, { shards: SHARDS });
    await this.createStream(WORKED, { shards: SHARDS });
    await this.createStream(FLOWS, { shards: SHARDS });
    await this.createStream(VIEWED, { shards: SHARDS });
    await this.createCache(CACHE);
    await this.createCache(EVICTING, { max_bytes: EVICTING_BYTES });
  }

  /** Creates a cache from the profile; `fields` override the REST request. */
  async createCache(cache: string, fields: object = {}): Promise<void> {
    await this.plane.ask("POST", `${RESOURCES}/caches`, { cache, ...this.#shape, ...fields });
  }

  /** Creates a stream from the profile; `fields` override the REST request. */
  async createStream(stream: string, fields: object = {}, namespace = NAMESPACE): Promise<void> {
    const durable = { kind: "Stream", delivery: "AtLeastOnce", durable: true };
    const body = { stream, ...durable, ...this.#shape, ...fields };
    await this.plane.ask("POST", `/v1/tenants/${TENANT}/namespaces/${namespace}/streams`, body);
  }

  async setRetention(stream: string, retention: object): Promise<void> {
    await this.plane.ask("PATCH", `${RESOURCES}/streams/${stream}`, { retention });
  }

  async deleteStream(stream: string): Promise<void> {
    await this.plane.ask("DELETE", `${RESOURCES}/streams/${stream}`);
  }

  /** A client with default settings, in the calling process. */
  connect(options: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    const addresses = this.brokers.map(({ address }) => address);
    addresses.push(...addresses.splice(0, this.scheduler.random.below(addresses.length)));
    this.clientProcesses.add(currentProcess()!);
    return connect({
      addresses,
      tenant: TENANT,
      namespace: NAMESPACE,
      token: () => this.#token(),
      transport: this.scheduler.network.transport(currentProcess()!),
      // Jobs die on purpose here, and their warnings would bury the report.
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      ...options,
    });
  }

  broker(id: string): SimulatedBroker {
    return this.brokers.find((broker) => broker.id === id)!;
  }

  assignments(): Promise<Assignment[]> {
    return this.#list("/v1/shard-assignments?limit=1000");
  }

  async assignment(name: string, shard = 0): Promise<Assignment> {
    return (await this.assignments()).find((each) => each.stream === name && each.shard === shard)!;
  }

  /** The broker that is assigned to lead shard 0 of a stream or cache. */
  async leaderOf(name: string): Promise<SimulatedBroker> {
    return this.broker((await this.assignment(name)).leader);
  }

  /** Ids of the brokers that the control plane considers live. */
  async members(): Promise<string[]> {
    const live = await this.#list<{ node: { node_id: string } }>("/v1/nodes?lifecycle=live");
    return live.map(({ node }) => node.node_id);
  }

  /** Requests a move of shard 0, retrying until the leader's report lets it be accepted. */
  async beginMove(name: string, { id }: SimulatedBroker): Promise<void> {
    const { tenant_id, namespace, stream, shard, kind } = await this.assignment(name);
    const move = { tenant_id, namespace, stream, shard, kind, destination: id };
    await poll(() => this.plane.ask("POST", "/v1/shard-moves", move), { everyMs: 100 });
  }

  /** Drops the packets between `one` and `others`, until the returned function is called. */
  cut(one: Machine, ...others: Machine[]): () => void {
    const drops = (...ends: string[]) =>
      ends.includes(one.process.name) && others.some(({ process }) => ends.includes(process.name));
    this.scheduler.partitions.add(drops);
    return () => this.scheduler.partitions.delete(drops);
  }

  /** Puts the machine of `far` behind one link to all other brokers, for the rest of the run. */
  moveAway(far: SimulatedBroker, path: Path): void {
    const addresses = this.brokers.map(({ process }) => process.address);
    this.scheduler.distance = distance(far.process.address, addresses, path);
    this.farRoundTripMs = path.roundTripMs;
    this.scheduler.trace("DISTANCE", `${far.id} ${JSON.stringify(path)}`);
  }

  /** Ends partitions, pauses, slow links and hung or full disks, and starts stopped brokers. */
  heal(): void {
    this.scheduler.partitions.clear();
    for (const broker of this.brokers) {
      broker.process.resume();
      broker.process.delaysMs.clear();
      broker.process.links.clear();
      broker.volume.isHung = false;
      broker.volume.disk.capacityBytes = Infinity;
      broker.start();
    }
  }

  /** Waits until every broker is ready, and every shard has all its replicas and little lag. */
  settled(): Promise<void> {
    return eventually("the cluster does not settle", async () => {
      for (const broker of this.brokers) {
        if (!broker.isReady) return `${broker.id} is not ready`;
        const lag = await broker.metric("felix_broker_replication_lag_records");
        if (lag > IN_FLIGHT_RECORDS) return `a follower of ${broker.id} lacks ${lag} records`;
      }
      return await this.problem();
    });
  }

  /** Describes a down broker, moving shard or missing replica; `null` if the cluster is healthy. */
  async problem(): Promise<string | null> {
    const live = await this.members();
    const absent = this.brokers.find(({ id }) => !live.includes(id));
    if (absent !== undefined) return `${absent.id} is not a live member`;
    const moving = (await this.assignments()).find(({ state, successor, joining }) =>
      state === "draining" || successor !== undefined || joining !== undefined
    );
    if (moving !== undefined) return `a shard is still moving: ${JSON.stringify(moving)}`;
    const short = (await this.#list<Copies>("/v1/placement/replication")).find((shard) =>
      shard.current_replicas < shard.desired_replicas || shard.unavailable || shard.halted
    );
    return short === undefined ? null : `a shard is under-replicated: ${JSON.stringify(short)}`;
  }

  #addWorker(machine: number, worker: number): void {
    const { plane, profile, settings } = this;
    const added = new SimulatedBroker(machine, worker, plane, profile, settings.brokers);
    this.brokers = [...this.brokers, added];
  }

  #token(): Promise<string> {
    if (this.tokenOutage === "hangs") return new Promise(() => {});
    if (this.tokenOutage === "throws") return Promise.reject(new TypeError("fetch failed"));
    return this.plane.userToken(NAMESPACE, this.profile.tokenSeconds);
  }

  get #shape(): object {
    const { consistency, replicas } = this.profile;
    return { shards: 1, consistency, replication_factor: replicas };
  }

  async #list<Item>(path: string): Promise<Item[]> {
    return (await this.plane.ask<{ items: Item[] }>("GET", path)).items;
  }
}
