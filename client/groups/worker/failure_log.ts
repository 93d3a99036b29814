// Reports the failures of one worker's handler, for queues and for consumer groups alike. Rule:
// what needs an operator is printed even without a logger, but never floods the output.

import type { HookRunner } from "../../hooks.ts";
import { monotonicMs } from "../../runtime/runtime.ts";

/** How many warnings a worker prints. */
const WARNINGS = { max: 10, perMs: 60_000 };

export class FailureLog {
  readonly #hooks: HookRunner;
  #windowStartMs = -Infinity;
  #warnings = 0;

  constructor(hooks: HookRunner) {
    this.#hooks = hooks;
  }

  /** Logs a failed attempt, if the client has a logger. */
  failed(kind: "job" | "record", fields: Readonly<Record<string, string | number>>): void {
    this.#hooks.log("warn", `${kind} failed`, fields);
  }

  /** Warns that `what` has become a dead letter. */
  died(what: string, attempts: number, reason: string): void {
    this.#warn(`${what} is dead after attempt ${attempts}: ${JSON.stringify(reason)}`);
  }

  /** Warns that the final run of the job `what` is dead; `command` would retry that run. */
  finalRunDied(what: string, attempts: number, reason: string, command: string): void {
    this.#warn(
      `onEnd of ${what} is dead after attempt ${attempts}: ${JSON.stringify(reason)}. ` +
        `To retry onEnd, run ${command}`,
    );
  }

  /** Warns that `what` keeps failing in an ordered group; `command` would dead-letter it. */
  blocks(what: string, attempts: number, reason: string, command: string): void {
    this.#warn(
      `${what} has failed ${attempts} times, and holds back the records after it: ` +
        `${JSON.stringify(reason)}. It will be retried; to skip it, run ${command}`,
    );
  }

  #warn(message: string): void {
    const nowMs = monotonicMs();
    if (nowMs - this.#windowStartMs >= WARNINGS.perMs) {
      this.#windowStartMs = nowMs;
      this.#warnings = 0;
    }
    if (++this.#warnings > WARNINGS.max) return;
    const more = this.#warnings < WARNINGS.max ? "" : "; no more are logged for up to a minute";
    this.#hooks.warn(message + more);
  }
}
