// Which worker of this broker serves which shard. Rule: names and the number of workers decide it
// alone, so that no worker asks another; the shards of a stream or cache lie on different workers.

import { shardForKey } from "@felix/wire";
import type { BrokerAddress, ShardOwner } from "@felix/wire";
import type { ClusterView, NamedShard } from "../../server/cluster_view.ts";

const encoder = new TextEncoder();

/** The workers of one broker, as one of them knows them: to clients each is a broker. */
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

  /** Takes the addresses at which clients reach the workers, as `host:port` in their order. */
  setAddresses(addresses: readonly string[]): void {
    this.#addresses = addresses;
  }

  /** Whether this worker serves a shard. */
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
