// The recent state changes of a shard's jobs, for clients that follow a queue (spec/jobs.md §9).
// They are recorded in memory, and only while a client reads them.

import type { GroupEnvironment } from "./group_environment.ts";
import type { Watchers } from "./watchers.ts";

/** Maximum changes held in memory. A reader that falls further behind misses some (`hasGap`). */
const CAPACITY = 65_536;
/** Recording stops when no client has read for this long. */
const IDLE_MS = 90_000;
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
  /** A circular buffer: change number n is at `n % CAPACITY`. */
  readonly ring: JobChange[];
  end: number;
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
      return void (this.#recording = null);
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
      ring: [],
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
    const from = Math.max(wanted, recording.end - CAPACITY);
    const length = Math.min(max, recording.end - from);
    return {
      changes: Array.from({ length }, (_, at) => recording.ring[(from + at) % CAPACITY]!),
      next: `${recording.id}.${from + length}`,
      hasGap: from > wanted || (after !== undefined && !isKnown),
    };
  }

  #push(change: JobChange): void {
    const recording = this.#recording;
    if (recording === null) return;
    recording.ring[recording.end++ % CAPACITY] = change;
    this.#watchers.notify(WATCHED);
  }
}
