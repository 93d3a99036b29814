// Broker status and load during one placement pass (spec/controlplane.md §9.2). Added replicas
// count immediately and removed ones until the next pass, so a failed write never leaves a broker
// above its limit.

import { machineOf } from "@felix/service";
import type { ShardAssignment, ShardKey } from "../model/records.ts";
import { learnerOf } from "./evidence.ts";
import type { Impairment, PlacementInput } from "./input.ts";
import { type MachineLoad, MachineLoads } from "./machine_loads.ts";
import { nodeHash, score } from "./score.ts";
import { compareText, keyText, type Shard } from "./shard.ts";

/**
 * A broker's status for a shard. `draining`: serving, but should hand the shard off; `leaving`:
 * stopped, but its lease may still be valid; `gone`: not serving.
 */
export type NodeAvailability = "live" | "draining" | "leaving" | "gone";

/** One broker during a pass. */
export interface Broker {
  readonly id: string;
  readonly hash: bigint;
  readonly region: string;
  /** Whether it has a data directory. */
  readonly hasStorage: boolean;
  /** Id of its data directory. */
  readonly storeId: string | undefined;
  /** The machine id, shared by the workers of one `felix server`; otherwise the broker's id. */
  readonly machine: string;
  /** Failure domain: its zone, or its machine if it has none. */
  readonly domain: string;
  readonly availability: NodeAvailability;
  readonly silentMs: number;
  /** Why the broker should not lead; `undefined` if it may. */
  readonly impairment: Impairment | undefined;
  /** Relative placement weight; with 0, no new shards are placed on the broker. */
  readonly weight: number;
  readonly maxRoles: number;
  /** Shards that it leads or follows. */
  roles: number;
  /** Shards that it will lead once the current moves finish. */
  leads: number;
  /** Change in the number of shards it leads if the moves delayed by the move limits were done. */
  queued: number;
}

function silence(input: PlacementInput, heartbeatMillis: number): number {
  return Math.max(0, input.nowMillis - heartbeatMillis);
}

function brokers(input: PlacementInput): Broker[] {
  const { expiryTimeoutMs, regrantMarginMs } = input.policy;
  return input.nodes.map(({ node_id, spec, status }): Broker => {
    const silentMs = silence(input, status.last_heartbeat_at_millis);
    const serves = status.lifecycle === "live" || status.lifecycle === "draining";
    const absence = silentMs <= expiryTimeoutMs + regrantMarginMs ? "leaving" : "gone";
    const machine = machineOf(node_id);
    return {
      id: node_id,
      machine,
      hash: nodeHash(node_id),
      region: spec.region,
      hasStorage: status.store_id !== undefined,
      storeId: status.store_id,
      domain: spec.zone === undefined ? `node ${machine}` : `zone ${spec.zone}`,
      availability: serves ? status.lifecycle as "live" | "draining" : absence,
      silentMs,
      impairment: input.impaired?.get(node_id),
      weight: spec.capacity.weight,
      maxRoles: spec.capacity.max_shards ?? Infinity,
      roles: 0,
      leads: 0,
      queued: 0,
    };
  }).sort((a, b) => compareText(a.id, b.id));
}

/** The live brokers that were drained. Without a better broker, they all count as ordinary ones. */
function lastResorts({ drained }: PlacementInput, all: readonly Broker[]): Set<string> {
  const live = all.filter(({ availability }) => availability === "live");
  const hasBetter = live.some(({ id, weight, impairment }) =>
    !drained?.has(id) && weight > 0 && impairment === undefined
  );
  return new Set(hasBetter ? live.map(({ id }) => id).filter((id) => drained?.has(id)) : []);
}

function ownerText({ tenant_id, namespace, stream, kind }: ShardKey): string {
  return `${tenant_id}/${namespace}/${stream}/${kind}`;
}

/** All brokers and their load. */
export class Fleet {
  readonly #byId: ReadonlyMap<string, Broker>;
  readonly #eligible: readonly Broker[];
  /** Cache for `eligible`, keyed by storage requirement and region. */
  readonly #eligibleFor = new Map<string, readonly Broker[]>();
  readonly #lastResorts: ReadonlySet<string>;
  readonly #backgroundFsync: ReadonlyMap<string, ReadonlySet<string>>;
  readonly #bridges: ReadonlySet<string>;
  /** Number of shards each broker will lead, per stream or cache. */
  readonly #ownLeads = new Map<string, Map<string, number>>();
  readonly #receiving = new Set<string>();
  /** Whether any machine has several workers that take shards. */
  readonly hasWorkers: boolean;
  /** Whether any broker that takes shards is slow or unsteady. */
  readonly hasSick: boolean;
  /** Brokers that hold fewer replicas than this are preferred as leaders of new shards. */
  readonly cap: number;
  /** Target maximum of shards led per broker. */
  readonly leaderShare: number;
  readonly loads: MachineLoads;
  /** The machines that take durable replicas, each with its workers that do. */
  readonly storing: ReadonlyMap<MachineLoad, readonly Broker[]>;

  constructor(input: PlacementInput, shards: readonly Shard[]) {
    const all = brokers(input);
    this.#byId = new Map(all.map((broker) => [broker.id, broker]));
    this.#eligible = all.filter((broker) => broker.availability === "live" && broker.weight > 0);
    this.#lastResorts = lastResorts(input, all);
    this.#backgroundFsync = input.backgroundFsync ?? new Map();
    this.hasWorkers = new Set(this.#eligible.map(({ machine }) => machine)).size <
      this.#eligible.length;
    this.hasSick = this.#eligible.some(({ id }) => this.isSick(id));
    this.#bridges = new Set(
      input.policy.bridges.map(({ source, destination }) => `${source}>${destination}`),
    );
    const replicaSet = shards.reduce((sum, { owner }) => sum + owner.factor, 0);
    const places = Math.max(1, this.#eligible.length);
    this.cap = Math.max(1, Math.ceil(replicaSet / places));
    const leaders = this.#eligible.filter(({ id }) => this.isFavoured(id)).length || places;
    // The others do not share the shards that a sick broker keeps.
    const kept = shards.filter((shard) => {
      const { assignment } = shard;
      if (assignment === undefined || !this.isSick(assignment.leader)) return false;
      return assignment.replicas.length === 0 || this.outrunsSlowDisk(shard);
    });
    const shared = leaders < places ? shards.length - kept.length : shards.length;
    this.leaderShare = Math.max(1, Math.ceil(shared / leaders));
    for (const assignment of input.assignments) this.#count(undefined, assignment);
    this.loads = new MachineLoads(input, shards);
    const withStorage = this.#eligible.filter(({ hasStorage }) => hasStorage);
    this.storing = Map.groupBy(withStorage, ({ id }) => this.loads.of(id));
  }

  /** The bytes that a machine would hold if all disks were equally full. */
  shareBytes(load: MachineLoad): number {
    if (!this.storing.has(load)) return 0;
    let bytes = 0;
    let capacityBytes = 0;
    for (const each of this.storing.keys()) {
      bytes += each.bytes;
      capacityBytes += each.capacityBytes;
    }
    return Math.round(bytes * load.capacityBytes / capacityBytes);
  }

  /** Whether a shard bound to `region` may be placed on a broker in `brokerRegion`. */
  allows(region: string | undefined, brokerRegion: string): boolean {
    return region === undefined || region === brokerRegion ||
      this.#bridges.has(`${region}>${brokerRegion}`);
  }

  broker(id: string): Broker | undefined {
    return this.#byId.get(id);
  }

  /** Whether a broker's clock and disk allow it to lead. */
  isHealthy(id: string): boolean {
    const impairment = this.#byId.get(id)?.impairment;
    return impairment !== "clock" && impairment !== "disk";
  }

  /** Whether a broker is slow or unsteady, and leads only what no other can. */
  isSick(id: string): boolean {
    const impairment = this.#byId.get(id)?.impairment;
    return impairment === "slow" || impairment === "unsteady";
  }

  /**
   * Whether the shard's leader has a slow disk for which the shard's writes do not wait. A handover
   * would wait for that disk, and so stop a shard that is fast.
   */
  outrunsSlowDisk({ key, assignment, owner }: Shard): boolean {
    if (assignment === undefined || assignment.replicas.length === 0) return false;
    const { leader } = assignment;
    if (this.#byId.get(leader)?.impairment !== "slow" || this.isLastResort(leader)) return false;
    const waiting = this.#backgroundFsync.get(leader);
    return owner.durable && !owner.isQuorum && waiting !== undefined && !waiting.has(keyText(key));
  }

  /** Whether a broker has restarted since its drain, and gets only what no other can take. */
  isLastResort(id: string): boolean {
    return this.#lastResorts.has(id);
  }

  /** Whether a broker can lead, but any other is preferred. */
  isAvoided(id: string): boolean {
    return this.isSick(id) || this.isLastResort(id);
  }

  /** Whether a broker takes a share of the load: it has no impairment, and is no last resort. */
  isFavoured(id: string): boolean {
    return this.isHealthy(id) && !this.isAvoided(id);
  }

  /** Whether broker `id` can serve the shard; `draining` if its region is not allowed for it. */
  availability(shard: Shard, id: string): NodeAvailability {
    const broker = this.#byId.get(id);
    if (broker === undefined) return "gone";
    const mayStay = this.allows(shard.owner.region, broker.region);
    return broker.availability === "live" && !mayStay ? "draining" : broker.availability;
  }

  /** Brokers that may host this shard, including full ones, sorted by id. */
  eligible(shard: Shard): readonly Broker[] {
    const { region, storage } = shard.owner;
    const kind = `${storage} ${region ?? ""}`;
    const known = this.#eligibleFor.get(kind);
    if (known !== undefined) return known;
    const allowed = this.#eligible.filter((broker) =>
      this.allows(region, broker.region) && this.suits(shard, broker)
    );
    this.#eligibleFor.set(kind, allowed);
    return allowed;
  }

  /** Stopped brokers that could take a replica of the shard if they were running, sorted by id. */
  absent(shard: Shard): Broker[] {
    return [...this.#byId.values()].filter((broker) =>
      (broker.availability === "leaving" || broker.availability === "gone") && broker.weight > 0 &&
      broker.hasStorage && this.allows(shard.owner.region, broker.region)
    );
  }

  /** Whether a broker has the storage a shard needs. Caches need none if no broker has any. */
  suits({ owner: { storage } }: Shard, { hasStorage }: Broker): boolean {
    if (hasStorage || storage === "any") return true;
    return storage === "preferred" && !this.#eligible.some((broker) => broker.hasStorage);
  }

  /** Whether any broker takes new shards. */
  get hasEligible(): boolean {
    return this.#eligible.length > 0;
  }

  /** Whether any eligible broker may host a shard bound to `region`. */
  reaches(region: string | undefined): boolean {
    return this.#eligible.some((broker) => this.allows(region, broker.region));
  }

  /** Whether any broker that accepts new shards has a zone configured. */
  get hasZones(): boolean {
    return this.#eligible.some(({ machine, domain }) => domain !== `node ${machine}`);
  }

  machine(id: string): string {
    return this.#byId.get(id)?.machine ?? machineOf(id);
  }

  /** The broker in `set` that is on the machine of `id`, which may be `id` itself. */
  onMachineOf(id: string, set: readonly string[]): string | undefined {
    const machine = this.machine(id);
    return set.find((other) => this.machine(other) === machine);
  }

  /** Whether any shard's replica is being copied to `machine`, so its load is about to change. */
  isReceiving(machine: string): boolean {
    return this.#receiving.has(machine);
  }

  /** How many shards of this stream or cache a broker, and its whole machine, will lead. */
  ownLeads(shard: Shard, id: string): { readonly worker: number; readonly machine: number } {
    const counts = this.#ownLeads.get(ownerText(shard.key));
    let machine = 0;
    for (const [other, count] of counts ?? []) {
      if (this.machine(other) === this.machine(id)) machine += count;
    }
    return { worker: counts?.get(id) ?? 0, machine };
  }

  domain(id: string): string {
    return this.#byId.get(id)?.domain ?? `node ${machineOf(id)}`;
  }

  /** Number of distinct failure domains in a replica set. */
  spread(set: readonly string[]): number {
    return new Set(set.map((id) => this.domain(id))).size;
  }

  /** The rendezvous hash of a shard and a broker; the greatest wins. */
  score(shard: Shard, id: string): bigint {
    return score(shard.hash, this.#byId.get(id)?.hash ?? nodeHash(id));
  }

  /** Updates the load counts when `after` replaces the shard's assignment. */
  replace(shard: Shard, after: ShardAssignment, before = shard.assignment): void {
    this.#count(before, after);
    this.loads.replace(shard, after, before);
  }

  #count(before: ShardAssignment | undefined, after: ShardAssignment): void {
    const had = before === undefined ? [] : [before.leader, ...before.replicas];
    for (const id of [after.leader, ...after.replicas]) {
      const broker = this.#byId.get(id);
      if (broker !== undefined && !had.includes(id)) broker.roles++;
    }
    const learner = learnerOf(after) ?? after.joining;
    if (learner !== undefined) this.#receiving.add(this.machine(learner));
    if (before !== undefined) this.#leads(before, -1);
    this.#leads(after, 1);
  }

  #leads(assignment: ShardAssignment, change: number): void {
    const { leader, successor, move_reason } = assignment;
    const stays = successor === undefined || move_reason === "replace";
    const next = stays ? undefined : this.#byId.get(successor);
    const broker = next?.availability === "live" ? next : this.#byId.get(leader);
    if (broker === undefined) return;
    broker.leads += change;
    const owner = ownerText(assignment);
    const counts = this.#ownLeads.get(owner) ?? new Map<string, number>();
    this.#ownLeads.set(owner, counts.set(broker.id, (counts.get(broker.id) ?? 0) + change));
  }
}
