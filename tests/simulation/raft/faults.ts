// Repeatedly injects the profile's faults, at times and members chosen by the seed. It stays within
// what the group must tolerate: at most one volume is lost at a time.

import type { MemberId, MembershipChange } from "@felix/raft";
import type { Fault } from "./profile.ts";
import { memberOf } from "./simulated_member.ts";
import type { SimulatedMember } from "./simulated_member.ts";
import type { World } from "./world.ts";

export function injectFaults(world: World, untilMs: number): void {
  const { queue, random, profile } = world;
  if (profile.faults.length === 0) return;
  queue.after(random.between(20, profile.pauseMs), () => {
    if (queue.now >= untilMs) return;
    injectFaults(world, untilMs);
    return FAULTS[random.pick(profile.faults)](world);
  });
}

/**
 * Injects faults right after a member has persisted a vote or an entry: the member loses its disk
 * or, if it voted for itself, freezes.
 */
export function strikePromises(world: World): void {
  const { queue, random, profile } = world;
  world.onPersisted = (member, record) => {
    if (world.healed || !random.chance(profile.struck)) return;
    if (record.kind === "hard_state" && record.vote === member.id) {
      member.freeze(random.between(100, 3000));
    } else if (record.kind === "hard_state" || random.chance(0.02)) {
      queue.after(0.01, () => wipeMember(world, member));
    }
  };
}

const FAULTS: Readonly<Record<Fault, (world: World) => void | Promise<void>>> = {
  partition,
  crash,
  freeze: (world) => anyMember(world).freeze(world.random.between(100, 10_000)),
  wipe,
  membership,
  transfer: ({ members }) => {
    for (const member of members.values()) member.feed((replica) => replica.transfer());
  },
  hung_disk: (world) => {
    anyMember(world).hungUntilMs = world.queue.now + world.random.between(1000, 6000);
  },
  slow_disk: (world) => {
    const member = anyMember(world);
    member.slowestSyncMs = 2000;
    world.queue.after(world.random.between(500, 5000), () => {
      member.slowestSyncMs = 5;
    });
  },
};

function anyMember({ members, random }: World): SimulatedMember {
  const leaders = [...members.values()].filter(({ replica }) => replica?.core.role === "leader");
  return leaders.length > 0 && random.chance(0.4)
    ? random.pick(leaders)
    : random.pick([...members.values()]);
}

function partition(world: World): void {
  const { network, members, random, queue } = world;
  const ids = [...members.keys()];
  const side = random.chance(0.5) ? [anyMember(world).id] : ids.filter(() => random.chance(0.4));
  network.partition(side, ids.filter((id) => !side.includes(id)), random.chance(0.3));
  queue.after(random.between(100, 8000), () => network.heal());
}

async function crash(world: World): Promise<void> {
  const member = anyMember(world);
  if (!member.running) return;
  await member.crash();
  startLater(world, member);
}

function startLater({ queue, random, profile }: World, member: SimulatedMember): void {
  queue.after(random.between(1, profile.restartMs), async () => {
    if (!member.running) await member.start();
  });
}

function wipe(world: World): Promise<void> {
  return wipeMember(world, anyMember(world));
}

async function wipeMember(world: World, member: SimulatedMember): Promise<void> {
  if ([...world.members.values()].some(({ volume }) => volume.voteWithheld)) return;
  await member.wipe();
  startLater(world, member);
}

/** Proposes up to three membership changes at once to every member; only a leader accepts any. */
async function membership(world: World): Promise<void> {
  const { members, random } = world;
  const changes: MembershipChange[] = [];
  for (let left = 1 + random.below(3); left > 0; left--) {
    const id: MemberId = 1 + random.below(7);
    if (!members.has(id)) await world.newcomer(id).start();
    changes.push(random.pick<MembershipChange>([
      { kind: "add_learner", member: memberOf(id) },
      { kind: "promote", id },
      { kind: "promote", id },
      { kind: "demote", id },
      { kind: "remove", id },
    ]));
  }
  for (const member of members.values()) {
    member.feed((replica) => {
      for (const change of changes) replica.changeMembership(change);
    });
  }
}
