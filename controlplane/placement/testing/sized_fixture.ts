// A model cluster whose shards have sizes and whose machines have disks. Each stream has one shard.

import type { ReplicaReport, Stream } from "../../model/records.ts";
import type { PlacementInput } from "../input.ts";
import { type BrokerOptions, Cluster, QUORUM, streamOf } from "./placement_fixture.ts";

export const GIB = 2 ** 30;

/** A cluster that balances replicas. Sizes are in GiB. */
export class SizedCluster extends Cluster {
  readonly sizes = new Map<string, number>();
  readonly disks = new Map<string, number>();

  addMachine(id: string, disk = 1000, options: BrokerOptions = {}): void {
    this.join(id, options);
    this.disks.set(id, disk);
  }

  addStream(size: number, changes: Partial<Stream> = {}): void {
    const name = `s${this.streams.length}`;
    this.streams = [...this.streams, streamOf(name, { ...QUORUM, ...changes })];
    this.sizes.set(name, size);
  }

  /** The size of a machine's replicas. */
  held(id: string): number {
    return [...this.assignments.values()]
      .filter(({ leader, replicas }) => leader === id || replicas.includes(id))
      .reduce((sum, { stream }) => sum + this.sizes.get(stream)!, 0);
  }

  reportAll(changes: Partial<ReplicaReport> = {}): void {
    for (const { stream } of this.streams) this.report(stream, changes);
  }

  override report(name: string, changes: Partial<ReplicaReport> = {}): void {
    super.report(name, { leader_bytes: this.sizes.get(name)! * GIB, ...changes });
  }

  override input(): PlacementInput {
    const disks = new Map([...this.disks].map(([id, size]) => {
      const free_bytes = Math.max(0, size - this.held(id)) * GIB;
      return [id, { bytes: size * GIB, free_bytes, reserve_bytes: 0 }];
    }));
    return { ...super.input(), disks };
  }
}
