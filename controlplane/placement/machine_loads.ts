// How much data each machine holds during one placement pass (spec/controlplane.md §9.12). Rule: a
// replica that is being copied counts on its destination at once, and no longer on the machine that
// it replaces, so that concurrent moves do not all correct the same imbalance.

import { machineOf } from "@felix/service";
import type { ShardAssignment } from "../model/records.ts";
import { learnerOf } from "./evidence.ts";
import type { DiskSpace, PlacementInput } from "./input.ts";
import type { Shard } from "./shard.ts";

/** What even an empty shard counts as, for its files and its memory. */
export const MIN_SHARD_BYTES = 1024 * 1024;

/** The size that placement assumes for one replica of a shard. */
export function bytesOf({ owner, report }: Shard): number {
  return owner.durable ? Math.max(MIN_SHARD_BYTES, report?.leader_bytes ?? 0) : 0;
}

/** The durable replicas and the disk of one machine. */
export interface MachineLoad {
  readonly machine: string;
  readonly disk: DiskSpace | undefined;
  /** The size of its disk; the mean of the other disks if that is unknown. */
  readonly capacityBytes: number;
  bytes: number;
  replicas: number;
  /** The part of `bytes` in replicated shards that the machine leads, or is about to lead. */
  ledBytes: number;
  /** The part of `bytes` that may not be on the disk yet. */
  incomingBytes: number;
}

/** The part of a machine's disk that its replicas take. */
export function fillOf({ bytes, capacityBytes }: MachineLoad): number {
  return bytes / capacityBytes;
}

/** The loads of all machines. */
export class MachineLoads {
  readonly #disks = new Map<string, DiskSpace>();
  readonly #meanDiskBytes: number;
  /** By the id of a machine, and of each of its workers. */
  readonly #loads = new Map<string, MachineLoad>();

  constructor({ disks = new Map() }: PlacementInput, shards: readonly Shard[]) {
    for (const id of [...disks.keys()].sort()) {
      const disk = disks.get(id);
      if (disk && disk.bytes > 0) this.#disks.set(machineOf(id), disk);
    }
    const totalBytes = this.#disks.values().reduce((sum, { bytes }) => sum + bytes, 0);
    this.#meanDiskBytes = totalBytes / this.#disks.size || 1;
    for (const shard of shards) {
      this.#count(shard, shard.assignment, 1);
      this.#expect(shard, shard.assignment);
    }
  }

  /** The load of the machine of broker `id`. */
  of(id: string): MachineLoad {
    const known = this.#loads.get(id);
    if (known !== undefined) return known;
    const machine = machineOf(id);
    const disk = this.#disks.get(machine);
    const capacityBytes = disk?.bytes ?? this.#meanDiskBytes;
    const load = this.#loads.get(machine) ??
      { machine, disk, capacityBytes, bytes: 0, replicas: 0, ledBytes: 0, incomingBytes: 0 };
    this.#loads.set(id, load).set(machine, load);
    return load;
  }

  /** Whether the disk of broker `id` can take a replica of `shard` without being nearly full. */
  hasRoom(shard: Shard, id: string): boolean {
    const { disk, incomingBytes } = this.of(id);
    if (disk === undefined || !shard.owner.durable) return true;
    const leftBytes = disk.free_bytes - incomingBytes - bytesOf(shard);
    return leftBytes >= Math.max(2 * disk.reserve_bytes, disk.bytes / 10);
  }

  /** Whether a replica of `shard` would leave the disk of broker `id` no space to take writes. */
  wouldFill(shard: Shard, id: string): boolean {
    const { disk, incomingBytes } = this.of(id);
    if (disk === undefined) return false;
    const leftBytes = disk.free_bytes - incomingBytes - bytesOf(shard);
    return leftBytes < disk.reserve_bytes + Math.min(bytesOf(shard), disk.bytes / 20);
  }

  /** Updates the loads when `after` replaces the shard's assignment. */
  replace(shard: Shard, after: ShardAssignment, before: ShardAssignment | undefined): void {
    this.#count(shard, before, -1);
    this.#count(shard, after, 1);
    const learner = learnerOf(after);
    const wasCopying = before !== undefined && learnerOf(before) === learner;
    if (!wasCopying) this.#expect(shard, after);
  }

  #count(shard: Shard, assignment: ShardAssignment | undefined, sign: 1 | -1): void {
    if (assignment === undefined) return;
    const bytes = sign * bytesOf(shard);
    const staying = [assignment.leader, ...assignment.replicas]
      .filter((id) => id !== assignment.replacing);
    for (const load of new Set(staying.map((id) => this.of(id)))) {
      load.bytes += bytes;
      if (shard.owner.durable) load.replicas += sign;
    }
    if (shard.owner.factor > 1) {
      this.of(assignment.successor ?? assignment.leader).ledBytes += bytes;
    }
  }

  /** A copy that ends in this pass stays counted, because the disk's report may be older. */
  #expect(shard: Shard, assignment: ShardAssignment | undefined): void {
    const learner = assignment && learnerOf(assignment);
    if (learner !== undefined) this.of(learner).incomingBytes += bytesOf(shard);
  }
}
