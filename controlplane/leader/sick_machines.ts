// Finds the machines that work, but much worse than the others: those with a slow disk, and those
// that fail again and again (spec/controlplane.md §7.8). No I/O; times are monotonic. Rule: a fault
// that half of the machines share is held against none of them.

/** Why other machines should lead instead of one that still works. */
export type Sickness = "slow" | "unsteady";

/** A disk must stand out for this long, because the others may report the same a little later. */
const SLOW_FOR_MS = 15_000;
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
  readonly hasSlowDisk: boolean;
  /** The other machines that stopped responding to this one without shutting down. */
  readonly suspects: ReadonlySet<string>;
}

class History {
  /** Since when the disk has been slower than the majority's; `null` if it is not. */
  slowSinceMs: number | null = null;
  slowUntilMs = -Infinity;
  isSuspected = false;
  /** When each recent failure began. */
  failuresMs: number[] = [];
  suspectedMs = -Infinity;
}

/** The recent faults of each machine. */
export class SickMachines {
  readonly #histories = new Map<string, History>();
  #outageMs = -Infinity;

  /** Takes the present reports of all machines, by machine id. */
  observe(reports: ReadonlyMap<string, MachineReport>, nowMs: number): void {
    const isMajority = (count: number): boolean => 2 * count > reports.size;
    const heard = [...reports.values()].filter(({ isHeard }) => isHeard);
    const areMostFast = isMajority(heard.filter(({ hasSlowDisk }) => !hasSlowDisk).length);
    const witnesses = heard.filter(({ suspects }) => isMajority(reports.size - suspects.size));
    if (!isMajority(witnesses.length)) this.#outageMs = nowMs;
    const accusers = witnesses.filter(({ suspects }) => suspects.size > 0);
    for (const machine of this.#histories.keys()) {
      if (!reports.has(machine)) this.#histories.delete(machine);
    }
    for (const [machine, { hasSlowDisk }] of reports) {
      const history = this.#histories.get(machine) ?? new History();
      this.#histories.set(machine, history);
      noteDisk(history, hasSlowDisk && areMostFast, nowMs);
      const votes = accusers.filter(({ suspects }) => suspects.has(machine)).length;
      noteSuspicion(history, votes, nowMs);
      history.failuresMs = history.failuresMs.filter((atMs) =>
        nowMs - atMs < MEMORY_MS && Math.abs(atMs - this.#outageMs) > OUTAGE_MS
      );
    }
  }

  /** Why `machine` should not lead now; `null` if it is well. */
  sicknessOf(machine: string, nowMs: number): Sickness | null {
    const history = this.#histories.get(machine);
    if (history === undefined) return null;
    const { failuresMs, suspectedMs, slowUntilMs } = history;
    if (nowMs - suspectedMs < (failuresMs.length - 1) * RECOVERY_MS) return "unsteady";
    return nowMs < slowUntilMs ? "slow" : null;
  }
}

function noteDisk(history: History, standsOut: boolean, nowMs: number): void {
  if (!standsOut) {
    history.slowSinceMs = null;
    return;
  }
  history.slowSinceMs ??= nowMs;
  if (nowMs - history.slowSinceMs >= SLOW_FOR_MS) history.slowUntilMs = nowMs + RECOVERY_MS;
}

/** A failure lasts until its last witness withdraws, so that a late heartbeat does not split it. */
function noteSuspicion(history: History, votes: number, nowMs: number): void {
  if (votes === 0) history.isSuspected = false;
  if (votes < MIN_WITNESSES) return;
  if (!history.isSuspected) history.failuresMs.push(nowMs);
  history.isSuspected = true;
  history.suspectedMs = nowMs;
}
