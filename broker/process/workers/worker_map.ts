// Assigns shards to a broker's workers. The mapping depends only on names and the worker count, so
// workers need no coordination; a stream's or cache's shards are spread across workers.

import { shardForKey } from "@felix/wire";
import type { BrokerAddress, ShardOwner } from "@felix/wire";
import type { ClusterView, NamedShard } from "../../server/cluster_view.ts";

const encoder = new TextEncoder();

/** One worker's view of its broker's workers. Clients see each worker as a broker. */
export class WorkerMap implements ClusterView {
  /** Number of this worker, from 0. */
  readonly self: number;
  readonly #workers: number;
  #addresses: readonly string[] = [];

  /** `self`: the number of this worker; `workers`: how many there are. */
  constructor(self: number, workers: number) {
    this.self = self;
    this.#workers = workers;
  }

  get nodeId(): string {
    return nodeIdOf(this.self);
  }

  /** Sets the workers' client addresses, as `host:port` in worker order. */
  setAddresses(addresses: readonly string[]): void {
    this.#addresses = addresses;
  }

  serves(shard: NamedShard): boolean {
    return this.#workerOf(shard) === this.self;
  }

  brokers(): BrokerAddress[] {
    return this.#addresses.map((addr, worker) => ({ node_id: nodeIdOf(worker), addr }));
  }

  ownerOf(shard: NamedShard): Omit<ShardOwner, "shard"> {
    const worker = this.#workerOf(shard);
    const addr = this.#addresses[worker];
    if (addr === undefined) return { generation: 0n, unavailable: "owner_unavailable" };
    return { node_id: nodeIdOf(worker), addr, generation: 0n };
  }

  #workerOf({ kind, tenant, namespace, name, shard }: NamedShard): number {
    const key = encoder.encode(`${kind}/${tenant}/${namespace}/${name}`);
    return (shardForKey(key, this.#workers) + shard) % this.#workers;
  }
}

function nodeIdOf(worker: number): string {
  return `worker-${worker + 1}`;
}
