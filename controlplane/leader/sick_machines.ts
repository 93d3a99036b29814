// Finds the machines that work, but much worse than the others: those with a slow disk, and those
// that fail again and again (spec/controlplane.md §7.8). No I/O; times are monotonic. Rule: a fault
// that half of the machines share, or that follows the leaders, is held against none of them.

/** Why other machines should lead instead of one that still works. */
export type Sickness = "slow" | "unsteady";

/** A disk must stand out for this long, because the others may report the same a little later. */
const SLOW_FOR_MS = 15_000;
/** A disk must be fast for this long to count as relieved, and not just restarted. */
const RELIEVED_FOR_MS = 10_000;
/** Load follows the leaders at once, so a disk that becomes slow later has a fault of its own. */
const FOLLOWS_WITHIN_MS = 30_000;
/** How long slow fsyncs are put down to load. Another handover then tests that again. */
const LOAD_VERDICT = { firstMs: 300_000, growth: 4, longestMs: 86_400_000 };
/** Once load has slowed a disk, only a disk that is this many times slower stands out. */
const BEYOND_LOAD = 3;
/** How long a machine stays sick after its disk was last slow, and for each repeated failure. */
const RECOVERY_MS = 60_000;
/** A failure is forgotten after this long. */
const MEMORY_MS = 600_000;
/** Suspicions this close to an outage of the whole cluster are a part of that outage. */
const OUTAGE_MS = 10_000;
/** One machine's suspicion may be that machine's own fault. */
const MIN_WITNESSES = 2;

/** What the recent heartbeats of a machine's brokers show. */
export interface MachineReport {
  /** Whether any of them has sent a heartbeat recently. */
  readonly isHeard: boolean;
  /** The duration of its fsyncs if they are slow; otherwise 0. */
  readonly slowFsyncMs: number;
  /** The other machines that stopped responding to this one without shutting down. */
  readonly suspects: ReadonlySet<string>;
}

class History {
  /** Since when the disk has been slower than the majority's; `null` if it is not. */
  slowSinceMs: number | null = null;
  slowUntilMs = -Infinity;
  /** When the disk was last reported slow. */
  slowMs = -Infinity;
  /** Since when every report has shown a slow disk; `null` if the last one did not. */
  reportedSinceMs: number | null = null;
  /** When the machine last became sick from its disk, and the duration of its fsyncs then. */
  onset = { atMs: -Infinity, fsyncMs: 0 };
  isSuspected = false;
  /** When each recent failure began. */
  failuresMs: number[] = [];
  suspectedMs = -Infinity;
}

/** The recent faults of each machine. */
export class SickMachines {
  readonly #histories = new Map<string, History>();
  #outageMs = -Infinity;
  /** The machines between which slow fsyncs followed the leaders, and the duration of those. */
  readonly #loadFsyncMs = new Map<string, number>();
  /** When the cause was last found to be load, and how long that verdict holds. */
  #verdict = { atMs: -Infinity, holdsMs: 0 };

  /** Takes the present reports of all machines, by machine id. */
  observe(reports: ReadonlyMap<string, MachineReport>, nowMs: number): void {
    const isMajority = (count: number): boolean => 2 * count > reports.size;
    const heard = [...reports.values()].filter(({ isHeard }) => isHeard);
    const areMostFast = isMajority(heard.filter(({ slowFsyncMs }) => slowFsyncMs === 0).length);
    const witnesses = heard.filter(({ suspects }) => isMajority(reports.size - suspects.size));
    if (!isMajority(witnesses.length)) this.#outageMs = nowMs;
    const accusers = witnesses.filter(({ suspects }) => suspects.size > 0);
    for (const machine of this.#histories.keys()) {
      if (!reports.has(machine)) this.#histories.delete(machine);
    }
    for (const [machine, { isHeard, slowFsyncMs }] of reports) {
      const history = this.#histories.get(machine) ?? new History();
      this.#histories.set(machine, history);
      const standsOut = areMostFast && this.#exceedsLoad(machine, slowFsyncMs);
      if (slowFsyncMs > 0) noteSlowDisk(history, standsOut, slowFsyncMs, nowMs);
      else noteFastDisk(history);
      if (isHeard) this.#undoIfLoad(machine, history, nowMs);
      const votes = accusers.filter(({ suspects }) => suspects.has(machine)).length;
      noteSuspicion(history, votes, nowMs);
      history.failuresMs = history.failuresMs.filter((atMs) =>
        nowMs - atMs < MEMORY_MS && Math.abs(atMs - this.#outageMs) > OUTAGE_MS
      );
    }
    this.#reviewVerdict(nowMs);
  }

  /** Whether fsyncs of this duration come from load, so that moving leaders does not help. */
  isFromLoad(machine: string, slowFsyncMs: number, nowMs: number): boolean {
    return !this.#exceedsLoad(machine, slowFsyncMs) && this.sicknessOf(machine, nowMs) !== "slow";
  }

  /** Why `machine` should not lead now; `null` if it is well. */
  sicknessOf(machine: string, nowMs: number): Sickness | null {
    const history = this.#histories.get(machine);
    if (history === undefined) return null;
    const { failuresMs, suspectedMs, slowUntilMs } = history;
    if (nowMs - suspectedMs < (failuresMs.length - 1) * RECOVERY_MS) return "unsteady";
    return nowMs < slowUntilMs ? "slow" : null;
  }

  /**
   * Ends the verdict when it expires or the load ends, and for a machine that the load has left.
   * Only lasting load prolongs the next one.
   */
  #reviewVerdict(nowMs: number): void {
    const isLoaded = this.#histories.entries().some(([machine, { slowMs }]) =>
      nowMs - slowMs < RECOVERY_MS &&
      (this.#loadFsyncMs.size === 0 || this.#loadFsyncMs.has(machine))
    );
    if (!isLoaded) this.#verdict.holdsMs = 0;
    if (nowMs - this.#verdict.atMs >= this.#verdict.holdsMs) this.#loadFsyncMs.clear();
    for (const [machine, { slowMs }] of this.#histories) {
      if (nowMs - slowMs >= LOAD_VERDICT.firstMs) this.#loadFsyncMs.delete(machine);
    }
  }

  #exceedsLoad(machine: string, slowFsyncMs: number): boolean {
    return slowFsyncMs > BEYOND_LOAD * (this.#loadFsyncMs.get(machine) ?? 0);
  }

  /**
   * Ends a machine's sickness if it has become fast without its leaders, and another one slow.
   * Further recipients may report that a little later, and join the verdict then.
   */
  #undoIfLoad(machine: string, history: History, nowMs: number): void {
    const { slowUntilMs, slowMs, onset } = history;
    const isRelieved = nowMs < slowUntilMs && nowMs - slowMs >= RELIEVED_FOR_MS;
    const wasJustUndone = slowUntilMs === -Infinity && nowMs - onset.atMs <= FOLLOWS_WITHIN_MS;
    if (!isRelieved && !wasJustUndone) return;
    const recipients = [...this.#histories].filter(([, { reportedSinceMs: sinceMs }]) =>
      sinceMs !== null && sinceMs > onset.atMs && sinceMs - onset.atMs <= FOLLOWS_WITHIN_MS
    ).map(([recipient]) => recipient);
    if (recipients.length === 0) return;
    history.slowUntilMs = -Infinity;
    if (this.#loadFsyncMs.size === 0) {
      const { firstMs, growth, longestMs } = LOAD_VERDICT;
      const holdsMs = Math.min(longestMs, Math.max(firstMs, growth * this.#verdict.holdsMs));
      this.#verdict = { atMs: nowMs, holdsMs };
    }
    // A recipient that is far slower than this machine was has a fault of its own.
    for (const loaded of [machine, ...recipients]) {
      this.#loadFsyncMs.set(loaded, Math.max(this.#loadFsyncMs.get(loaded) ?? 0, onset.fsyncMs));
    }
  }
}

function noteFastDisk(history: History): void {
  history.slowSinceMs = null;
  history.reportedSinceMs = null;
}

/** A sick machine stays sick while its disk is slow, however slow the others become. */
function noteSlowDisk(
  history: History,
  standsOut: boolean,
  fsyncMs: number,
  nowMs: number,
): void {
  history.slowMs = nowMs;
  history.reportedSinceMs ??= nowMs;
  history.slowSinceMs = standsOut ? history.slowSinceMs ?? nowMs : null;
  if (nowMs >= history.slowUntilMs) {
    if (nowMs - (history.slowSinceMs ?? nowMs) < SLOW_FOR_MS) return;
    history.onset = { atMs: nowMs, fsyncMs };
  }
  history.slowUntilMs = nowMs + RECOVERY_MS;
}

/** A failure lasts until its last witness withdraws, so that a late heartbeat does not split it. */
function noteSuspicion(history: History, votes: number, nowMs: number): void {
  if (votes === 0) history.isSuspected = false;
  if (votes < MIN_WITNESSES) return;
  if (!history.isSuspected) history.failuresMs.push(nowMs);
  history.isSuspected = true;
  history.suspectedMs = nowMs;
}
