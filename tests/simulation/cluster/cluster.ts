// A simulated cluster as its operator sees it: brokers, the REST API and new clients.

import { connect, type ConnectOptions, type FelixClient } from "@felix/client";
import { CACHE, LISTS, QUEUE } from "../../cluster/campaign/ground.ts";
import type { Assignment, Copies } from "../../cluster/replication/replicated_cluster.ts";
import { poll } from "../../support/poll.ts";
import { SimulatedBroker } from "./broker.ts";
import { SimulatedControlPlane, TENANT } from "./control_plane.ts";
import type { Profile } from "./profile.ts";
import { currentProcess, type Scheduler } from "./scheduler.ts";

export const NAMESPACE = "ns";
/** The streams whose history is judged. */
export const STREAMS: readonly string[] = [...LISTS, QUEUE];
/** The stream that is deleted and recreated. */
export const SCRATCH = "scratch";
/** The stream with several shards, retention and trims. */
export const SHARDED = "sharded";
export const SHARDS = 2;
export const RETAINED_BYTES = 8192;

const RESOURCES = `/v1/tenants/${TENANT}/namespaces/${NAMESPACE}`;

/** A control plane and its brokers. */
export class SimulatedCluster {
  readonly plane: SimulatedControlPlane;
  readonly brokers: readonly SimulatedBroker[];

  constructor(readonly scheduler: Scheduler, readonly profile: Profile) {
    const plane = this.plane = new SimulatedControlPlane(scheduler);
    const length = profile.brokers;
    this.brokers = Array.from({ length }, (_, index) => new SimulatedBroker(index, plane, profile));
  }

  /** Starts every process, and creates the streams and the cache. */
  async start(): Promise<void> {
    await this.plane.start();
    const namespace = { namespace: NAMESPACE, display_name: "" };
    await this.plane.ask("POST", `/v1/tenants/${TENANT}/namespaces`, namespace);
    for (const broker of this.brokers) broker.start();
    await poll(async () => await this.problem() === null, { what: "membership", everyMs: 100 });
    for (const stream of [...STREAMS, SCRATCH]) await this.createStream(stream);
    const retention = { max_size_bytes: RETAINED_BYTES };
    await this.createStream(SHARDED, { shards: SHARDS, retention });
    await this.createCache(CACHE);
  }

  /** Creates a cache as the profile says, except for `fields` of the REST request. */
  async createCache(cache: string, fields: object = {}): Promise<void> {
    await this.plane.ask("POST", `${RESOURCES}/caches`, { cache, ...this.#shape, ...fields });
  }

  /** Creates a stream as the profile says, except for `fields` of the REST request. */
  async createStream(stream: string, fields: object = {}): Promise<void> {
    const durable = { kind: "Stream", delivery: "AtLeastOnce", durable: true };
    const body = { stream, ...durable, ...this.#shape, ...fields };
    await this.plane.ask("POST", `${RESOURCES}/streams`, body);
  }

  async deleteStream(stream: string): Promise<void> {
    await this.plane.ask("DELETE", `${RESOURCES}/streams/${stream}`);
  }

  /** A client with default settings, in the calling process. */
  connect(options: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    const addresses = this.brokers.map(({ address }) => address);
    addresses.push(...addresses.splice(0, this.scheduler.random.below(addresses.length)));
    return connect({
      addresses,
      tenant: TENANT,
      namespace: NAMESPACE,
      token: this.plane.clientToken,
      transport: this.scheduler.network.transport(currentProcess()!),
      ...options,
    });
  }

  broker(id: string): SimulatedBroker {
    return this.brokers.find((broker) => broker.id === id)!;
  }

  assignments(): Promise<Assignment[]> {
    return this.#list("/v1/shard-assignments?limit=1000");
  }

  /** Why the control plane does not report a settled, fully replicated cluster; else `null`. */
  async problem(): Promise<string | null> {
    const live = await this.#list<{ node: { node_id: string } }>("/v1/nodes?lifecycle=live");
    const absent = this.brokers.find(({ id }) => !live.some(({ node }) => node.node_id === id));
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

  get #shape(): object {
    const { consistency, replicas } = this.profile;
    return { shards: 1, consistency, replication_factor: replicas };
  }

  async #list<Item>(path: string): Promise<Item[]> {
    return (await this.plane.ask<{ items: Item[] }>("GET", path)).items;
  }
}
