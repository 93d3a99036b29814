// Balances shard leadership across brokers (spec/controlplane.md §9.2, §9.6). Shards move only from
// brokers above their share to brokers below it, so balancing converges. Queued moves count as
// done, or every shard of an overloaded broker would be queued.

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

/** Counts a move that is waiting for a slot. */
export function queueMove({ fleet }: Pass, from: string, to: string): void {
  const [source, destination] = [fleet.broker(from), fleet.broker(to)];
  if (source !== undefined) source.queued--;
  if (destination !== undefined) destination.queued++;
}
