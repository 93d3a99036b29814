// Finds high-priority jobs behind a large backlog (spec/jobs.md §4). The main scan loads jobs from
// the log into subqueues by key, and pauses when those are full. The lookahead reads on from there.
// Each level of priorities has its own cursor and quota, so a backlog cannot hide a higher level. A
// job is queued (placed) only after all earlier waiting jobs with the same key. Does no I/O.

import { isWide, MAX_PRIORITY, NARROW_PRIORITIES } from "../journal/job_priority.ts";

/** The levels of wide priorities are many, so each gets only this part of the quota. */
const WIDE_SHARE = 0.1;
/** Bits of the Bloom filter: 4 MiB, and 0.5 % false positives at two million keys. */
const FILTER_BITS = 2 ** 25;

export interface SubqueueJob {
  readonly offset: number;
  /**
   * The id of the job's subqueue. It is the key's hash, or a negative number if the job has no key
   * or the group ignores keys.
   */
  readonly subqueue: number;
  readonly priority: number;
}

interface Entry extends SubqueueJob {
  /**
   * `blocked`: the job is held back, because an earlier job with the same key may not be queued
   * yet. `placed`: the job is queued. `taken`: the job has left its queue and no longer counts
   * against the quota.
   */
  state: "blocked" | "placed" | "taken";
}

interface Level {
  readonly quota: number;
  /** The next offset to read for this level. Its jobs below this offset are already loaded. */
  cursor: number;
  used: number;
  /**
   * Whether reading is paused for this level. It pauses when the quota is full and resumes when
   * half is free, so that the log is read in batches.
   */
  isPaused: boolean;
}

/** The operations that a `Lookahead` needs from the group's `Subqueues`. */
export interface SubqueueTarget {
  /** The main scan's position: all waiting jobs below this offset are queued. */
  scanned(): number;
  enqueue(job: SubqueueJob): void;
}

/**
 * A pass over the log that preserves key order. For each job that the lookahead has found, it looks
 * for an earlier waiting job with the same key.
 */
export interface OrderCheck {
  /** The log offset at which the search for older jobs with the same keys stops. */
  readonly end: number;
  /** Checks one waiting job against the held-back jobs. Call it in ascending offset order. */
  visit(job: SubqueueJob): void;
  /** Ends the search for older jobs with the same keys, once all jobs below `end` are visited. */
  finish(): void;
}

/** Finds one group's high-priority jobs in the part of the log that it has not loaded yet. */
export class Lookahead {
  readonly #subqueues: SubqueueTarget;
  readonly #quota: number;
  /** By `levelOf`. Only the priorities 1 to 7 have a level until `widen` is called. */
  readonly #levels = new Map<number, Level>();
  /**
   * The jobs that the lookahead has found, by offset. Each stays until it finishes or the main scan
   * reaches it.
   */
  readonly #entries = new Map<number, Entry>();
  /** Jobs held back until an `OrderCheck` has looked for earlier jobs with the same key. */
  readonly #unchecked = new Set<Entry>();
  /** Maps a job's offset to the next job with the same key, which waits until it is queued. */
  readonly #successors = new Map<number, Entry>();
  /** Bloom filter of the keys of jobs that the lookahead has read past without queuing them. */
  #filter: Uint8Array | null = null;
  #front = 0;

  /** `quota`: maximum waiting jobs to load ahead of the scan, for each priority up to 7. */
  constructor(subqueues: SubqueueTarget, quota: number) {
    this.#subqueues = subqueues;
    this.#quota = quota;
    this.#addLevels(1, NARROW_PRIORITIES - 1);
  }

  /** Number of jobs that the lookahead remembers. */
  get size(): number {
    return this.#entries.size;
  }

  /**
   * Looks for all priorities from now on, since the backlog that fills the subqueues may have any.
   */
  widen(): void {
    if (!this.#levels.has(0)) this.#addLevels(levelOf(-MAX_PRIORITY), levelOf(MAX_PRIORITY));
  }

  /**
   * The next log offset that the lookahead needs; `Infinity` if every priority has reached its
   * limit of loaded jobs.
   */
  get cursor(): number {
    let lowest = Infinity;
    for (const { cursor, isPaused } of this.#levels.values()) {
      if (!isPaused) lowest = Math.min(lowest, cursor);
    }
    return Math.max(lowest, this.#subqueues.scanned());
  }

  /**
   * Number of high-priority jobs held back until the log has been searched for earlier jobs with
   * the same key (`OrderCheck`).
   */
  get unchecked(): number {
    return this.#unchecked.size;
  }

  /**
   * Loads the high-priority jobs among `jobs`, which must be all waiting jobs in [from, to). `from`
   * must come from `cursor`.
   */
  read(from: number, to: number, jobs: readonly SubqueueJob[]): void {
    // Skip any priority whose cursor is below `from`, which happens if it was unpaused during the
    // caller's read. Advancing that cursor would miss the jobs in between.
    const scanned = this.#subqueues.scanned();
    const reading = new Set(
      this.#levels.values().filter(({ cursor }) => Math.max(cursor, scanned) >= from),
    );
    for (const job of jobs) {
      if (isWide(job.priority)) this.widen();
      const level = this.#levels.get(levelOf(job.priority));
      if (level && reading.has(level) && !level.isPaused && job.offset >= level.cursor) {
        this.#admit(level, job);
      }
      const isNew = job.subqueue >= 0 && job.offset >= this.#front;
      if (isNew && !this.#isPlaced(job.offset)) this.#remember(job.subqueue);
    }
    this.#front = Math.max(this.#front, to);
    for (const level of reading) if (!level.isPaused) level.cursor = Math.max(level.cursor, to);
  }

  /**
   * Starts a pass over the log that looks for older jobs that must be delivered before
   * high-priority jobs with the same key. Only one pass may run at a time.
   */
  check(isWaiting: (offset: number) => boolean): OrderCheck {
    const batch = new Set(this.#unchecked);
    /** For each job key, the last offset seen in this pass whose job is not queued for delivery. */
    const latest = new Map<number, number | null>();
    let end = 0;
    for (const { subqueue, offset } of batch) {
      latest.set(subqueue, null);
      end = Math.max(end, offset + 1);
    }
    const visit = ({ subqueue, offset }: SubqueueJob): void => {
      const before = latest.get(subqueue);
      if (before === undefined) return;
      const entry = this.#entries.get(offset);
      if (entry !== undefined && batch.delete(entry) && this.#unchecked.delete(entry)) {
        if (before === null || this.#isPlaced(before)) this.#place(entry);
        else if (isWaiting(before)) this.#successors.set(before, entry);
        else this.#unchecked.add(entry);
      }
      if (!this.#isPlaced(offset)) latest.set(subqueue, offset);
    };
    const finish = (): void => {
      for (const entry of batch) if (this.#unchecked.has(entry)) this.finished(entry.offset);
    };
    return { end, visit, finish };
  }

  /** Whether the lookahead has already queued the job at `offset`, ahead of the main log scan. */
  has(offset: number): boolean {
    return (this.#entries.get(offset)?.state ?? "blocked") !== "blocked";
  }

  /** Reports that the main scan has reached a job and queued it. */
  scanned(offset: number): void {
    if (this.#entries.size === 0) return;
    this.#forget(offset);
    this.#place(this.#takeSuccessor(offset));
  }

  /** Frees the Bloom filter once the main scan has caught up with the lookahead. */
  shrink(): void {
    if (this.#subqueues.scanned() >= this.#front) this.#filter = null;
  }

  /** Reports that a job has left its queue, so that another of its priority may be loaded. */
  taken(offset: number): void {
    const entry = this.#entries.get(offset);
    if (entry?.state === "placed") this.#release(entry);
  }

  /**
   * Forgets a finished job. If a later job with the same key was waiting for it, that job needs a
   * new `OrderCheck`.
   */
  finished(offset: number): void {
    if (this.#entries.size === 0) return;
    this.#forget(offset);
    const successor = this.#takeSuccessor(offset);
    if (successor !== undefined) this.#unchecked.add(successor);
  }

  /** Forgets the jobs below `base`, which retention has removed. */
  trim(base: number): void {
    for (const offset of [...this.#entries.keys(), ...this.#successors.keys()]) {
      if (offset < base) this.finished(offset);
    }
  }

  #addLevels(first: number, last: number): void {
    for (let level = first; level <= last; level++) {
      if (this.#levels.has(level)) continue;
      const quota = isWide(level) ? Math.ceil(WIDE_SHARE * this.#quota) : this.#quota;
      this.#levels.set(level, { quota, cursor: 0, used: 0, isPaused: false });
    }
  }

  #admit(level: Level, job: SubqueueJob): void {
    const entry: Entry = { ...job, state: "blocked" };
    this.#entries.set(job.offset, entry);
    level.cursor = job.offset + 1;
    level.isPaused = ++level.used >= level.quota;
    if (job.subqueue >= 0 && this.#mayRemember(job.subqueue)) this.#unchecked.add(entry);
    else this.#place(entry);
  }

  #isPlaced(offset: number): boolean {
    return offset < this.#subqueues.scanned() || this.has(offset);
  }

  /** Queues a job, followed by the later jobs with the same key that were waiting for it. */
  #place(first: Entry | undefined): void {
    for (let entry = first; entry !== undefined; entry = this.#takeSuccessor(entry.offset)) {
      entry.state = "placed";
      this.#subqueues.enqueue(entry);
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
    const level = this.#levels.get(levelOf(entry.priority))!;
    if (--level.used <= level.quota / 2) level.isPaused = false;
  }

  #remember(subqueue: number): void {
    const filter = this.#filter ??= new Uint8Array(FILTER_BITS / 8);
    for (const bit of bitsOf(subqueue)) filter[bit >>> 3]! |= 1 << (bit & 7);
  }

  #mayRemember(subqueue: number): boolean {
    const filter = this.#filter;
    return filter !== null && bitsOf(subqueue).every((bit) => filter[bit >>> 3]! & 1 << (bit & 7));
  }
}

/** Each priority from -7 to 7 is a level. The others share one by their sign and number of bits. */
function levelOf(priority: number): number {
  const size = Math.abs(priority);
  if (size < NARROW_PRIORITIES) return priority;
  const doublings = Math.clz32(NARROW_PRIORITIES) - Math.clz32(size);
  return Math.sign(priority) * (NARROW_PRIORITIES + doublings);
}

/** Derives three bit positions in the Bloom filter from a 52-bit hash, by double hashing. */
function bitsOf(hash: number): number[] {
  const first = hash % FILTER_BITS;
  const step = Math.floor(hash / FILTER_BITS) | 1;
  return [first, (first + step) % FILTER_BITS, (first + 2 * step) % FILTER_BITS];
}
