// Chooses the next job of a group that has priorities or a limit per key (spec/jobs.md §4). A lane
// holds the waiting offsets of one key, or the keyless ones of one priority. Pure, and derived from
// the log. Rules: a lane delivers its lowest offset first; ready lanes of the highest priority take
// turns.

import { Ring } from "../../ring.ts";
import { type LaneJob, Lookahead } from "./lookahead.ts";
import type { KeyRate } from "./key_rate.ts";

const PRIORITIES = 8;

/** Bounds on the memory of one group's lanes. */
export interface LaneLimits {
  /** The log scan pauses at this many waiting jobs, or at `lanes` distinct queues. */
  readonly waiting: number;
  readonly lanes: number;
  /** Maximum waiting jobs loaded from beyond the scan position, for each priority above 0. */
  readonly ahead: number;
}

const LIMITS: LaneLimits = { waiting: 1_000_000, lanes: 100_000, ahead: 20_000 };

interface Lane {
  /** The key's hash, or for keyless jobs -1 - priority. */
  readonly id: number;
  /** A min-heap of `offset * PRIORITIES + priority`. Some may no longer be waiting. */
  readonly waiting: number[];
  /** Jobs that are claimed or in their back-off. */
  held: number;
  /** Number of delayed jobs that block delivery of the key's other jobs. */
  blocked: number;
  isReady: boolean;
}

interface HeldJob {
  readonly lane: Lane;
  readonly job: number;
  blocks: boolean;
}

/** The waiting jobs of one group, in one queue (lane) per key or, if keyless, per priority. */
export class Lanes {
  /** The scan position: every unfinished job below it is in its lane. */
  scanned = 0;
  /**
   * In-flight or requeued jobs whose key is not read yet. They block all deliveries until `place`.
   */
  readonly unplaced = new Set<number>();
  /** Prioritized jobs from `scanned` on. */
  readonly ahead: Lookahead;
  /** Whether any job of the shard has a priority; set by the scan. */
  hasPriorities = (): boolean => false;
  /** The running log pass that checks the key order of the jobs in `ahead`, if any. */
  checking: Promise<void> | null = null;
  /** Offsets of delayed jobs that block their key; the tracker maintains the set. */
  blocking: ReadonlySet<number> = new Set();
  keyRate: KeyRate | null = null;
  readonly #limits: LaneLimits;
  readonly #lanes = new Map<number, Lane>();
  readonly #held = new Map<number, HeldJob>();
  /** Highest priority first. */
  readonly #ready = Array.from({ length: PRIORITIES }, () => new Ring<Lane>());
  #waiting = 0;

  /** `perKey`: maximum claimed or delayed jobs per key; with `Infinity`, keys are ignored. */
  constructor(readonly perKey: number, limits = LIMITS) {
    this.#limits = limits;
    const enqueue = ({ offset, lane, priority }: LaneJob): void =>
      this.#enqueue(this.#laneOf(lane), offset * PRIORITIES + priority);
    this.ahead = new Lookahead({ scanned: () => this.scanned, enqueue }, PRIORITIES, limits.ahead);
  }

  /** Whether the queues are at their memory limit, so that the log scan has to pause. */
  get isFull(): boolean {
    return this.#waiting >= this.#limits.waiting || this.#lanes.size >= this.#limits.lanes;
  }

  /** Whether `take` may find a job. */
  get hasReady(): boolean {
    return this.#ready.some(({ length }) => length > 0);
  }

  /** Whether the log has records that must be read and put into their lanes. */
  needsScan(tail: number): boolean {
    if (this.unplaced.size > 0) return true;
    if (this.scanned >= tail) return false;
    if (!this.isFull) return true;
    return this.hasPriorities() && (this.ahead.cursor < tail || this.ahead.unchecked > 0);
  }

  /** The id of a job's lane. */
  idOf(key: Uint8Array | null, priority: number): number {
    return key === null || this.perKey === Infinity ? -1 - priority : hashOf(key);
  }

  /** Puts an unfinished job into its lane. */
  place(offset: number, key: Uint8Array | null, priority: number, isHeld: boolean): void {
    const isPlaced = !this.unplaced.delete(offset) && this.ahead.has(offset);
    if (!isPlaced && !this.#held.has(offset)) {
      const lane = this.#laneOf(this.idOf(key, priority));
      const job = offset * PRIORITIES + priority;
      if (isHeld) this.#hold(lane, offset, job);
      else this.#enqueue(lane, job);
    }
    if (offset < this.scanned) this.ahead.scanned(offset);
  }

  /** Removes the next offset to deliver. It counts towards its key's limit from now on. */
  take(isWaiting: (offset: number) => boolean): number | undefined {
    while (this.unplaced.size === 0) {
      const lane = this.#ready.find(({ length }) => length > 0)?.shift();
      if (lane === undefined) break;
      lane.isReady = false;
      if (!this.#hasCapacity(lane)) continue;
      const job = popLowest(lane.waiting);
      this.#waiting--;
      const offset = Math.floor(job / PRIORITIES);
      this.ahead.taken(offset);
      const { waiting, lanes } = this.#limits;
      if (2 * this.#waiting < waiting && 2 * this.#lanes.size < lanes) this.ahead.shrink();
      const isTaken = isWaiting(offset);
      if (isTaken) this.#hold(lane, offset, job);
      if (isTaken && lane.id >= 0) this.keyRate?.spend(lane.id);
      this.#update(lane);
      if (isTaken) return offset;
    }
    return undefined;
  }

  /** Reports that a job is claimed or delayed, whether or not `take` returned it. */
  held(offset: number): void {
    const held = this.#held.get(offset);
    if (held === undefined) this.unplaced.add(offset);
    else if (held.blocks !== this.blocking.has(offset)) {
      held.blocks = !held.blocks;
      held.lane.blocked += held.blocks ? 1 : -1;
      this.#update(held.lane);
    }
  }

  /** Reports that a key's rate limit allows deliveries again. */
  reopened(id: number): void {
    const lane = this.#lanes.get(id);
    if (lane !== undefined) this.#update(lane);
  }

  /** Returns a job to its lane for redelivery. */
  owed(offset: number): void {
    const held = this.#held.get(offset);
    if (held === undefined) return void this.unplaced.add(offset);
    this.#release(offset, held);
    this.#enqueue(held.lane, held.job);
  }

  finished(offset: number): void {
    this.ahead.finished(offset);
    const held = this.#held.get(offset);
    if (held === undefined) return void this.unplaced.delete(offset);
    this.#release(offset, held);
    this.#update(held.lane);
  }

  #laneOf(id: number): Lane {
    let lane = this.#lanes.get(id);
    if (lane === undefined) {
      this.#lanes.set(id, lane = { id, waiting: [], held: 0, blocked: 0, isReady: false });
    }
    return lane;
  }

  #hold(lane: Lane, offset: number, job: number): void {
    const blocks = this.blocking.has(offset);
    this.#held.set(offset, { lane, job, blocks });
    lane.held++;
    if (blocks) lane.blocked++;
  }

  #release(offset: number, { lane, blocks }: HeldJob): void {
    this.#held.delete(offset);
    lane.held--;
    if (blocks) lane.blocked--;
  }

  #enqueue(lane: Lane, job: number): void {
    push(lane.waiting, job);
    this.#waiting++;
    this.#update(lane);
  }

  #hasCapacity({ id, held, blocked }: Lane): boolean {
    return id < 0 || (held < this.perKey && blocked === 0 && !this.keyRate?.isSpent(id));
  }

  #update(lane: Lane): void {
    const first = lane.waiting[0];
    if (first === undefined && lane.held === 0) this.#lanes.delete(lane.id);
    if (first === undefined || lane.isReady || !this.#hasCapacity(lane)) return;
    lane.isReady = true;
    this.#ready[PRIORITIES - 1 - first % PRIORITIES]!.push(lane);
  }
}

/** A 52-bit hash. Colliding keys share a limit, which is stricter than configured but safe. */
function hashOf(key: Uint8Array): number {
  let [low, high] = [0x811c9dc5, key.length];
  for (const byte of key) {
    low = Math.imul(low ^ byte, 0x01000193);
    high = Math.imul(high ^ high >>> 15 ^ byte, 0x9e3779b1);
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}

function push(heap: number[], value: number): void {
  let at = heap.length;
  for (; at > 0 && heap[(at - 1) >> 1]! > value; at = (at - 1) >> 1) {
    heap[at] = heap[(at - 1) >> 1]!;
  }
  heap[at] = value;
}

function popLowest(heap: number[]): number {
  const [lowest, last] = [heap[0]!, heap.pop()!];
  let at = 0;
  for (let child = 1; child < heap.length; at = child, child = 2 * at + 1) {
    if (child + 1 < heap.length && heap[child + 1]! < heap[child]!) child++;
    if (heap[child]! >= last) break;
    heap[at] = heap[child]!;
  }
  if (heap.length > 0) heap[at] = last;
  return lowest;
}
