// Admission control: a publish needs capacity in its connection's byte budget, in the process's
// byte budget and in its tenant's share of the queue, in this order (spec/semantics.md §3, stages 6
// and 7). Waiting publishes are admitted in FIFO order, and none overtakes another that waits for
// the same budget.

import { invariant } from "../core_error.ts";
import type { FairQueue } from "./fair_queue.ts";
import type { ConnectionBudget } from "./publish_job.ts";
import { WAITING } from "./queued_publish.ts";
import type { QueuedPublish } from "./queued_publish.ts";

/** `room` if a publish is admitted, otherwise the budget that is exhausted. */
export type AdmissionResult = "room" | "connection_bytes" | "process_bytes" | "queue";

/** The budgets of one pipeline and the publishes that wait for them. */
export class Admission {
  /** Bytes charged in the whole process. */
  usedBytes = 0;
  waiting = 0;
  /** Whether capacity has been freed since the waiting publishes were last checked. */
  freed = false;
  readonly #queue: FairQueue<QueuedPublish>;
  readonly #limitBytes: number;
  /** Waiting publishes, oldest first. The next `admitWaiting` drops those that stopped waiting. */
  #waiters: QueuedPublish[] = [];
  #waitingForProcessBytes = 0;

  /** `limitBytes`: maximum bytes of pending publishes in the whole broker process. */
  constructor(queue: FairQueue<QueuedPublish>, limitBytes: number) {
    this.#queue = queue;
    this.#limitBytes = limitBytes;
  }

  /** Charges the budgets for `publish` if all of them have capacity. */
  enter(publish: QueuedPublish): AdmissionResult {
    const { budget } = publish.job;
    const { tenant } = publish.lane;
    const connectionBytes = Math.min(publish.bytes, budget.limitBytes);
    if (budget.waiting > 0 || budget.used + connectionBytes > budget.limitBytes) {
      return "connection_bytes";
    }
    const processBytes = Math.min(publish.bytes, this.#limitBytes);
    if (this.#waitingForProcessBytes > 0 || this.usedBytes + processBytes > this.#limitBytes) {
      return "process_bytes";
    }
    if (tenant.waiting > 0 || !this.#queue.admits(tenant)) return "queue";
    budget.used += connectionBytes;
    this.usedBytes += processBytes;
    return "room";
  }

  /**
   * Charges the budgets for bytes that bypass the queue, such as forwarded publishes, if they fit
   * and no publish is waiting.
   */
  charge(budget: ConnectionBudget, bytes: number): boolean {
    const connectionBytes = Math.min(bytes, budget.limitBytes);
    const processBytes = Math.min(bytes, this.#limitBytes);
    if (budget.waiting > 0 || budget.used + connectionBytes > budget.limitBytes) return false;
    if (this.#waitingForProcessBytes > 0) return false;
    if (this.usedBytes + processBytes > this.#limitBytes) return false;
    budget.used += connectionBytes;
    this.usedBytes += processBytes;
    return true;
  }

  /** Releases the bytes that `enter` charged. */
  leave(publish: QueuedPublish): void {
    this.release(publish.job.budget, publish.bytes);
  }

  /** Releases the bytes that `charge` charged. */
  release(budget: ConnectionBudget, bytes: number): void {
    budget.used -= Math.min(bytes, budget.limitBytes);
    this.usedBytes -= Math.min(bytes, this.#limitBytes);
    if (this.#waiters.length > 0) this.freed = true;
    invariant(budget.used >= 0 && this.usedBytes >= 0, "B9: a budget is given back once");
  }

  /** Makes `publish` wait until the exhausted budget, which `missing` names, has capacity. */
  wait(publish: QueuedPublish, missing: AdmissionResult): void {
    publish.state = WAITING;
    this.#waiters.push(publish);
    this.waiting++;
    this.#note(publish, missing);
  }

  /** Ends the wait of `publish` without admitting it, which may unblock those after it. */
  giveUp(publish: QueuedPublish): void {
    invariant(publish.state === WAITING, "B10: only a waiting publish can be abandoned");
    this.waiting--;
    this.freed = true;
  }

  waitersOf(budget: ConnectionBudget): QueuedPublish[] {
    return this.#waiters.filter((each) => each.state === WAITING && each.job.budget === budget);
  }

  /** Admits the waiting publishes that fit now, oldest first, through `admit`. Returns how many. */
  admitWaiting(admit: (publish: QueuedPublish) => void): number {
    if (!this.freed) return 0;
    this.freed = false;
    if (this.#waiters.length === 0) return 0;
    const waiters = this.#waiters;
    this.#waiters = [];
    this.#waitingForProcessBytes = 0;
    for (const each of waiters) {
      each.job.budget.waiting = 0;
      each.lane.tenant.waiting = 0;
    }
    let admitted = 0;
    for (const each of waiters) {
      if (each.state !== WAITING) continue;
      const admission = this.enter(each);
      if (admission === "room") {
        this.waiting--;
        admitted++;
        admit(each);
      } else {
        this.#waiters.push(each);
        this.#note(each, admission);
      }
    }
    return admitted;
  }

  /** Records which budget a publish waits for, so that later publishes cannot overtake it. */
  #note(publish: QueuedPublish, missing: AdmissionResult): void {
    if (missing === "connection_bytes") publish.job.budget.waiting++;
    else if (missing === "process_bytes") this.#waitingForProcessBytes++;
    else publish.lane.tenant.waiting++;
  }
}
