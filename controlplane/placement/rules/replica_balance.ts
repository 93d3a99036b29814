// Spreads data over machines in proportion to their disks (spec/controlplane.md §9.12), by
// replacing a follower on a full machine with one on an emptier machine. Every such move lowers the
// sum of bytes² / capacity over all machines, and none changes a leader, so balancing ends.

import type { ShardAssignment } from "../../model/records.ts";
import { hasCapacity } from "../choose.ts";
import { type Decision, without } from "../decision.ts";
import { isHalted, isSuspected, mayReceive } from "../evidence.ts";
import type { Broker } from "../fleet.ts";
import { syncFaultOf } from "../in_sync.ts";
import { bytesOf, fillOf, type MachineLoad } from "../machine_loads.ts";
import { isMoving, type Pass, startOrWait } from "../pass.ts";
import { isSettled } from "../settled.ts";
import type { Shard } from "../shard.ts";
import type { Slices } from "../slices.ts";
import { beginSetChange } from "./change_set.ts";

/** Two machines are balanced if their fills differ by at most this part of the greater. */
const TOLERANCE = 0.15;
/** Smaller differences in fill are noise, as retention and passing backlogs cause it. */
const MIN_GAP = { usual: 0.1, starved: 0.01 };
/** A machine with less than this part of its share is starved. Backlogs inflate every share. */
const STARVED_BELOW = 0.1;
/** A move may reverse the gap between two machines, if at most half of the gap remains. */
const MAX_SHIFT = 1.5;
/** Followers stay if all of them together would close less than this part of the gap. */
const MIN_GAIN = 0.1;
/** How long after its start a move that was dropped or cancelled is not tried again. */
const RETRY_AFTER_MS = 3_600_000;

interface Follower {
  readonly shard: Shard;
  readonly current: ShardAssignment;
  readonly replacing: string;
}

interface Replacement extends Follower {
  readonly newcomer: string;
}

/** Whether the shard's other replicas are healthy. The follower's own disk may be full. */
function isMovable({ input, fleet }: Pass, { shard, current, replacing }: Follower): boolean {
  const { leader, replicas, pinned, move_started_at_millis = -Infinity } = current;
  if (pinned !== undefined || isMoving(current) || !isSettled(shard)) return false;
  if (input.nowMillis - move_started_at_millis < RETRY_AFTER_MS) return false;
  if (shard.report?.generation !== current.generation) return false;
  return without([leader, ...replicas], replacing).every((id) =>
    fleet.availability(shard, id) === "live" && !isHalted(shard, id) &&
    syncFaultOf(input, shard, id) === null
  );
}

function mayTake(pass: Pass, { shard, current, replacing }: Follower, broker: Broker): boolean {
  const { fleet, input } = pass;
  const { id } = broker;
  const set = [current.leader, ...current.replicas];
  return fleet.availability(shard, id) === "live" && hasCapacity(broker) && fleet.isFavoured(id) &&
    fleet.loads.hasRoom(shard, id) && !fleet.onMachineOf(id, set) &&
    fleet.spread([id, ...without(set, replacing)]) >= fleet.spread(set) &&
    mayReceive(pass, shard, current, id) && !isSuspected(input, id, current.leader);
}

/** The bytes that would make the fills of both machines equal. */
function gapBytes(source: MachineLoad, destination: MachineLoad): number {
  return (fillOf(source) - fillOf(destination)) /
    (1 / source.capacityBytes + 1 / destination.capacityBytes);
}

/** The `followers` on `source` that can move to `destination`, the largest first. */
function possibleReplacements(
  pass: Pass,
  followers: readonly Follower[],
  source: MachineLoad,
  destination: MachineLoad,
): Replacement[] {
  const maxBytes = MAX_SHIFT * gapBytes(source, destination);
  const workers = pass.fleet.storing.get(destination)!.toSorted((a, b) => a.roles - b.roles);
  return followers.flatMap((follower) => {
    if (bytesOf(follower.shard) > maxBytes) return [];
    const newcomer = workers.find((worker) => mayTake(pass, follower, worker));
    return newcomer === undefined ? [] : [{ ...follower, newcomer: newcomer.id }];
  }).sort((a, b) => bytesOf(b.shard) - bytesOf(a.shard));
}

/** The best of the `possible` moves from `source` to `destination`, if any is worth its copy. */
function chooseReplacement(
  { fleet }: Pass,
  possible: readonly Replacement[],
  source: MachineLoad,
  destination: MachineLoad,
): Replacement | undefined {
  const possibleBytes = possible.reduce((sum, { shard }) => sum + bytesOf(shard), 0);
  if (possibleBytes < MIN_GAIN * gapBytes(source, destination)) return undefined;
  // Bytes that take either machine past its share would have to be moved a second time.
  const wantedBytes = Math.min(
    source.bytes - fleet.shareBytes(source),
    fleet.shareBytes(destination) - destination.bytes,
  );
  return possible.find(({ shard }) => bytesOf(shard) <= wantedBytes) ?? possible.at(-1);
}

/** Sends a follower to the machine that is the emptiest with it, so that it need not move on. */
function toBestMachine(
  pass: Pass,
  follower: Follower,
  source: MachineLoad,
  destinations: readonly MachineLoad[],
): Replacement | undefined {
  const fillWith = (load: MachineLoad): number =>
    (load.bytes + bytesOf(follower.shard)) / load.capacityBytes;
  return destinations.toSorted((a, b) => fillWith(a) - fillWith(b))
    .flatMap((destination) => possibleReplacements(pass, [follower], source, destination))[0];
}

/** Whether a move is worth its copy. A small gap counts only if the numbers of replicas agree. */
function isEmptier({ fleet }: Pass, destination: MachineLoad, source: MachineLoad): boolean {
  const gap = fillOf(source) - fillOf(destination);
  if (gap <= TOLERANCE * fillOf(source)) return false;
  const evensCounts = (destination.replicas + 0.5) / destination.capacityBytes <
    (source.replicas - 0.5) / source.capacityBytes;
  const isStarved = destination.bytes < STARVED_BELOW * fleet.shareBytes(destination);
  return gap >= (isStarved ? MIN_GAP.starved : MIN_GAP.usual) || evensCounts;
}

/** The next move for balance among `shards`: from the fullest machine that has one. */
export function* nextReplacement(
  pass: Pass,
  shards: readonly Shard[],
): Slices<Replacement | undefined> {
  const { fleet, input } = pass;
  // A new control plane leader learns the sizes of the disks from the next heartbeats.
  const areDisksKnown = fleet.storing.values()
    .every((workers) => workers.some(({ id }) => input.disks?.has(id)));
  if (!areDisksKnown) return undefined;
  const machines = [...fleet.storing.keys()].sort((a, b) => fillOf(a) - fillOf(b));
  for (const source of machines.toReversed()) {
    const emptier = machines.filter((each) => isEmptier(pass, each, source));
    if (emptier.length === 0) continue;
    const followers = shards.flatMap((shard): Follower[] => {
      const current = shard.assignment;
      if (current === undefined || !shard.owner.durable) return [];
      const replacing = fleet.onMachineOf(source.machine, current.replicas);
      return replacing === undefined ? [] : [{ shard, current, replacing }];
    }).filter((follower) => isMovable(pass, follower));
    for (const destination of emptier) {
      const possible = possibleReplacements(pass, followers, source, destination);
      const chosen = chooseReplacement(pass, possible, source, destination);
      if (chosen !== undefined) return toBestMachine(pass, chosen, source, emptier);
      yield;
    }
  }
  return undefined;
}

/** Starts a move that `nextReplacement` has found, or says what it waits for. */
export function planReplacement(pass: Pass, replacement: Replacement): Decision {
  const { current, newcomer, replacing } = replacement;
  const start = beginSetChange(pass, current, { newcomer, replacing, reason: "balance" });
  return startOrWait(pass, start);
}
