// A seeded model test of `felix mirror`, in virtual time. Relays are killed, paused and restarted,
// while both ends fail over, are trimmed and are recreated. Every write must continue the source's
// selected records, every stop must have a true reason, and a promotion must skip no record.

import { decodeRecordBlock } from "@felix/wire";
import { Random } from "../../../tests/simulation/random.ts";
import { VirtualClock } from "../../../tests/support/virtual_clock.ts";
import { FelixError } from "@felix/client";
import { fromUtf8, toBytes } from "@felix/client/internal";
import { promote } from "../promotion.ts";
import { Relay } from "../relay.ts";
import type { MirrorState } from "../state.ts";
import { MirrorStoppedError } from "../stop.ts";
import { Judge, type Selection, Violation } from "./judge.ts";
import { MemoryCluster, type MemoryLog } from "./memory_cluster.ts";
import { MAX_DELAY_MS, type Network, Process, sleep } from "./process.ts";

const STREAM = "orders";
const GROUP = "billing";
const KINDS = ["a", "b", "c"];
const STEPS = 60;
/** Time for the last fault to end, and for an idle relay to look at both ends twice. */
const SETTLE_MS = 2 * MAX_DELAY_MS + 70_000;

/** A relay that has neither ended nor been killed. */
interface Running {
  readonly process: Process;
  readonly isOnce: boolean;
  /** Whether it was given another cluster as its source. */
  readonly isMisdirected: boolean;
  /** Whether there was no mirror when it started. */
  readonly isFirst: boolean;
  readonly ended: AbortController;
  readonly stoppedShards: Set<number>;
}

/** Runs one sequence, and passes each step to `trace`. @throws {Violation} */
export async function runSequence(
  seed: number,
  trace: (line: string) => void = () => {},
): Promise<void> {
  using _clock = new VirtualClock();
  await new Sequence(seed, trace).run();
}

class Sequence {
  readonly #random: Random;
  readonly #network: Network;
  readonly #selection: Selection;
  readonly #filters: { readonly subjects: string[]; readonly without: string[] };
  readonly #skipsGaps: boolean;
  readonly #judge: Judge;
  readonly #source = new MemoryCluster();
  /** Another cluster, whose stream has the source's name and log id. */
  readonly #other = new MemoryCluster();
  readonly #target = new MemoryCluster();
  readonly #relays = new Set<Running>();
  /** For each process and shard, the reasons to stop that have been true while it existed. */
  readonly #reasons = new Map<Process, Set<string>[]>();
  /** The shards of the target whose source has been recreated, or has lost what was read. */
  readonly #changedShards = new Set<number>();
  readonly #failed = Promise.withResolvers<never>();
  #changed = Promise.withResolvers<void>();
  /** The group's first unfinished offset in each shard of the source. */
  #cursors: number[] = [];
  /** Whether a target has lost writes or was recreated. */
  #hasTargetLost = false;
  #hasMisdirected = false;
  #promotion: Promise<void> | null = null;

  constructor(seed: number, trace: (line: string) => void) {
    const random = new Random(Math.imul(seed, 0x2545_F491));
    const startMs = Date.now();
    this.#random = random;
    this.#network = {
      random,
      faultRate: random.pick([0, 0.01, 0.05]),
      appended: (by, shard) => this.#guard(() => this.#checkWrite(by, shard)),
      changed: () => this.#changed.promise,
      trace: (line) => trace(`${Date.now() - startMs} ${line}`),
    };
    const sourceShards = random.pick([1, 1, 2]);
    const subjects = random.chance(0.3) ? ["a.>", "b.*"] : [];
    const without = random.chance(0.3) ? ["b.>"] : [];
    const kinds = KINDS.slice(0, subjects.length > 0 ? 2 : 3)
      .filter((kind) => kind !== "b" || without.length === 0);
    this.#selection = { sourceShards, shards: sourceShards * random.pick([1, 1, 2]), kinds };
    this.#filters = { subjects, without };
    this.#skipsGaps = random.chance(0.25);
    this.#judge = new Judge(this.#selection);
    this.#source.create(STREAM, sourceShards);
    this.#other.create(STREAM, sourceShards);
    this.#target.create(STREAM, this.#selection.shards);
    this.#network.trace(JSON.stringify({ ...this.#selection, skipsGaps: this.#skipsGaps }));
  }

  async run(): Promise<void> {
    await Promise.race([this.#disturb().then(() => this.#settle()), this.#failed.promise]);
  }

  async #disturb(): Promise<void> {
    const random = this.#random;
    const usual: [weight: number, action: () => void][] = [
      [20, () => this.#publish()],
      [6, () => this.#start(random.chance(0.15))],
      [5, () => this.#consume()],
    ];
    const faults: typeof usual = [
      [3, () => this.#endRelay()],
      [4, () => random.pick([...this.#relays, null])?.process.pause()],
      [3, () => this.#failOverSource(0)],
      [3, () => this.#failOverSource("unread")],
      [3, () => this.#failOverTarget(0)],
      [6, () => this.#trimSource(true)],
      [3, () => this.#trimTarget()],
      [2, () => this.#failOverTarget(1 + random.below(4))],
    ];
    const fatal: typeof usual = [
      [2, () => this.#failOverSource(1 + random.below(4))],
      [1, () => this.#trimSource(false)],
      [1, () => this.#recreateSource()],
      [1, () => this.#recreateTarget()],
      [1, () => this.#writeToTarget()],
      [2, () => this.#misdirect()],
      [1, () => this.#promote()],
    ];
    // Each sequence leaves out some kinds of steps, which would otherwise mask each other's faults.
    const actions = [
      ...usual,
      ...faults.filter(() => random.chance(0.65)),
      ...fatal.filter(() => random.chance(0.25)),
    ].flatMap(([weight, action]) => Array<typeof action>(weight).fill(action));
    const pausesMs = random.pick([[5, 30], [5, 300, 2000], [30, 2000, 8000]]);
    for (let step = 0; step < STEPS; step++) {
      random.pick(actions)();
      this.#noteChange();
      await sleep(1 + random.below(random.pick(pausesMs)));
      this.#checkLag();
      await this.#tryPromotion();
    }
  }

  /** Once faults end, the relays that are left must complete the copy, and so must a new one. */
  async #settle(): Promise<void> {
    this.#network.trace("faults end");
    this.#network.faultRate = 0;
    await sleep(SETTLE_MS);
    await this.#promotion;
    for (const relay of this.#relays) {
      const mustEnd = relay.isOnce || relay.isMisdirected || this.#promotion !== null;
      if (mustEnd) throw new Violation("does not end", relay.process.name);
      this.#checkComplete(relay);
    }
    if (this.#promotion !== null) return this.#checkGroup(this.#target, false);
    this.#relays.forEach(({ ended }) => ended.abort());
    await sleep(1000);
    const last = this.#start(true);
    await sleep(SETTLE_MS);
    if (last === null || this.#relays.size > 0) throw new Violation("does not end", "a last relay");
    this.#checkComplete(last);
    this.#promote();
    await this.#promotion;
    this.#checkGroup(this.#target, last.stoppedShards.size === 0);
  }

  get #shards(): number[] {
    return [...Array(this.#selection.shards).keys()];
  }

  #sourceOf(shard: number): MemoryLog {
    return this.#source.log(STREAM, shard % this.#selection.sourceShards);
  }

  #targetOf(shard: number): MemoryLog {
    return this.#target.log(STREAM, shard);
  }

  /** The saved state, if it is about the present target. */
  #saved(): MirrorState | null {
    const state: MirrorState | null = JSON.parse(this.#target.values.get(STREAM)?.text ?? "null");
    return state && this.#targetOf(0).has({ next: 0, logId: state.targetLogId }) ? state : null;
  }

  #publish(): void {
    const random = this.#random;
    const names = [];
    for (let left = 1 + random.below(4); left > 0; left--) {
      // An application may forward the headers of a copy, whose offset is none of the source's.
      const forwarded = { name: "felix-origin", value: toBytes("0 1 1.0 100000", "header") };
      const headers = random.chance(0.1) ? [forwarded] : [];
      const logs = this.#source.streams.get(STREAM) ?? [];
      names.push(this.#judge.publish(logs, random.pick(KINDS), `${random.below(8)}`, headers));
    }
    this.#network.trace(`publish ${names.join(" ")}`);
  }

  #consume(): void {
    const shard = this.#random.below(this.#selection.sourceShards);
    const log = this.#sourceOf(shard);
    const from = this.#cursors[shard] ?? 0;
    const next = Math.min(log.slots.length, from + this.#random.pick([1, 5, 1000]));
    for (const record of this.#judge.recordsOf(log)) record.isFinished ||= record.offset < next;
    this.#moveGroup(shard, next);
  }

  #moveGroup(shard: number, next: number): void {
    this.#network.trace(`the group is at ${shard}:${next}`);
    this.#cursors[shard] = next;
    this.#source.groups = [{ name: GROUP, next: { ...this.#cursors } }];
  }

  #failOverSource(lost: number | "unread"): void {
    const index = this.#random.below(this.#selection.sourceShards);
    const log = this.#sourceOf(index);
    const end = Math.max(log.oldest, lost === "unread" ? log.readEnd : log.slots.length - lost);
    this.#network.trace(`source ${index} fails over at ${end} of ${log.slots.length}`);
    for (const shard of this.#shards) {
      if (this.#sourceOf(shard) === log && end < log.readEnd) this.#changedShards.add(shard);
    }
    log.failOver(end);
    if ((this.#cursors[index] ?? 0) > end) this.#moveGroup(index, end);
  }

  #failOverTarget(lost: number): void {
    if (lost > 0 && !this.#mayLoseCopies()) return;
    const shard = this.#random.pick(this.#shards);
    const log = this.#targetOf(shard);
    const end = Math.max(log.oldest, log.slots.length - lost);
    this.#network.trace(`target ${shard} fails over at ${end} of ${log.slots.length}`);
    this.#hasTargetLost ||= lost > 0;
    log.failOver(end);
  }

  /** Without its copies, a mirror cannot recognize its source, and a group has no position. */
  #mayLoseCopies(): boolean {
    return !this.#hasMisdirected && this.#promotion === null;
  }

  /** With `isCopied`, removes only what no relay needs. */
  #trimSource(isCopied: boolean): void {
    const index = this.#random.below(this.#selection.sourceShards);
    const log = this.#sourceOf(index);
    const ends = this.#shards.filter((shard) => this.#sourceOf(shard) === log).map((shard) => {
      const copied = this.#judge.recordsOf(this.#targetOf(shard)).at(-1)?.offset ?? -1;
      return Math.max(copied + 1, this.#saved()?.shards[shard]?.position?.source.next ?? 0);
    });
    this.#trim(`source ${index}`, log, Math.min(log.slots.length, ...isCopied ? ends : []));
  }

  #trimTarget(): void {
    const shard = this.#random.pick(this.#shards);
    const log = this.#targetOf(shard);
    this.#trim(`target ${shard}`, log, log.slots.length);
  }

  #trim(name: string, log: MemoryLog, end: number): void {
    log.oldest = Math.max(log.oldest, end - this.#random.pick([0, 0, 1, 4]));
    this.#network.trace(`${name} is trimmed to ${log.oldest} of ${log.slots.length}`);
  }

  #recreateSource(): void {
    this.#network.trace("the source is recreated");
    this.#source.create(STREAM, this.#selection.sourceShards);
    this.#source.groups = [];
    this.#cursors = [];
    for (const shard of this.#shards) this.#changedShards.add(shard);
  }

  #recreateTarget(): void {
    if (!this.#mayLoseCopies()) return;
    this.#network.trace("the target is recreated");
    this.#target.create(STREAM, this.#selection.shards);
    this.#hasTargetLost = true;
    this.#changedShards.clear();
    for (const reasons of [...this.#reasons.values()].flat()) reasons.add("target_recreated");
  }

  /** An application publishes to the target, perhaps with the headers of a copy. */
  #writeToTarget(): void {
    const shard = this.#random.pick(this.#shards);
    const log = this.#targetOf(shard);
    this.#network.trace(`an application writes to target ${shard} at ${log.slots.length}`);
    log.add(toBytes("foreign", "payload"), this.#random.pick([...log.records, null])?.block);
  }

  /** Starts a relay with the wrong source, once each shard can recognize the right one. */
  #misdirect(): void {
    const isKnown = this.#saved()?.shards.every(({ position }) => position?.last);
    if (!isKnown || this.#hasTargetLost) return;
    this.#hasMisdirected = true;
    const logs = this.#other.streams.get(STREAM) ?? [];
    for (let key = 0; key < 100; key++) this.#judge.publish(logs, "a", `${key}`, []);
    this.#start(false, true);
  }

  #start(isOnce: boolean, isMisdirected = false): Running | null {
    if (this.#relays.size >= 3) return null;
    const process = new Process(`relay ${this.#reasons.size}`, this.#network);
    const ended = new AbortController();
    const isFirst = this.#saved() === null;
    const stoppedShards = new Set<number>();
    const relay = { process, isOnce, isMisdirected, isFirst, ended, stoppedShards };
    this.#network.trace(`${process.name} starts: ${JSON.stringify({ isOnce, isMisdirected })}`);
    this.#relays.add(relay);
    this.#reasons.set(process, this.#shards.map(() => new Set()));
    this.#noteChange();
    const running = new Relay({
      source: process.connect(isMisdirected ? this.#other : this.#source),
      target: process.connect(this.#target),
      sourceStream: STREAM,
      targetStream: STREAM,
      ...this.#filters,
      keyToken: 2,
      skipsGaps: this.#skipsGaps,
      isOnce,
      clock: process.clock,
      signal: ended.signal,
      log: (line) => this.#guard(() => this.#checkLine(relay, line)),
    }).run();
    running.catch((error) => this.#guard(() => this.#checkFailure(relay, error))).finally(() => {
      this.#network.trace(`${process.name} ends`);
      this.#relays.delete(relay);
    });
    return relay;
  }

  #endRelay(): void {
    const relay = this.#random.pick([...this.#relays, null]);
    if (relay === null) return;
    if (this.#random.chance(0.2)) return relay.ended.abort();
    relay.process.kill();
    this.#relays.delete(relay);
  }

  #promote(): void {
    if (this.#promotion !== null || this.#saved() === null) return;
    this.#network.trace("promote");
    const cluster = new Process("promote", this.#network).connect(this.#target);
    const repeat = async (): Promise<void> => {
      try {
        await promote(cluster, STREAM);
      } catch (error) {
        if (!(error instanceof FelixError) || error.code !== "connection") throw error;
        return await repeat();
      }
      this.#checkGroup(this.#target, false);
    };
    this.#promotion = repeat().catch(this.#failed.reject);
  }

  /** Judges the promotion that an operator could make now, without ending the mirror. */
  async #tryPromotion(): Promise<void> {
    const value = this.#target.values.get(STREAM);
    if (value === undefined || !this.#saved()?.groups) return;
    const trial = new MemoryCluster();
    trial.streams.set(STREAM, this.#shards.map((shard) => this.#targetOf(shard)));
    trial.values.set(STREAM, value);
    await promote(trial, STREAM);
    this.#checkGroup(trial, false);
  }

  /** Notes which stops are true now, and wakes the relays that wait for a record. */
  #noteChange(): void {
    this.#noteReasons();
    this.#changed.resolve();
    this.#changed = Promise.withResolvers();
  }

  #noteReasons(): void {
    const saved = this.#saved();
    for (const shard of this.#shards) {
      const position = saved?.shards[shard]?.position ?? null;
      const now = this.#judge.reasonsToStop(this.#sourceOf(shard), this.#targetOf(shard), position);
      if (this.#changedShards.has(shard)) now.push("source_changed");
      for (const reasons of this.#reasons.values()) now.forEach((one) => reasons[shard]?.add(one));
    }
  }

  #guard(check: () => void): void {
    try {
      check();
    } catch (error) {
      this.#failed.reject(error);
    }
  }

  #checkWrite(by: Process, shard: number): void {
    const log = this.#targetOf(shard);
    const { payload, block, offset } = log.records.at(-1)!;
    const origin = fromUtf8(decodeRecordBlock(block!).headers.at(-1)!.value).split(" ")[0];
    const copy = `${fromUtf8(payload)}@${origin}`;
    this.#network.trace(`${by.name} has written up to ${copy} at ${shard}:${offset}`);
    const mayRepeat = this.#skipsGaps && this.#isTrue(by, shard, "position_lost");
    this.#judge.checkWrite(log, shard, this.#skipsGaps, mayRepeat);
  }

  #isTrue(process: Process, shard: number, reason: string): boolean {
    this.#noteReasons();
    return this.#reasons.get(process)?.[shard]?.has(reason) === true;
  }

  #checkLine({ process, isMisdirected, stoppedShards }: Running, line: string): void {
    this.#network.trace(`${process.name}: ${line}`);
    const [, shard, reason] = /^shard (\d+): stopped \((\w+)\)/.exec(line) ?? [];
    if (reason === undefined) return;
    stoppedShards.add(Number(shard));
    if (isMisdirected || this.#isTrue(process, Number(shard), reason)) return;
    throw new Violation(`false ${reason}`, `${process.name}, ${line}`);
  }

  #checkFailure({ process, isOnce, isFirst, stoppedShards }: Running, error: unknown): void {
    if (error instanceof MirrorStoppedError) {
      if (stoppedShards.size > 0) return;
      const { reason } = error.stop;
      // One shard with a foreign record keeps a new mirror from starting in any shard.
      const isInUse = reason === "target_written" && (isFirst || this.#saved() === null) &&
        this.#shards.some((shard) => this.#isTrue(process, shard, reason));
      if (isInUse) return this.#shards.forEach((shard) => stoppedShards.add(shard));
      if (this.#isTrue(process, 0, reason)) return;
    } else if (!(error instanceof FelixError)) {
      throw error;
    } else if (isOnce) {
      return;
    }
    throw new Violation("gave up", `${process.name}: ${error.message}`);
  }

  /** Rule 8: the saved state never calls a copy complete that was not. */
  #checkLag(): void {
    if (this.#hasTargetLost) return;
    for (const [shard, { completeMs }] of this.#saved()?.shards.entries() ?? []) {
      if (completeMs === null || this.#changedShards.has(shard)) continue;
      const target = this.#targetOf(shard);
      const missing = this.#judge.firstMissing(this.#sourceOf(shard), target, shard, completeMs);
      if (missing) throw new Violation("lag too low", `shard ${shard} lacks ${missing.name}`);
    }
  }

  #checkComplete({ process, stoppedShards }: Running): void {
    for (const shard of this.#shards) {
      if (stoppedShards.has(shard)) continue;
      const missing = this.#judge.firstMissing(this.#sourceOf(shard), this.#targetOf(shard), shard);
      if (missing) throw new Violation("incomplete", `${process.name} omits ${missing.name}`);
      if (this.#saved() === null) throw new Violation("no saved state", process.name);
    }
  }

  /** With `isExact`, as after a cut-over, the group also repeats no record. */
  #checkGroup({ groups: [group] }: MemoryCluster, isExact: boolean): void {
    for (const shard of this.#shards) {
      const next = group?.next[shard] ?? 0;
      for (const record of this.#targetOf(shard).records) {
        const original = this.#judge.originalOf(record);
        // The group would not have received a record that the source has lost.
        const stored = original && this.#sourceOf(shard).slots[original.offset];
        if (original === undefined || this.#judge.originalOf(stored) !== original) continue;
        const detail = `${original.name} at ${shard}:${record.offset}; the group is at ${next}`;
        const isPassed = record.offset < next;
        if (isPassed && !original.isFinished) throw new Violation("group skips", detail);
        if (isExact && !isPassed && original.isFinished) {
          throw new Violation("group repeats", detail);
        }
      }
    }
  }
}
