// Finds high-priority jobs beyond the part of the log that the main scan has loaded into a group's
// lanes, its in-memory queues by key (spec/jobs.md §4). Pure. Rules: each priority has its own
// cursor and quota, so no backlog hides a higher priority; a job is placed (enters its lane) only
// after its predecessors, the earlier waiting jobs of its key.

/** Bits of the Bloom filter: 4 MiB, and 0.5 % false positives at two million keys. */
const FILTER_BITS = 2 ** 25;

/** A waiting job. */
export interface LaneJob {
  readonly offset: number;
  /** The id of the job's queue (lane): its key's hash, or negative if its key does not matter. */
  readonly lane: number;
  readonly priority: number;
}

interface Entry extends LaneJob {
  /**
   * `blocked`: an earlier job of its key may not be queued yet. `placed`: it is queued. `taken`: it
   * has left the queue and uses no quota.
   */
  state: "blocked" | "placed" | "taken";
}

interface Level {
  /** Jobs of this priority below this offset have been admitted. */
  cursor: number;
  used: number;
  /** Set when the quota fills and cleared when half is free, so that the log is read in batches. */
  isPaused: boolean;
}

/** What a `Lookahead` needs of the group's job queues (`Lanes`). */
export interface LaneTarget {
  /** The main scan's position: all waiting jobs below this offset are queued. */
  scanned(): number;
  enqueue(job: LaneJob): void;
}

/** One pass over the log that finds, for each job found ahead, the previous job of its key. */
export interface OrderCheck {
  /** The offset at which the pass ends. */
  readonly end: number;
  /** Call for each waiting job, in ascending order. */
  visit(job: LaneJob): void;
  /** Call once the pass has reached `end`. */
  finish(): void;
}

/** The high-priority jobs that one group has found beyond its main scan of the log. */
export class Lookahead {
  readonly #lanes: LaneTarget;
  readonly #quota: number;
  /** The lookahead state of each priority above 0; index 0 is priority 1. */
  readonly #levels: Level[];
  /** Jobs found ahead, by offset, until they finish or the main scan reaches them. */
  readonly #entries = new Map<number, Entry>();
  /** Jobs that may have to wait for an earlier job of their key, which is not identified yet. */
  readonly #unchecked = new Set<Entry>();
  /** Jobs that wait for the previous job of their key to be queued, by that job's offset. */
  readonly #successors = new Map<number, Entry>();
  /** Bloom filter of the keys with a job below `#front` that was read but not queued. */
  #filter: Uint8Array | null = null;
  #front = 0;

  /** `quota`: maximum waiting jobs to load ahead of the scan, for each priority above 0. */
  constructor(lanes: LaneTarget, priorities: number, quota: number) {
    this.#lanes = lanes;
    this.#quota = quota;
    this.#levels = Array.from(
      { length: priorities - 1 },
      () => ({ cursor: 0, used: 0, isPaused: false }),
    );
  }

  /** The offset to read next; `Infinity` if every quota is used up. */
  get cursor(): number {
    let lowest = Infinity;
    for (const { cursor, isPaused } of this.#levels) {
      if (!isPaused) lowest = Math.min(lowest, cursor);
    }
    return Math.max(lowest, this.#lanes.scanned());
  }

  /** The number of jobs that need an `OrderCheck`. */
  get unchecked(): number {
    return this.#unchecked.size;
  }

  /** Takes all waiting jobs from the offset `from`, which `cursor` returned, up to `to`. */
  read(from: number, to: number, jobs: readonly LaneJob[]): void {
    // Skip priorities that resumed during the read: their cursor may be below `from`.
    const scanned = this.#lanes.scanned();
    const reading = this.#levels.map(({ cursor }) => Math.max(cursor, scanned) >= from);
    for (const job of jobs) {
      const level = this.#levels[job.priority - 1];
      if (level && reading[job.priority - 1] && !level.isPaused && job.offset >= level.cursor) {
        this.#admit(level, job);
      }
      const isNew = job.lane >= 0 && job.offset >= this.#front;
      if (isNew && !this.#isPlaced(job.offset)) this.#remember(job.lane);
    }
    this.#front = Math.max(this.#front, to);
    this.#levels.forEach((level, at) => {
      if (reading[at] && !level.isPaused) level.cursor = Math.max(level.cursor, to);
    });
  }

  /**
   * Starts a pass that finds earlier same-key jobs for the `unchecked` jobs. One pass at a time.
   */
  check(isWaiting: (offset: number) => boolean): OrderCheck {
    const batch = new Set(this.#unchecked);
    /** By key, the offset of the latest visited job that is not queued. */
    const latest = new Map<number, number | null>();
    let end = 0;
    for (const { lane, offset } of batch) {
      latest.set(lane, null);
      end = Math.max(end, offset + 1);
    }
    const visit = ({ lane, offset }: LaneJob): void => {
      const before = latest.get(lane);
      if (before === undefined) return;
      const entry = this.#entries.get(offset);
      if (entry !== undefined && batch.delete(entry) && this.#unchecked.delete(entry)) {
        if (before === null || this.#isPlaced(before)) this.#place(entry);
        else if (isWaiting(before)) this.#successors.set(before, entry);
        else this.#unchecked.add(entry);
      }
      if (!this.#isPlaced(offset)) latest.set(lane, offset);
    };
    const finish = (): void => {
      for (const entry of batch) if (this.#unchecked.has(entry)) this.finished(entry.offset);
    };
    return { end, visit, finish };
  }

  /** Whether a job was queued before the main scan reached it. */
  has(offset: number): boolean {
    return (this.#entries.get(offset)?.state ?? "blocked") !== "blocked";
  }

  /** Reports that the main scan has reached a job and queued it. */
  scanned(offset: number): void {
    if (this.#entries.size === 0) return;
    this.#forget(offset);
    this.#place(this.#takeSuccessor(offset));
  }

  /** Frees the filter if the scan has caught up. */
  shrink(): void {
    if (this.#lanes.scanned() >= this.#front) this.#filter = null;
  }

  /** Reports that a job has left its queue, which frees its share of the quota. */
  taken(offset: number): void {
    const entry = this.#entries.get(offset);
    if (entry?.state === "placed") this.#release(entry);
  }

  /** Forgets a finished job. The next job of its key is rechecked for other earlier jobs. */
  finished(offset: number): void {
    if (this.#entries.size === 0) return;
    this.#forget(offset);
    const successor = this.#takeSuccessor(offset);
    if (successor !== undefined) this.#unchecked.add(successor);
  }

  /** The records below `base` were removed. */
  trim(base: number): void {
    for (const offset of [...this.#entries.keys(), ...this.#successors.keys()]) {
      if (offset < base) this.finished(offset);
    }
  }

  #admit(level: Level, job: LaneJob): void {
    const entry: Entry = { ...job, state: "blocked" };
    this.#entries.set(job.offset, entry);
    level.cursor = job.offset + 1;
    level.isPaused = ++level.used >= this.#quota;
    if (job.lane >= 0 && this.#mayRemember(job.lane)) this.#unchecked.add(entry);
    else this.#place(entry);
  }

  #isPlaced(offset: number): boolean {
    return offset < this.#lanes.scanned() || this.has(offset);
  }

  /** Queues a job, and the later jobs of its key that waited for it. */
  #place(first: Entry | undefined): void {
    for (let entry = first; entry !== undefined; entry = this.#takeSuccessor(entry.offset)) {
      entry.state = "placed";
      this.#lanes.enqueue(entry);
    }
  }

  #takeSuccessor(offset: number): Entry | undefined {
    const successor = this.#successors.get(offset);
    this.#successors.delete(offset);
    return successor?.state === "blocked" ? successor : undefined;
  }

  #forget(offset: number): void {
    const entry = this.#entries.get(offset);
    if (entry === undefined) return;
    this.#entries.delete(offset);
    this.#unchecked.delete(entry);
    if (entry.state !== "taken") this.#release(entry);
    if (this.#entries.size === 0) this.#successors.clear();
  }

  #release(entry: Entry): void {
    entry.state = "taken";
    const level = this.#levels[entry.priority - 1]!;
    if (--level.used <= this.#quota / 2) level.isPaused = false;
  }

  #remember(lane: number): void {
    const filter = this.#filter ??= new Uint8Array(FILTER_BITS / 8);
    for (const bit of bitsOf(lane)) filter[bit >>> 3]! |= 1 << (bit & 7);
  }

  #mayRemember(lane: number): boolean {
    const filter = this.#filter;
    return filter !== null && bitsOf(lane).every((bit) => filter[bit >>> 3]! & 1 << (bit & 7));
  }
}

/** Three positions in the filter, by double hashing of a 52-bit hash. */
function bitsOf(hash: number): number[] {
  const [first, step] = [hash % FILTER_BITS, Math.floor(hash / FILTER_BITS) | 1];
  return [first, (first + step) % FILTER_BITS, (first + 2 * step) % FILTER_BITS];
}
