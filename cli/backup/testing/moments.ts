// A seeded model test of the moment at which a backup ends (spec/backup.md §3.1). Programs write
// while backups run, and each write is caused by all that were acknowledged before it, anywhere.
// Meanwhile logs are compacted, leaders change, clocks differ and step, and streams come and go.

import type { Buffer } from "node:buffer";
import { Random } from "../../../tests/simulation/random.ts";
import { shardId } from "../manifest.ts";
import type { Manifest } from "../manifest.ts";
import { Violation } from "./model.ts";
import { SCOPE } from "./model_cluster.ts";
import type { ModelLog, ModelStream } from "./model_cluster.ts";
import { Scene } from "./scene.ts";

const BACKUPS = 6;
const BROKERS = 3;
const KEYS = 3;

interface Shard {
  readonly id: string;
  readonly stream: ModelStream;
  readonly log: ModelLog & { journal: ModelLog };
  /** The newest write of each key, which compaction retains. */
  readonly live: Map<number, Write>;
  readonly createdMs: number;
  leader: number;
}

/** An acknowledged write. */
interface Write {
  readonly shard: Shard;
  /** The true time. */
  readonly atMs: number;
  /** The key of an entry; `null` in a journal, which refers to its shard's earlier writes. */
  readonly key: number | null;
  /** The records of its batch. */
  readonly records: readonly Buffer[];
  /** The records to which compaction has moved it. */
  readonly copies: Buffer[];
}

/** Runs one sequence, and passes each step to `trace`. @throws {Violation} */
export function runMoments(seed: number, trace: (line: string) => void = () => {}): Promise<void> {
  return new Moments(seed, trace).run();
}

class Moments {
  readonly #random: Random;
  readonly #trace: (line: string) => void;
  readonly #scene: Scene;
  #shards: Shard[] = [];
  readonly #writes: Write[] = [];
  /** How far each broker's clock is ahead of the true time. */
  readonly #aheadMs = Array<number>(BROKERS).fill(0);
  /** When each broker's clock last stepped back. */
  readonly #steppedMs = Array<number>(BROKERS).fill(0);
  /** Every value of `#aheadMs`, with the time at which it ended. */
  readonly #pastClocks: { readonly untilMs: number; readonly aheadMs: number }[] = [];
  /** When a compaction, failover, deletion or outage last gave a backup more to do. */
  #troubleMs = 0;
  readonly #deletions: { id: string; createdMs: number; atMs: number }[] = [];
  /** The longest time that a broker takes to open a transfer. */
  readonly #roundTripMs: number;
  #streams = 0;
  #failure: Violation | null = null;

  constructor(seed: number, trace: (line: string) => void) {
    this.#random = new Random(Math.imul(seed, 0x2545_F491));
    this.#trace = trace;
    this.#scene = new Scene(this.#random);
    for (let left = 3; left > 0; left--) this.#createStream();
    this.#roundTripMs = this.#random.pick([0, 0, 4]);
    this.#aheadMs[0] = this.#random.pick([0, 0, 0, 2, -2000, 2000]);
  }

  async run(): Promise<void> {
    const random = this.#random;
    const scene = this.#scene;
    const faults = [
      () => this.#compact(),
      () => this.#compact(),
      () => this.#failOver(),
      () => this.#stepClocks(),
      () => this.#createStream(),
      () => this.#deleteStream(),
      () => this.#toggleShard(),
    ].filter(() => random.chance(0.5));
    const faultChance = random.pick([0.02, 0.1, 0.3]);
    scene.cluster.onRequest = () => {
      scene.nowMs++;
      // Several writes may have the same append time.
      for (let left = random.below(3); left > 0; left--) this.#write(scene.nowMs - left / 10);
      if (faults.length > 0 && random.chance(faultChance)) random.pick(faults)();
    };
    scene.cluster.clockOf = (log) => {
      const { leader } = this.#shards.find((shard) => shard.log === log)!;
      const nowMs = scene.nowMs + this.#aheadMs[leader]!;
      return { nowMs, steadyMs: scene.nowMs - this.#steppedMs[leader]! };
    };
    scene.cluster.leaderOf = (log) => `${this.#shards.find((shard) => shard.log === log)!.leader}`;
    const travel = () => {
      for (let left = random.below(this.#roundTripMs / 2 + 1); left > 0; left--) {
        this.#write(++scene.nowMs);
      }
    };
    scene.cluster.roundTrip = (answer) => {
      travel();
      const answered = answer();
      travel();
      return answered;
    };
    scene.onManifest = (manifest) => this.#failure ??= this.#judge(manifest);
    for (let left = 20; left > 0; left--) scene.cluster.onRequest();
    if (random.chance(0.5)) {
      const follower = scene.start("create DIR --follow --keep 2");
      await Promise.race([scene.rounds(BACKUPS), follower.ended]);
      await follower.stop();
    }
    while (scene.written < BACKUPS) {
      await scene.run("create DIR --keep 2").catch((error) => {
        if (error.code !== "backup_incomplete") throw error;
      });
    }
    if (this.#failure !== null) throw this.#failure;
  }

  #createStream(): void {
    if (this.#shards.length > 10) return;
    const name = `stream-${++this.#streams}`;
    const shards = 1 + this.#random.below(2);
    const stream = this.#scene.cluster.create({ ...SCOPE, stream: name, durable: true, shards });
    for (const [index, own] of stream.logs.entries()) {
      const epochs = [{ generation: 1n, start: 0n }];
      const log = Object.assign(own, { epochs, journal: { base: 0, records: [] } });
      const id = shardId(stream.resource, index);
      const leader = this.#random.below(BROKERS);
      const createdMs = this.#scene.nowMs;
      this.#shards.push({ id, stream, log, live: new Map(), createdMs, leader });
    }
    this.#trace(`create ${name}`);
  }

  /** Deletes a stream, but none of the first ones, by which a backup recognizes the cluster. */
  #deleteStream(): void {
    const { id, stream, createdMs } = this.#random.pick(this.#shards);
    if (Number(stream.resource.stream!.split("-")[1]) <= 3) return;
    this.#scene.cluster.streams.delete(stream.resource.stream!);
    this.#shards = this.#shards.filter((shard) => shard.stream !== stream);
    this.#deletions.push({ id, createdMs, atMs: this.#scene.nowMs });
    this.#troubleMs = this.#scene.nowMs;
    this.#trace(`delete ${stream.resource.stream}`);
  }

  #append({ leader }: Shard, log: ModelLog): Buffer {
    return this.#scene.cluster.append(log, (this.#scene.nowMs + this.#aheadMs[leader]!) * 1000);
  }

  #write(atMs: number): void {
    const shard = this.#random.pick(this.#shards);
    const key = this.#random.chance(0.3) ? null : this.#random.below(KEYS);
    const log = key === null ? shard.log.journal : shard.log;
    const length = this.#random.pick([1, 1, 1, 4]);
    const records = Array.from({ length }, () => this.#append(shard, log));
    const write = { shard, atMs, key, records, copies: [] };
    this.#writes.push(write);
    if (key !== null) shard.live.set(key, write);
  }

  /** Moves the live entries of a log's first records to its end, and removes those records. */
  #compact(): void {
    const shard = this.#random.pick(this.#shards);
    const { log } = shard;
    const base = log.base + this.#random.below(log.records.length - log.base + 1);
    for (const write of shard.live.values()) {
      const record = write.copies.at(-1) ?? write.records.at(-1)!;
      if (record.readUInt32BE(8) < base) write.copies.push(this.#append(shard, log));
    }
    log.base = base;
    this.#troubleMs = this.#scene.nowMs;
    this.#trace(`compact ${shard.id} to ${base}`);
  }

  #failOver(): void {
    const shard = this.#random.pick(this.#shards);
    const epochs = shard.log.epochs!;
    shard.leader = (shard.leader + 1) % BROKERS;
    shard.log.epochs = [...epochs, { generation: BigInt(epochs.length + 1), start: 0n }];
    this.#troubleMs = this.#scene.nowMs;
    this.#trace(`fail over ${shard.id}`);
  }

  /** Sets one broker's clock, or all of them, to a wrong time or to the right one. */
  #stepClocks(): void {
    const { nowMs } = this.#scene;
    const aheadMs = this.#random.pick([0, 0, 0, -30, 30, -2000, 2000, 60_000]);
    const chosen = this.#random.below(BROKERS + 2);
    for (const [broker, before] of this.#aheadMs.entries()) {
      if (chosen < BROKERS && broker !== chosen) continue;
      this.#pastClocks.push({ untilMs: nowMs, aheadMs: before });
      this.#aheadMs[broker] = aheadMs;
      if (aheadMs < before) this.#steppedMs[broker] = nowMs;
    }
    this.#trace(`clocks ${this.#aheadMs}`);
  }

  #toggleShard(): void {
    const { log } = this.#shards.find(({ log }) => log.isDown) ?? this.#random.pick(this.#shards);
    log.isDown = !log.isDown;
    this.#troubleMs = this.#scene.nowMs;
  }

  /** By how much the clocks have disagreed since `sinceMs`, with each other or with themselves. */
  #disagreementMs(sinceMs: number): number {
    const past = this.#pastClocks.filter(({ untilMs }) => untilMs >= sinceMs);
    const all = [...this.#aheadMs, ...past.map(({ aheadMs }) => aheadMs)];
    return Math.max(...all) - Math.min(...all);
  }

  /** How much older than an effect a missing cause may be. A reading has whole milliseconds. */
  #toleranceMs(sinceMs: number): number {
    return Math.min(this.#disagreementMs(sinceMs), 2 * (this.#roundTripMs + 1));
  }

  #judge(manifest: Manifest): Violation | null {
    const { number, outdated, skewed, shards } = manifest;
    const startedMs = Date.parse(manifest.started_at);
    this.#trace(`backup ${number}: outdated ${outdated}, skewed ${skewed}`);
    const broken = (rule: string, write?: Write) =>
      new Violation(rule, `backup ${number}${write ? `, ${write.shard.id} at ${write.atMs}` : ""}`);
    const saved = new Set<number>();
    for (const log of Object.values(shards).flat()) {
      const records = this.#scene.recordsOf(log);
      const isWhole = records.length === log.next - log.base &&
        records.every((record, at) => record.readUInt32BE(8) === log.base + at);
      if (!isWhole) return broken("log has a gap");
      for (const record of records) saved.add(record.readUInt32BE(28));
    }
    if (outdated.length > 0) return null;
    const wasCalm = this.#troubleMs < startedMs && this.#pastClocks.length === 0 &&
      this.#shards.every(({ log, createdMs }) => !log.isDown && createdMs < startedMs);
    if (skewed && wasCalm) return broken("calm backup is not of one moment");

    const isSaved = (record: Buffer) => saved.has(record.readUInt32BE(28));
    const has = ({ records, copies }: Write) => [...records, ...copies].some(isSaved);
    const writes = this.#writes.filter(({ shard }) => this.#shards.includes(shard));
    const effects = writes.filter(has);
    const split = effects.find(({ records }) => isSaved(records[0]!) && !records.every(isSaved));
    if (split !== undefined) return broken("batch is split", split);
    const isOverwritten = ({ shard, key, atMs }: Write) =>
      key !== null && effects.some((e) => e.shard === shard && e.key === key && e.atMs > atMs);
    // A deletion is an effect too, if the backup has left out a stream that it had listed.
    const deletions = this.#deletions.filter(({ id, createdMs }) =>
      createdMs <= startedMs && !(id in shards)
    );
    const newestMs = Math.max(effects.at(-1)?.atMs ?? 0, deletions.at(-1)?.atMs ?? 0);
    for (const cause of writes.filter((write) => !has(write) && !isOverwritten(write))) {
      if (cause.atMs <= startedMs) return broken("write before the start is missing", cause);
      const isReferred = effects.some((e) => e.shard === cause.shard && e.atMs > cause.atMs);
      if (isReferred) return broken("logs of a shard disagree", cause);
      if (!skewed && cause.atMs + this.#toleranceMs(startedMs) < newestMs) {
        return broken("effect lacks its cause", cause);
      }
    }
    return null;
  }
}
