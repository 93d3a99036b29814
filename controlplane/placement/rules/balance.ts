// Balances shard leadership across brokers (spec/controlplane.md §9.2, §9.6). Shards move only from
// brokers above their share to brokers below it, so balancing converges. Queued moves count as
// done, or every shard of an overloaded broker would be queued.

import type { ShardAssignment } from "../../model/records.ts";
import { leaderCapacity } from "../choose.ts";
import { currentReport } from "../evidence.ts";
import type { Broker } from "../fleet.ts";
import { bytesOf, MIN_SHARD_BYTES } from "../machine_loads.ts";
import type { Pass } from "../pass.ts";
import type { Shard } from "../shard.ts";

/** A shard of at most this part of a machine's share hardly affects the balance of bytes. */
const LIGHT_SHARE = 0.01;
/** A machine may always lead this part of its disk. */
const LED_SHARE = 1 / 2;

const planned = ({ leads, queued }: Broker): number => leads + queued;

/** Whether a broker leads more than its share. */
export function isOverShare({ fleet }: Pass, id: string): boolean {
  const broker = fleet.broker(id);
  return broker !== undefined && planned(broker) > fleet.leaderShare;
}

/** Whether a broker can lead one more shard without exceeding its share. */
export function isUnderShare({ fleet }: Pass, id: string): boolean {
  const broker = fleet.broker(id);
  return broker !== undefined && broker.weight > 0 && fleet.isFavoured(id) &&
    planned(broker) < fleet.leaderShare;
}

/**
 * Whether a machine would lead more than suits its disk, with `moreBytes`. Only followers are moved
 * by size, so an even share of the leaders could fill a small disk.
 */
export function leadsTooManyBytes(
  { fleet }: Pass,
  shard: Shard,
  id: string,
  moreBytes = 0,
): boolean {
  const load = fleet.loads.of(id);
  if (load.disk === undefined || shard.owner.factor === 1) return false;
  const bytes = load.ledBytes + moreBytes;
  return bytes > LED_SHARE * load.capacityBytes && bytes > fleet.shareBytes(load);
}

/**
 * Narrows the candidates to lead a `Quorum` shard to those that are in sync and under their share,
 * if there are any. Balancing would take the shard from the others again.
 */
export function preferUnderShare(
  pass: Pass,
  shard: Shard,
  ids: readonly string[],
): readonly string[] {
  if (!shard.owner.isQuorum) return ids;
  const inSync = currentReport(pass.input, shard)?.caught_up ?? [];
  const preferred = ids.filter((id) =>
    inSync.includes(id) && pass.fleet.availability(shard, id) === "live" && isUnderShare(pass, id)
  );
  return preferred.length > 0 ? preferred : ids;
}

/** Whether a worker, or its machine, leads more than its share of one stream or cache. */
export function leadsTooMuchOf({ fleet }: Pass, shard: Shard, id: string): boolean {
  if (!fleet.hasWorkers || shard.owner.shards === 1) return false;
  if (fleet.broker(id)?.weight === 0 || !fleet.isFavoured(id)) return false;
  const { worker, machine } = leaderCapacity(fleet, shard, id);
  return worker < 0 || machine < 0;
}

/**
 * Whether moving a shard's leadership from `from` to `to` improves the balance. The move must not
 * spread the leaders of the shard's own stream less evenly. If machines have several workers,
 * spreading each stream evenly matters more than the total load.
 */
export function improvesBalance(pass: Pass, shard: Shard, from: string, to: string): boolean {
  const { fleet } = pass;
  if (shard.owner.durable && fleet.machine(from) !== fleet.machine(to)) {
    if (leadsTooManyBytes(pass, shard, to, bytesOf(shard))) return false;
    if (leadsTooManyBytes(pass, shard, from)) {
      return fleet.broker(to)?.weight !== 0 && fleet.isFavoured(to);
    }
  }
  const isEvener = isOverShare(pass, from) && isUnderShare(pass, to);
  if (!fleet.hasWorkers) {
    return isEvener && fleet.ownLeads(shard, from).worker > fleet.ownLeads(shard, to).worker;
  }
  if (fleet.broker(to)?.weight === 0 || !fleet.isFavoured(to)) return false;
  const source = leaderCapacity(fleet, shard, from);
  const capacity = leaderCapacity(fleet, shard, to);
  if (capacity.worker <= 0) return false;
  if (fleet.machine(from) === fleet.machine(to)) return isEvener || source.worker < 0;
  return capacity.machine > 0 && (isEvener || source.worker < 0 || source.machine < 0);
}

/**
 * Whether a shard may be copied to broker `to` only to balance leaders. A large replicated shard is
 * placed by its size instead, and its leadership then passes among its replicas.
 */
export function mayCopyToLead(
  { fleet }: Pass,
  shard: Shard,
  current: ShardAssignment,
  to: string,
): boolean {
  const { leader, replicas, pinned } = current;
  if (pinned !== undefined) return false;
  // Followers lead a sick machine's shards only until it recovers, which is not worth a copy.
  if (fleet.hasSick && replicas.length > 0) return false;
  if (fleet.onMachineOf(to, [leader, ...replicas])) return true;
  if (!fleet.loads.hasRoom(shard, to)) return false;
  if (replicas.length === 0) return true;
  const bytes = bytesOf(shard);
  return bytes === MIN_SHARD_BYTES || bytes <= LIGHT_SHARE * fleet.shareBytes(fleet.loads.of(to));
}

/** Counts a move that cannot start yet: one planned leader fewer on `from`, one more on `to`. */
export function queueMove({ fleet }: Pass, from: string, to: string): void {
  const source = fleet.broker(from);
  const destination = fleet.broker(to);
  if (source !== undefined) source.queued--;
  if (destination !== undefined) destination.queued++;
}
