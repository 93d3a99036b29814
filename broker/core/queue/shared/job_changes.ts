// The recent state changes of a shard's jobs, for clients that follow a queue (spec/jobs.md §9).
// They are recorded in memory, and only while a client reads them.

import { Ring } from "../../ring.ts";
import type { GroupEnvironment } from "./group_environment.ts";
import type { Watchers } from "./watchers.ts";

/** Maximum changes held in memory. A reader that falls further behind misses some (`hasGap`). */
const CAPACITY = 65_536;
/** Recording stops when no client has read for this long. */
const IDLE_MS = 90_000;
/** A change that one reader has received stays this long for the slower ones. */
const READ_MS = 600_000;
const SCARCE_MS = 5000;
const WATCHED = "changes";

/** A change of a job's state, or a progress report from the job. */
export interface JobChange {
  /** The group in which the job changed; `null` if the change applies to all groups. */
  readonly group: string | null;
  readonly state:
    | "delayed"
    | "waiting"
    | "active"
    | "progress"
    | "retrying"
    | "parked"
    | "completed"
    | "dead"
    | "cancelled";
  /** An offset, or the id of a delayed job. */
  readonly job: number | string;
  /** Unix time of the change. */
  readonly atMs: number;
  /** Whether the job came back because its claim expired. */
  readonly hasLapsed?: boolean;
}

/** One page of job changes, oldest first, with the cursor for the next page. */
export interface ChangePage {
  readonly changes: readonly JobChange[];
  readonly next: string;
  /** Whether changes between the given cursor and this page were lost. */
  readonly hasGap: boolean;
}

interface Recording {
  /**
   * A unique id, included in each cursor. It detects cursors from another leader, or from before
   * recording was restarted.
   */
  readonly id: string;
  /** The newest changes. `end` is the number of the next one. */
  readonly ring: Ring<JobChange>;
  end: number;
  /** Some reader has received the changes below this number. */
  readEnd: number;
  /** The next stream offset to report as a newly added job. */
  tail: number;
  readMs: number;
}

export class JobChanges {
  readonly #shard: { readonly tail: number };
  readonly #watchers: Watchers;
  readonly #environment: GroupEnvironment;
  #recording: Recording | null = null;

  constructor(shard: { readonly tail: number }, watchers: Watchers, environment: GroupEnvironment) {
    this.#shard = shard;
    this.#watchers = watchers;
    this.#environment = environment;
  }

  /** Number of changes in memory. */
  get size(): number {
    return this.#recording?.ring.length ?? 0;
  }

  /** Drops the old changes that have been read, and sooner if the job memory `isScarce`. */
  dropOld(isScarce: boolean): void {
    this.appended();
    if (this.#recording === null) return;
    const { ring, end, readEnd } = this.#recording;
    const beforeMs = this.#environment.wallMs() - (isScarce ? SCARCE_MS : READ_MS);
    while (end - ring.length < readEnd && ring.front!.atMs < beforeMs) ring.shift();
    if (ring.length === 0) ring.clear();
  }

  /** Records a change, if a client is reading. */
  add(
    group: string | null,
    state: JobChange["state"],
    job: number | string,
    hasLapsed = false,
  ): void {
    if (this.#recording === null) return;
    this.appended();
    this.#push({ group, state, job, atMs: this.#environment.wallMs(), hasLapsed });
  }

  /** Records a change to the state `waiting` for each job that was appended to the stream. */
  appended(): void {
    const recording = this.#recording;
    if (recording === null) return;
    if (this.#environment.nowMs() - recording.readMs > IDLE_MS) {
      this.#recording = null;
      return;
    }
    const atMs = this.#environment.wallMs();
    while (recording.tail < this.#shard.tail) {
      this.#push({ group: null, state: "waiting", job: recording.tail++, atMs });
    }
  }

  /**
   * Returns up to `max` changes after the cursor `after`, waiting if there are none yet. Without a
   * cursor, returns an empty page whose cursor points to the present.
   */
  async read(
    after: string | undefined,
    max: number,
    waitMs: number,
    stopWaiting: AbortSignal,
  ): Promise<ChangePage> {
    const { nowMs, wallMs } = this.#environment;
    const recording = this.#recording ??= {
      id: `${Math.floor(wallMs())}-${Math.floor(nowMs())}`,
      ring: new Ring(),
      readEnd: 0,
      end: 0,
      tail: this.#shard.tail,
      readMs: 0,
    };
    recording.readMs = nowMs();
    const [id, digits] = after?.split(".") ?? [];
    const isKnown = id === recording.id && /^\d+$/.test(digits!) && +digits! <= recording.end;
    const wanted = isKnown ? Number(digits) : recording.end;
    if (isKnown && wanted === recording.end) {
      await this.#watchers.wait(WATCHED, Math.min(waitMs, IDLE_MS / 2), stopWaiting);
    }
    const first = recording.end - recording.ring.length;
    const from = Math.max(wanted, first);
    const length = Math.min(max, recording.end - from);
    recording.readEnd = Math.max(recording.readEnd, from + length);
    return {
      changes: Array.from({ length }, (_, at) => recording.ring.at(from - first + at)!),
      next: `${recording.id}.${from + length}`,
      hasGap: from > wanted || (after !== undefined && !isKnown),
    };
  }

  #push(change: JobChange): void {
    const recording = this.#recording;
    if (recording === null) return;
    if (recording.ring.length === CAPACITY) recording.ring.shift();
    recording.ring.push(change);
    recording.end++;
    this.#watchers.notify(WATCHED);
  }
}
