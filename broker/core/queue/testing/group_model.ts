// A naive model of a consumer group, for tests to compare the real one with: one entry per record,
// and a full scan for every query. It follows the transitions of spec/jobs.md §1, for plain
// consumers and for job workers with durable claims.

interface Entry {
  state: "unseen" | "claimed" | "retrying" | "parked" | "lost" | "owed" | "finished";
  attempts: number;
  untilMs: number;
  /** Whether the record was nacked or timed out, so that a restart must redeliver it first. */
  isRetried?: boolean;
  letter: "dead" | "redriven" | null;
  /** The worker's claim, while the record is claimed by a worker or lost. */
  claim?:
    | { token: number; hasStarted: boolean; isPrefetched: boolean; wasLost: boolean }
    | undefined;
  /** Wake-ups since the last delivery. */
  wakes?: number;
  /** The value of `wakes` that ends the parking; `Infinity` for a sleep. */
  awaited?: number;
  hasSteps?: boolean;
  /** Whether the job has parked in its current attempt. */
  hasParked?: boolean;
  /** If its back-off has ended in a queue: the end of the log at that time. */
  after?: number | undefined;
  /** The attempt whose lapse made the record a dead letter. */
  diedOf?: number | undefined;
}

/** One delivery to a job worker. */
export interface ModelClaim {
  readonly offset: number;
  readonly attempts: number;
  readonly token: number;
}

/** The poll of a job worker. */
export interface ModelWorker {
  readonly token: number;
  readonly free: number;
  /**
   * The lost job that the real group delivered. The model does not predict the order of lost jobs
   * or the gaps between them, only that a poll gets one at most and that none waits indefinitely.
   */
  readonly lost: number | undefined;
}

const STALE = "stale_claim fatal";
/** The longest gap between the deliveries of two lost jobs, from the start of the first. */
const MAX_GAP_MS = 61_000;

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
  /** Whether a worker has polled since the last restart. */
  #isQueue = false;
  /** Whether any consumer has polled since the last restart. */
  #wasPolled = false;
  /** Whether a resumed job has just taken its turn. */
  #hasResumed = false;
  /** The records in the order in which their latest waits began or, later, ended. */
  readonly #byBackOff = new Set<Entry>();
  /** When a lost job was last delivered or started. */
  #lostMs = -Infinity;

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

  poll(max: number, nowMs: number, worker?: ModelWorker): string {
    this.#inherited ??= this.tail;
    this.lapse(nowMs);
    this.#isQueue ||= worker !== undefined;
    this.#wasPolled = true;
    const given: string[] = [];
    const isLostDue = nowMs >= this.#lostMs + MAX_GAP_MS;
    const lost = worker?.lost ??
      (isLostDue ? this.#entries.findIndex(({ state }) => state === "lost") : -1);
    while (given.length < max && this.#inFlight < this.#settings.maxInFlight) {
      const entry = this.#next(lost);
      if (entry === undefined) break;
      const [offset, wasLost] = [this.#entries.indexOf(entry), entry.state === "lost"];
      entry.after = undefined;
      this.#handedOut = Math.max(this.#handedOut, offset + 1);
      if (entry.attempts >= this.#settings.maxAttempts) {
        entry.letter = "dead";
        this.#finish(entry);
        continue;
      }
      entry.state = "claimed";
      entry.attempts++;
      entry.untilMs = nowMs + this.#settings.visibilityMs;
      entry.wakes = 0;
      entry.claim = worker && {
        token: worker.token,
        hasStarted: false,
        isPrefetched: given.length >= worker.free,
        wasLost,
      };
      if (wasLost) this.#lostMs = nowMs;
      given.push(`${offset}#${entry.attempts}`);
    }
    this.#store();
    return given.sort((one, other) => parseInt(one) - parseInt(other)).join(" ");
  }

  ack(offset: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    this.#complete(this.#entries[offset]!);
    return "ok";
  }

  nack(offset: number, attempts: number, delayMs: number, nowMs: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (entry.state === "finished") return "ok";
    const isInherited = this.#isInherited(offset, attempts);
    const awaitsPoll = isInherited && !this.#wasPolled;
    if (isInherited) entry.attempts++;
    else if (attempts !== 0 && !this.#stands(entry, attempts, nowMs)) return STALE;
    if (entry.attempts >= this.#settings.maxAttempts && !awaitsPoll) return this.deadLetter(offset);
    entry.state = delayMs === 0 ? "owed" : "retrying";
    entry.hasParked = false;
    entry.isRetried = true;
    entry.untilMs = nowMs + delayMs;
    this.#moveLast(entry);
    return "ok";
  }

  extend(offset: number, attempts: number, extendMs: number, nowMs: number): string {
    const refused = this.#check(offset);
    if (refused !== null) return refused;
    const entry = this.#entries[offset]!;
    if (!this.#stands(entry, attempts, nowMs)) return STALE;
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
    entry.diedOf = undefined;
    entry.state = "owed";
    entry.attempts = 0;
    return "ok";
  }

  deadLetters(): number[] {
    return this.#entries.flatMap(({ letter }, offset) => letter === "dead" ? [offset] : []);
  }

  /** A worker's ack. */
  complete(claim: ModelClaim): string {
    const entry = this.#entries[claim.offset]!;
    if (entry.state === "claimed" && !this.holds(claim)) return STALE;
    if (entry.letter === "dead" && entry.diedOf === claim.attempts) entry.letter = null;
    return this.ack(claim.offset);
  }

  /** A worker's nack. */
  fail(claim: ModelClaim, delayMs: number, nowMs: number): string {
    const { offset, attempts } = claim;
    const entry = this.#entries[offset]!;
    if (this.holds(claim) && this.#isInherited(offset, attempts)) {
      return this.nack(offset, attempts, delayMs, nowMs);
    }
    if (this.holds(claim)) entry.attempts = attempts;
    else if (entry.state === "claimed" || entry.state === "parked") return STALE;
    return this.nack(offset, this.holds(claim) ? 0 : attempts, delayMs, nowMs);
  }

  /** A worker's report that the handler has started, which renews the claim. */
  start(claim: ModelClaim, nowMs: number): string {
    const entry = this.#entries[claim.offset]!;
    if (entry.state !== "claimed" || !this.holds(claim)) return STALE;
    if (entry.claim!.wasLost) this.#lostMs = nowMs;
    entry.claim = { ...entry.claim!, hasStarted: true, isPrefetched: false };
    entry.untilMs = nowMs + this.#settings.visibilityMs;
    return "ok";
  }

  refund(claim: ModelClaim): string {
    const entry = this.#entries[claim.offset]!;
    const isClaimed = entry.state === "claimed" && this.holds(claim);
    if (!isClaimed && (entry.state !== "owed" || entry.attempts !== claim.attempts)) return STALE;
    this.#moveLast(entry);
    entry.state = isClaimed && entry.claim!.wasLost ? "lost" : "owed";
    entry.claim = undefined;
    entry.attempts--;
    return "ok";
  }

  park(claim: ModelClaim, delayMs: number, wakes: number | undefined, nowMs: number): string {
    if (!this.holds(claim)) return STALE;
    const entry = this.#entries[claim.offset]!;
    entry.awaited = wakes || Infinity;
    const isWoken = wakes && (entry.state === "lost" || entry.wakes! >= wakes);
    entry.state = isWoken || delayMs === 0 ? "owed" : wakes === undefined ? "retrying" : "parked";
    entry.attempts = claim.attempts - 1;
    entry.hasSteps = true;
    entry.hasParked = wakes !== undefined || (delayMs === 0 && entry.hasParked === true);
    entry.untilMs = nowMs + delayMs;
    this.#moveLast(entry);
    if (!wakes) entry.wakes = 0;
    return "ok";
  }

  /** Returns whether the job resumes. */
  wake(offset: number, count: number): boolean {
    const entry = this.#entries[offset];
    if (entry?.state !== "claimed" && entry?.state !== "parked") return false;
    entry.wakes! += count;
    if (entry.state === "claimed" || entry.wakes! < entry.awaited!) return false;
    entry.state = "owed";
    this.#moveLast(entry);
    return true;
  }

  /** Cancels an unfinished job; returns whether it did. */
  cancel(offset: number, force: boolean): boolean {
    const { state } = this.#entries[offset]!;
    if (state === "finished" || (state === "claimed" && !force)) return false;
    this.#complete(this.#entries[offset]!);
    return true;
  }

  /** Drains one job; returns whether it was cancelled. */
  drain(offset: number): boolean {
    return !this.#entries[offset]!.hasParked && this.cancel(offset, false);
  }

  /** Whether `claim` is the job's latest delivery, and has not ended other than by a lapse. */
  holds({ offset, token }: ModelClaim): boolean {
    const { state, claim } = this.#entries[offset]!;
    return (state === "claimed" || state === "lost") && claim?.token === token;
  }

  /** The state that each job is reported in. */
  states(): string[] {
    this.#inherited ??= this.tail;
    return this.#entries.map(({ state, letter, claim }) => {
      if (state === "finished") return letter ?? state;
      if (state === "claimed") return claim?.isPrefetched ? "waiting" : "active";
      return state === "retrying" || state === "parked" ? state : "waiting";
    });
  }

  /**
   * Simulates a restart. It loses the claims of plain consumers and the counts of wake-ups, and
   * renews the claims of workers.
   */
  restart(nowMs: number): void {
    this.#lostMs = -Infinity;
    this.#isQueue = this.#wasPolled = this.#hasResumed = false;
    for (const entry of this.#entries) {
      this.#moveLast(entry);
      if (entry.state === "parked") [entry.wakes, entry.awaited] = [0, 1];
      if (entry.state === "claimed" || entry.state === "lost") entry.hasParked = !!entry.hasSteps;
      if (entry.state !== "claimed") continue;
      if (entry.claim !== undefined) {
        entry.claim.isPrefetched = false;
        [entry.wakes, entry.untilMs] = [Infinity, nowMs + this.#settings.visibilityMs];
        continue;
      }
      entry.attempts--;
      entry.state = entry.isRetried || entry.letter === "redriven" ? "owed" : "unseen";
    }
    this.#inherited = null;
    this.#handedOut = this.#cursor ?? 0;
  }

  /** Releases lapsed claims. */
  lapse(nowMs: number): void {
    const byEnd = [...this.#byBackOff].sort((one, other) => one.untilMs - other.untilMs);
    for (const entry of byEnd.filter(({ untilMs }) => untilMs <= nowMs)) {
      if (entry.state === "parked") this.#moveLast(entry);
      if (entry.state === "retrying" && this.#isQueue) this.#moveLast(entry, this.tail);
    }
    for (const entry of this.#entries) {
      const { state, claim } = entry;
      if (!["claimed", "retrying", "parked"].includes(state) || entry.untilMs > nowMs) continue;
      const isWorkers = state === "claimed" && claim !== undefined;
      if (isWorkers && !claim.hasStarted) entry.attempts--;
      if (state === "claimed" && entry.attempts >= this.#settings.maxAttempts) {
        entry.letter = "dead";
        entry.diedOf = entry.attempts;
        this.#finish(entry);
      } else {
        entry.state = isWorkers ? "lost" : "owed";
        entry.isRetried = true;
      }
    }
    this.#store();
  }

  #moveLast(entry: Entry, after?: number): void {
    entry.after = after;
    this.#byBackOff.delete(entry);
    this.#byBackOff.add(entry);
  }

  /** The next delivery: the lost job, and then resumed jobs in turns with the others. */
  #next(lost: number): Entry | undefined {
    if (this.#entries[lost]?.state === "lost") return this.#entries[lost];
    const resumed = [...this.#byBackOff].find((each) => each.state === "owed" && each.hasParked);
    this.#hasResumed = resumed !== undefined && !this.#hasResumed;
    if (this.#hasResumed) return resumed;
    return this.#inOrder().find(({ hasParked }) => !hasParked) ?? resumed;
  }

  /** The records that are ready, in the order of delivery. */
  #inOrder(): Entry[] {
    const all = this.#entries;
    const placeOf = (entry: Entry): number => entry.after ?? all.indexOf(entry);
    return [
      ...all.filter(({ state, after }) => state === "owed" && after === undefined),
      ...[
        ...[...this.#byBackOff].filter(({ state, after }) =>
          state === "owed" && after !== undefined
        ),
        ...all.filter(({ state }) => state === "unseen"),
      ].sort((one, other) => placeOf(one) - placeOf(other)),
    ];
  }

  get #inFlight(): number {
    return this.#entries.filter(({ state }) => state === "claimed").length;
  }

  /** Whether this attempt may have been delivered before the restart, and is not counted. */
  #isInherited(offset: number, attempts: number): boolean {
    const entry = this.#entries[offset]!;
    return offset < this.#inherited! && entry.state !== "claimed" &&
      attempts === entry.attempts + 1;
  }

  #stands(entry: Entry, attempts: number, nowMs: number): boolean {
    return entry.state === "claimed" && entry.attempts === attempts && entry.untilMs > nowMs;
  }

  #complete(entry: Entry): void {
    if (entry.letter === "redriven") entry.letter = null;
    this.#finish(entry);
    this.#store();
  }

  #finish(entry: Entry): void {
    entry.state = "finished";
    entry.after = undefined;
    entry.hasParked = false;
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
