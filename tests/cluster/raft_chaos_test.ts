// Kills, freezes, wipes and restarts three real Raft members at random under continuous writes.
// Afterwards every member must have every acknowledged write, and identical state. FELIX_TEST_KILLS
// sets the number of faults; TEST_SEED repeats the random choices.

import { assert, assertEquals } from "@std/assert";
import { Random } from "../simulation/random.ts";
import { poll, sleep } from "../support/poll.ts";
import { TEST_SEED } from "../support/seed.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { agreed, endOf, threeMembers } from "./store_process.ts";
import type { StoreProcess } from "./store_process.ts";

const KILLS = Number(Deno.env.get("FELIX_TEST_KILLS") ?? 6);
const WRITERS = 8;

/** Writes to any member until stopped, and tracks each key's acknowledged value. */
class Load {
  stopped = false;
  acknowledged = 0;
  readonly written = new Map<string, string>();
  readonly #writers: Promise<void[]>;

  constructor(readonly members: readonly StoreProcess[]) {
    this.#writers = Promise.all(Array.from({ length: WRITERS }, (_, id) => this.#write(id)));
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.#writers;
  }

  /** Writes until stopped, each key only once, so that unknown outcomes affect no other write. */
  async #write(writer: number): Promise<void> {
    for (let at = 0; !this.stopped; at++) {
      const key = `${writer}.${at}`;
      const member = this.members[(writer + at) % this.members.length]!;
      const value = "v".repeat(at % 50) + key;
      if (await member.put(key, value) === null) await sleep(20);
      else {
        this.written.set(key, value);
        this.acknowledged++;
      }
    }
  }
}

/** Injects a random fault into one member, and ends it before resolving. */
async function strike(member: StoreProcess, random: Random): Promise<void> {
  if (random.chance(0.3)) {
    member.freeze();
    await sleep(random.between(50, 2500));
    member.thaw();
  } else {
    await member.kill();
    await sleep(random.between(0, 500));
    member.start();
  }
  await sleep(random.between(0, 1000));
}

Deno.test("acknowledged writes survive random kills and freezes of members", async () => {
  const random = new Random(TEST_SEED);
  await using folder = await temporaryFolder();
  const members = await threeMembers(folder.path);
  await using _end = endOf(members);
  for (const member of members) member.start();
  await agreed(members);
  const load = new Load(members);
  for (let kill = 0; kill < KILLS; kill++) await strike(random.pick(members), random);
  await load.stop();
  const { applied } = await agreed(members);
  for (const member of members) {
    for (const [key, value] of load.written) {
      assertEquals(await member.local(key), value, `seed ${TEST_SEED}: ${key} on ${member.id}`);
    }
  }
  const line = `seed ${TEST_SEED}: ${KILLS} strikes, ${load.acknowledged} acknowledged, ` +
    `${applied} entries, none lost\n`;
  Deno.stdout.writeSync(new TextEncoder().encode(line));
  assert(load.acknowledged > 0);
});

Deno.test("a Raft member that lost its volume rejoins, and votes once caught up", async () => {
  await using folder = await temporaryFolder();
  const members = await threeMembers(folder.path);
  await using _end = endOf(members);
  for (const member of members) member.start();
  await agreed(members);
  const load = new Load(members);
  await poll(() => load.acknowledged > 500, { what: "500 writes" });
  const [wiped] = members;
  await wiped!.kill();
  await Deno.remove(wiped!.directory, { recursive: true });
  wiped!.start();
  await poll(async () => (await wiped!.status()).voteWithheld, { what: "a withheld vote" });
  await load.stop();
  await agreed(members);
  assertEquals((await wiped!.status()).voteWithheld, false);
  // Kill another member, so that a majority needs the wiped member's vote.
  await members[1]!.kill();
  await poll(async () => await wiped!.put("after", "it") !== null, { what: "a majority write" });
});

Deno.test("raft bug 29: a frozen leader delays writes only briefly", async () => {
  await using folder = await temporaryFolder();
  const members = await threeMembers(folder.path);
  await using _end = endOf(members);
  for (const member of members) member.start();
  const { leader } = await agreed(members);
  members[leader - 1]!.freeze();
  // The frozen leader accepts connections but never responds. The write must still succeed within
  // its ten seconds.
  assert(await members[leader % 3]!.put("a", "b") !== null);
  members[leader - 1]!.thaw();
  await agreed(members);
});
