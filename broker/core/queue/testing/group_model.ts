// A naive model of a consumer group, for tests to compare the real one with: one entry per record,
// and a full scan for every query.

interface Entry {
  state: "unseen" | "claimed" | "delayed" | "owed" | "finished";
  attempts: number;
  untilMs: number;
  /** Whether the record was nacked or timed out, so that a restart must redeliver it first. */
  isRetried?: boolean;
  letter: "dead" | "redriven" | null;
}

export interface ModelSettings {
  readonly visibilityMs: number;
  readonly maxAttempts: number;
  readonly maxInFlight: number;
}

export class GroupModel {
  readonly #settings: ModelSettings;
  readonly #entries: Entry[] = [];
  /** The stored cursor, which survives a restart; `null` if it never moved. */
  #cursor: number | null = null;
  /**
   * The end of the log at the first request after a restart. Records below it may have been
   * delivered before the restart.
   */
  #inherited: number | null = null;
  #handedOut = 0;

  constructor(settings: ModelSettings) {
    this.#settings = settings;
  }

  /** The number of records appended so far. */
  get tail(): number {
    return this.#entries.length;
  }

  /** The cursor. Every record below it is finished, unless it has been redriven. */
  get committed(): number {
    const open = (entry: Entry, offset: number): boolean =>
      offset >= (this.#cursor ?? 0) && entry.state !== "finished";
    const first = this.#entries.findIndex(open);
    return first < 0 ? Math.max(this.tail, this.#cursor ?? 0) : first;
  }

  append(count: number): void {
    for (let at = 0; at < count; at++) {
      this.#entries.push({ state: "unseen", attempts: 0, untilMs: 0, letter: null });
    }
  }

  poll(max: number, nowMs: number): string {
    this.#inherited ??= this.tail;
    this.lapse(nowMs);
    const given: string[] = [];
    for (const wanted of ["owed", "unseen"] as const) {
      for (const [offset, entry] of this.#entries.entries()) {
        if (given.length >= max || this.#inFlight >= this.#settings.maxInFlight) break;
        if (entry.state !== wanted) continue;
        this.#handedOut = Math.max(this.#handedOut, offset + 1);
        if (entry.attempts >= this.#settings.maxAttempts) {
          entry.letter = "dead";
          this.#finish(entry);
          continue;
        }
        entry.state = "claimed";
        entry.attempts++;
        entry.untilMs = nowMs + this.#settings.visibilityMs;
        given.push(`${offset}#${entry.attempts}`);
      }
    }
    this.#store();
    return given.sort((one, other) => parseInt(one) - parseInt(other)).join(" ");
  }

  ack(offset: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (entry.letter === "redriven") entry.letter = null;
    this.#finish(entry);
    this.#store();
    return "ok";
  }

  nack(offset: number, attempts: number, delayMs: number, nowMs: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (entry.state === "finished") return "ok";
    const isInherited = offset < this.#inherited! && entry.state !== "claimed";
    if (isInherited && attempts === entry.attempts + 1) entry.attempts++;
    else if (attempts !== 0 && !this.#stands(entry, attempts, nowMs)) return "stale_claim fatal";
    if (entry.attempts >= this.#settings.maxAttempts) return this.deadLetter(offset);
    entry.state = delayMs === 0 ? "owed" : "delayed";
    entry.isRetried = true;
    entry.untilMs = nowMs + delayMs;
    return "ok";
  }

  extend(offset: number, attempts: number, extendMs: number, nowMs: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (!this.#stands(entry, attempts, nowMs)) return "stale_claim fatal";
    entry.untilMs = nowMs + extendMs;
    return "ok";
  }

  deadLetter(offset: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (entry.state === "finished") return "invalid_request fatal";
    entry.letter = "dead";
    this.#finish(entry);
    this.#store();
    return "ok";
  }

  redrive(offset: number): string {
    const entry = this.#entries[offset];
    if (entry?.letter !== "dead") return "invalid_request fatal";
    this.#inherited ??= this.tail;
    if (entry.state !== "finished") return "invalid_request fatal";
    entry.letter = "redriven";
    entry.state = "owed";
    entry.attempts = 0;
    return "ok";
  }

  deadLetters(): number[] {
    return this.#entries.flatMap(({ letter }, offset) => letter === "dead" ? [offset] : []);
  }

  /** Simulates a restart, which loses only the outstanding claims. */
  restart(): void {
    for (const entry of this.#entries) {
      if (entry.state !== "claimed") continue;
      entry.attempts--;
      entry.state = entry.isRetried || entry.letter === "redriven" ? "owed" : "unseen";
    }
    this.#inherited = null;
    this.#handedOut = this.#cursor ?? 0;
  }

  /**
   * Simulates a restart with the legacy journal format, which loses the claims, attempt counts,
   * delays and acks above the cursor.
   */
  restartLegacy(): void {
    const cursor = this.#cursor ?? 0;
    for (const [offset, entry] of this.#entries.entries()) {
      const isOwed = offset < cursor && entry.letter === "redriven";
      entry.state = isOwed ? "owed" : offset < cursor ? "finished" : "unseen";
      entry.attempts = 0;
    }
    this.#inherited = null;
    this.#handedOut = cursor;
  }

  /** Releases lapsed claims. */
  lapse(nowMs: number): void {
    for (const entry of this.#entries) {
      const isHeld = entry.state === "claimed" || entry.state === "delayed";
      if (!isHeld || entry.untilMs > nowMs) continue;
      if (entry.attempts >= this.#settings.maxAttempts) {
        entry.letter = "dead";
        this.#finish(entry);
      } else {
        entry.state = "owed";
        entry.isRetried = true;
      }
    }
    this.#store();
  }

  get #inFlight(): number {
    return this.#entries.filter(({ state }) => state === "claimed").length;
  }

  #stands(entry: Entry, attempts: number, nowMs: number): boolean {
    return entry.state === "claimed" && entry.attempts === attempts && entry.untilMs > nowMs;
  }

  #finish(entry: Entry): void {
    entry.state = "finished";
    entry.isRetried = false;
    entry.attempts = 0;
  }

  #store(): void {
    if (this.committed > (this.#cursor ?? 0)) this.#cursor = this.committed;
  }

  #check(offset: number): string | null {
    this.#inherited ??= this.tail;
    if (offset >= this.tail) return "invalid_request fatal";
    const { state } = this.#entries[offset]!;
    const isKnown = offset < this.#handedOut || offset < this.#inherited || state !== "unseen";
    return isKnown ? null : "stale_claim retry";
  }
}
