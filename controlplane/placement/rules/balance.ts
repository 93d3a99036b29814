// Evens out how many shards each broker leads (spec/controlplane.md §9.2, §9.6). Rule: a shard goes
// only from a broker above its share to one below, so that every move brings rest nearer; a move
// that waits for a slot counts as made, or every shard of a full broker would wait.

import type { Broker } from "../fleet.ts";
import type { Pass } from "../pass.ts";

const planned = ({ leads, queued }: Broker): number => leads + queued;

/** Whether a broker leads more than its share. */
export function isOverShare({ fleet }: Pass, id: string): boolean {
  const broker = fleet.broker(id);
  return broker !== undefined && planned(broker) > fleet.leaderShare;
}

/** Whether a broker can lead one more within its share. */
export function isUnderShare({ fleet }: Pass, id: string): boolean {
  const broker = fleet.broker(id);
  return broker !== undefined && broker.weight > 0 && fleet.isHealthy(id) &&
    planned(broker) < fleet.leaderShare;
}

/** A move from one broker to another waits for its slot. */
export function queueMove({ fleet }: Pass, from: string, to: string): void {
  const [source, destination] = [fleet.broker(from), fleet.broker(to)];
  if (source !== undefined) source.queued--;
  if (destination !== undefined) destination.queued++;
}
