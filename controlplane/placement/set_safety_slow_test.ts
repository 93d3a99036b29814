// Checks that no replica set change loses an acknowledged record. One `Quorum` shard goes through
// random crashes, drains, moves and lost volumes. Brokers are a minimal model: a leader starts from
// the best log of any majority (spec/replication.md §9.2) and commits by majority. Every
// acknowledged record must be in every later leader's log.

import { assert } from "@std/assert";
import fc from "fast-check";
import type { ShardAssignment, ShardKey } from "../model/records.ts";
import { learnerOf, members } from "./evidence.ts";
import { markLostReplica } from "./stored_report.ts";
import { cancelMove, requestMove } from "./operator_moves.ts";
import { isMoving } from "./pass.ts";
import { Cluster, streamOf } from "./testing/placement_fixture.ts";
import { PlacementRefusal } from "./refusal.ts";
import { keyText } from "./shard.ts";

const KEY: ShardKey = { tenant_id: "t1", namespace: "ns", stream: "s", shard: 0, kind: "stream" };

/** A record: the generation that wrote it, and a unique number. */
interface Entry {
  readonly generation: number;
  readonly id: number;
}

/** A seeded generator of integers in [0, `bound`). */
function dice(seed: number): (bound: number) => number {
  let state = seed >>> 0;
  return (bound) => {
    state = (Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 0x9e3779b9) >>> 0;
    return Math.floor(((state ^ (state >>> 13)) >>> 0) / 2 ** 32 * bound);
  };
}

const isNewer = (a: readonly Entry[], b: readonly Entry[]): boolean => {
  const [last, other] = [a.at(-1)?.generation ?? 0, b.at(-1)?.generation ?? 0];
  return last > other || (last === other && a.length > b.length);
};

/** Length of the common prefix of two logs. */
function shared(a: readonly Entry[], b: readonly Entry[]): number {
  const end = Math.min(a.length, b.length);
  let length = 0;
  while (length < end && a[length]!.id === b[length]!.id) length++;
  return length;
}

class Shard {
  readonly cluster: Cluster;
  readonly logs = new Map<string, Entry[]>();
  /** For each broker that lost its volume, the shard's generation at that time. */
  readonly wiped = new Map<string, number>();
  acknowledged: Entry[] = [];
  #open: ShardAssignment | undefined;
  #ids = 0;
  /** Upper bound of the random number that selects a fault; larger values make faults rarer. */
  readonly #calm: number;
  /** How often a follower misses a replication step: on average `lazy` times out of five. */
  lazy: number;
  /** How often a leader opened the shard; a run in which none did proves nothing. */
  opened = 0;

  constructor(readonly roll: (bound: number) => number, brokers: number, factor: number) {
    this.cluster = new Cluster(Array.from({ length: brokers }, (_, index) => `b${index}`));
    this.cluster.policy = {
      ...this.cluster.policy,
      fenceMaxLagRecords: 20,
      moveTimeoutMs: 20_000,
      restoreAfterMs: 10_000,
    };
    this.#calm = 12 + roll(30);
    this.lazy = roll(5);
    const changes = { consistency: "Quorum", replication_factor: factor } as const;
    this.cluster.streams = [streamOf("s", changes)];
  }

  log(id: string): Entry[] {
    return this.logs.get(id) ?? [];
  }

  #isLive(id: string): boolean {
    return ["live", "draining"].includes(this.cluster.nodes.get(id)!.status.lifecycle);
  }

  /** Whether broker `id` is live and has its replica. A wiped one must first rejoin the shard. */
  #takesPart(id: string, current: ShardAssignment): boolean {
    const since = this.wiped.get(id);
    if (since !== undefined && current.generation > since && current.joining === id) {
      this.wiped.delete(id);
    }
    return this.#isLive(id) && !this.wiped.has(id);
  }

  #write(current: ShardAssignment): void {
    const entry = { generation: current.generation, id: ++this.#ids };
    this.logs.set(current.leader, [...this.log(current.leader), entry]);
  }

  /** Simulates the leader opening the shard, if it has not yet; returns whether it is serving. */
  #lead(current: ShardAssignment): boolean {
    const { leader, generation, state } = current;
    if (!this.#takesPart(leader, current)) return false;
    const open = this.#open;
    if (open?.generation === generation) return true;
    const continues = open?.leader === leader && open.generation === generation - 1 &&
      (open.state !== "draining" || state === "draining");
    if (!continues) {
      const voters = members(current);
      const others = voters.filter((id) => id !== leader && this.#takesPart(id, current));
      const needed = Math.floor(voters.length / 2);
      if (others.length < needed) return false;
      while (others.length > needed) others.splice(this.roll(others.length), 1);
      for (const id of others) {
        if (isNewer(this.log(id), this.log(leader))) this.logs.set(leader, [...this.log(id)]);
      }
      const about = JSON.stringify({ current, others, acknowledged: this.acknowledged.length });
      const retained = shared(this.acknowledged, this.log(leader));
      assert(retained === this.acknowledged.length, `${retained} are kept: ${about}`);
      this.opened++;
    }
    this.#write(current);
    this.#open = current;
    return true;
  }

  #ship(current: ShardAssignment): void {
    const { leader, replicas, state, generation } = current;
    for (let count = state === "draining" ? 0 : this.roll(4); count > 0; count--) {
      this.#write(current);
    }
    const log = this.log(leader);
    for (const id of replicas) {
      if (!this.#takesPart(id, current) || this.roll(5) < this.lazy) continue;
      const from = shared(log, this.log(id));
      const end = from + this.roll(2) * (log.length - from);
      if (end > from) this.logs.set(id, log.slice(0, end));
    }
    const voters = members(current);
    const held = voters.map((id) => shared(log, this.log(id))).sort((a, b) => b - a);
    const watermark = held[Math.floor(voters.length / 2)]!;
    if (watermark > this.acknowledged.length && log[watermark - 1]!.generation === generation) {
      this.acknowledged = log.slice(0, watermark);
    }
  }

  #report(current: ShardAssignment): void {
    const { leader, replicas, state, successor } = current;
    const log = this.log(leader);
    const sound = replicas.filter((id) => this.#takesPart(id, current));
    const held = (id: string) => shared(log, this.log(id));
    const needed = state === "draining" ? log.length : this.acknowledged.length;
    const isDrained = successor === undefined || held(successor) === log.length;
    this.cluster.report("s", {
      caught_up: sound.filter((id) => held(id) >= needed).sort(),
      offsets: Object.fromEntries(sound.map((id) => [id, held(id)])),
      leader_offset: log.length,
      drained: state === "draining" && isDrained,
    });
  }

  /** Restarts a broker without its volume, and marks its replica lost in the shard's report. */
  #wipe(id: string): void {
    const { generation, leader, replicas } = this.cluster.at("s");
    if (![leader, ...replicas].includes(id) || this.wiped.size > 0) return;
    this.logs.delete(id);
    this.wiped.set(id, generation);
    const text = keyText(KEY);
    const { reports, nowMillis } = this.cluster;
    reports.set(text, markLostReplica(reports.get(text), this.cluster.at("s"), id, nowMillis));
  }

  #operator(id: string): void {
    const input = this.cluster.input();
    try {
      const step = this.roll(3) > 0 ? requestMove(input, KEY, id) : cancelMove(input, KEY);
      this.cluster.apply([step]);
    } catch (error) {
      if (!(error instanceof PlacementRefusal)) throw error;
    }
  }

  /** Makes the leader unreachable for a while, though it keeps serving. */
  #suspect(leader: string): void {
    const { cluster } = this;
    const isOver = Object.keys(cluster.suspects).length > 0;
    const all = [...cluster.nodes.keys()].map((id) => [id, [leader]]);
    cluster.suspects = isOver ? {} : Object.fromEntries(all);
  }

  /** Possibly injects a random fault. */
  disturb(): void {
    const { cluster, roll } = this;
    const leader = cluster.assignments.size > 0 ? cluster.at("s").leader : "b0";
    const id = roll(4) === 0 ? leader : `b${roll(cluster.nodes.size)}`;
    const event = roll(this.#calm);
    if (event === 0) cluster.kill(id);
    else if (event === 1) cluster.set("left", [id]);
    else if (event < 8) cluster.set("live", [id]);
    else if (event === 8 && this.#isLive(id)) cluster.set("draining", [id]);
    else if (event < 11 && cluster.assignments.size > 0) this.#operator(id);
    else if (event === 12 && cluster.assignments.size > 0) this.#suspect(leader);
    else if (event === 11 && cluster.assignments.size > 0 && roll(4) === 0) this.#wipe(id);
  }

  /** Runs one placement pass, then one step of the brokers. */
  tick(): void {
    const { cluster, roll } = this;
    cluster.pass();
    cluster.wait(1000);
    const current = cluster.at("s");
    assert(learnerOf(current) !== current.leader);
    if (!this.#lead(current)) return;
    this.#ship(current);
    if (roll(4) > 0) this.#report(current);
  }
}

/** Checks that the replica set recovers once all brokers return, unless a needed disk was lost. */
function checkRecovery(shard: Shard, replicaCount: number): void {
  const { cluster } = shard;
  cluster.set("live", [...cluster.nodes.keys()]);
  shard.lazy = 0;
  cluster.suspects = {};
  const before = shard.acknowledged.length;
  for (let ticks = 0; ticks < 100; ticks++) shard.tick();
  const current = cluster.at("s");
  const voters = members(current);
  const sound = voters.filter((id) => !shard.wiped.has(id));
  if (shard.wiped.has(current.leader) || 2 * sound.length <= voters.length) return;
  const about = JSON.stringify({ current, report: cluster.reports.get(keyText(KEY)) });
  assert(shard.acknowledged.length > before, `nothing is acknowledged: ${about}`);
  assert(voters.length === replicaCount && !isMoving(current), `not whole: ${about}`);
}

Deno.test("placement: every later leader has each record a majority acknowledged", async () => {
  let opened = 0;
  let acknowledged = 0;
  await fc.assert(
    fc.property(
      fc.nat(),
      fc.integer({ min: 3, max: 6 }),
      fc.integer({ min: 1, max: 5 }),
      (seed, brokers, factor) => {
        const shard = new Shard(dice(seed), brokers, factor);
        for (let ticks = 0; ticks < 200; ticks++) {
          shard.disturb();
          shard.tick();
        }
        checkRecovery(shard, Math.min(brokers, factor));
        opened += shard.opened;
        acknowledged += shard.acknowledged.length;
      },
    ),
    { numRuns: 500 },
  );
  assert(opened > 200 * 5 && acknowledged > 200 * 50, `${opened} ${acknowledged}`);
});
