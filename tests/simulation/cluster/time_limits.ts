// Decides when a seed has taken too long. Limits count working time, the lesser of real time and
// the process's CPU time, so that a seed does not fail because other processes took the CPU.

/** After this much work on one event, the seed is replayed to look for an endless loop. */
const SUSPECT_MS = 2000;
/** A seed that hangs uses no CPU, so one event is also limited in real time. */
const HANG_MS = 900_000;

/** A reading of both clocks, and the number of the simulated event that is running. */
export interface Sample {
  readonly realMs: number;
  readonly cpuMs: number;
  readonly event: number;
}

const workedMs = (from: Sample, to: Sample) =>
  Math.min(to.realMs - from.realMs, to.cpuMs - from.cpuMs);

export class TimeLimits {
  #eventStart: Sample;

  constructor(readonly start: Sample, readonly limitMs: number) {
    this.#eventStart = start;
  }

  judge(now: Sample): "running" | "suspect" | "exceeded" {
    if (now.event !== this.#eventStart.event) this.#eventStart = now;
    if (workedMs(this.start, now) > this.limitMs) return "exceeded";
    if (now.realMs - this.#eventStart.realMs > HANG_MS) return "exceeded";
    return now.event > 0 && workedMs(this.#eventStart, now) >= SUSPECT_MS ? "suspect" : "running";
  }
}
