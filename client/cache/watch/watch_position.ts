// Tracks the resume position of one shard's watch and classifies its events (spec/semantics.md
// §6.4). Pure. An incomplete snapshot is requested again from the start, because its values arrive
// in no resumable order.

export type WatchStart =
  | { readonly kind: "live" }
  | { readonly kind: "retained" }
  | { readonly kind: "from"; readonly offset: bigint };

/** The broker's response on accepting a watch. */
export interface WatchStarted {
  readonly resumeOffset: bigint;
  readonly resnapshot: boolean;
  readonly retainedCount: bigint;
}

/** An event's role: a snapshot value (possibly the last), a new change or a duplicate. */
export type ChangeKind = "current" | "lastCurrent" | "news" | "known";

/** The resume position of one shard's watch. */
export class WatchPosition {
  readonly #first: WatchStart;
  /** Snapshot values still to arrive. */
  #remaining = 0n;
  /**
   * The end offset of a snapshot that the broker sent in place of compacted history (a resnapshot);
   * otherwise `null`. `#since` is the offset that the watch had requested.
   */
  #until: bigint | null = null;
  #since = 0n;
  /** The first offset not received yet; `null` while the start offset is unknown. */
  #next: bigint | null = null;

  /** Creates the position of a watch that the broker has not accepted yet. */
  constructor(start: WatchStart) {
    this.#first = start;
    if (start.kind === "from") this.#next = start.offset;
  }

  /** Resume offset; `null` if the watch must restart. */
  get resume(): bigint | null {
    if (this.#remaining > 0n) return null;
    return this.#until === null ? this.#next : this.#since;
  }

  /** The start position to request when the watch is reopened. */
  get start(): WatchStart {
    const { resume } = this;
    if (resume !== null) return { kind: "from", offset: resume };
    return this.#remaining > 0n ? { kind: "retained" } : this.#first;
  }

  /** Sets the resume position from the broker's response to a watch that started at `asked`. */
  accepted(asked: WatchStart, started: WatchStarted): void {
    this.#remaining = asked.kind === "retained" ? started.retainedCount : 0n;
    this.#until = null;
    if (asked.kind !== "from") {
      this.#next = started.resumeOffset;
    } else if (started.resnapshot) {
      this.#since = asked.offset;
      this.#next = this.#until = started.resumeOffset;
    } else this.#next = asked.offset;
  }

  /** Classifies an event and advances the position. */
  see(offset: bigint): ChangeKind {
    if (this.#remaining > 0n) return --this.#remaining === 0n ? "lastCurrent" : "current";
    if (this.#until !== null && offset < this.#until) return "current";
    if (offset < this.#next!) return "known";
    this.#until = null;
    this.#next = offset + 1n;
    return "news";
  }

  /** Records that the broker has sent every change below `offset`. */
  progressed(offset: bigint): void {
    if (this.#remaining > 0n) return;
    this.#until = null;
    if (this.#next === null || offset > this.#next) this.#next = offset;
  }

  /** Records a lag: the broker delivered all changes before `resumeFrom` and dropped the rest. */
  lagged(resumeFrom: bigint): void {
    if (this.#remaining > 0n) return;
    this.#until = null;
    this.#next = resumeFrom;
  }

  /** Records that the shard moved; its old leader sent all changes below `resumeFrom`, if given. */
  moved(resumeFrom: bigint | undefined): void {
    if (this.resume !== this.#next || resumeFrom === undefined) return;
    if (this.#next === null || resumeFrom > this.#next) this.#next = resumeFrom;
  }
}
