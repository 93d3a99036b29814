// Repeatedly injects the profile's faults, at times and brokers chosen by the seed. It stays within
// what the cluster must tolerate: at most one disk is lost at a time.

import { CRASH_SHAPES } from "@felix/storage";
import { CONTROL_PLANE } from "./network.ts";
import type { Fault } from "./profile.ts";
import type { SimulatedBroker } from "./simulated_broker.ts";
import type { World } from "./world.ts";

export function injectFaults(world: World, untilMs: number): void {
  const { queue, random, profile } = world;
  if (profile.faults.length === 0) return;
  world.after(random.between(20, profile.pauseMs), () => {
    if (queue.now >= untilMs) return;
    injectFaults(world, untilMs);
    FAULTS[random.pick(profile.faults)](world, anyBroker(world));
  });
}

const FAULTS: Readonly<Record<Fault, (world: World, broker: SimulatedBroker) => void>> = {
  kill: (world, broker) => {
    broker.crash({ names: "kept", data: "kept" });
    startLater(world, broker);
  },
  power: (world, broker) => {
    broker.crash(world.random.pick(CRASH_SHAPES));
    startLater(world, broker);
  },
  partition: ({ network, brokers, random, after }, { id }) => {
    const ends = [...brokers.keys(), CONTROL_PLANE];
    const side = random.chance(0.5) ? [id] : ends.filter(() => random.chance(0.4));
    network.partition(side, ends.filter((end) => !side.includes(end)), random.chance(0.3));
    after(random.between(100, 6000), () => network.heal());
  },
  freeze: ({ random }, broker) => broker.freeze(random.between(100, 6000)),
  slow_disk: ({ random, after }, broker) => {
    broker.slowestSyncMs = 600;
    after(random.between(500, 4000), () => broker.slowestSyncMs = 3);
  },
  full: ({ random, after }, { disk }) => {
    disk.capacityBytes = 0;
    after(random.between(100, 2000), () => disk.capacityBytes = Infinity);
  },
  damage: (world, broker) => {
    const mayLose = isWhole(world);
    broker.crash({ names: "kept", data: "kept" });
    const history = broker.disk.paths().find((path) => path.endsWith("/epochs"));
    // Corrupt this replica's generation history only if every other replica's is intact: a replica
    // without that history cannot vote until a leader writes to it.
    const others = [...world.brokers.values()].filter((other) => other !== broker);
    if (
      mayLose && history !== undefined &&
      others.every(({ log }) => log?.generations.isLost === false)
    ) {
      broker.disk.setBytes(history, new Uint8Array(12));
    }
    startLater(world, broker);
  },
  rot: (world, broker) => {
    const others = [...world.brokers.values()].filter((other) => other !== broker);
    if (!isWhole(world) || others.some(({ log }) => log === null)) return;
    broker.crash({ names: "kept", data: "kept" });
    const segment = broker.disk.paths().findLast((path) => path.endsWith(".log"));
    if (segment !== undefined) {
      broker.disk.setBytes(segment, broker.disk.bytes(segment).with(0, 0));
    }
    startLater(world, broker);
  },
  resize: ({ controlPlane, random, profile }) =>
    controlPlane.setCopies(1 + random.below(profile.copies)),
  wipe: (world, broker) => {
    if (!isWhole(world)) return;
    broker.wipe();
    startLater(world, broker);
  },
};

/**
 * Whether every replica is present and voting, so that a fault may destroy one. With two replicas,
 * both must also be known to be in sync, or the survivor could not continue.
 */
function isWhole({ controlPlane, profile, brokers }: World): boolean {
  const { assignment, isSettled } = controlPlane;
  if (assignment === null || assignment.joining !== undefined) return false;
  if (profile.copies === 2 && !isSettled) return false;
  return assignment.replicas.length === profile.copies - 1 &&
    [...brokers.values()].every(({ id, store, isRunning }) =>
      isRunning && (assignment.stores?.[id] ?? store) === store
    );
}

function anyBroker({ brokers, random }: World): SimulatedBroker {
  const leaders = [...brokers.values()].filter(({ serves }) => serves !== null);
  return leaders.length > 0 && random.chance(0.5)
    ? random.pick(leaders)
    : random.pick([...brokers.values()]);
}

function startLater(world: World, broker: SimulatedBroker): void {
  const { random, profile } = world;
  world.after(random.between(1, profile.restartMs), () => world.start(broker));
}
