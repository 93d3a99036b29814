// Holds back the publishes to a stream whose shard count has changed. Rule: no call is routed by
// the new count while a call that was routed by the old one can still be retried, so each key keeps
// its order although it moves to another queue (spec/client.md §5.7).

import type { PublishCall, PublishScope } from "./publish_call.ts";

/** Whether any of the stream's queues has a call that was routed by its key. */
export function hasKeyedCalls(scope: PublishScope): boolean {
  return scope.queues.some((queue) => queue.calls.some(({ work }) => work.key !== null));
}

export class Rerouting {
  readonly #scope: PublishScope;
  readonly #held = new Set<PublishCall>();
  #wake: (() => void) | null = null;

  constructor(scope: PublishScope) {
    this.#scope = scope;
  }

  /** The calls that are held back. */
  get calls(): PublishCall[] {
    return [...this.#held];
  }

  /** Takes a call that is not in flight out of its queue, and holds it back. */
  hold(call: PublishCall): void {
    call.work.queue?.remove(call);
    if (!call.isDone) this.#held.add(call);
  }

  /** Notes that a call's attempt or back-off has ended, or the call itself. */
  changed(call: PublishCall): void {
    if (call.isDone) this.#held.delete(call);
    this.#wake?.();
  }

  /** Resolves once no keyed call is in flight, and no held call is backing off. */
  async quiet(): Promise<void> {
    this.#holdUnsent();
    const queued = [...this.#scope.queues].flatMap((queue) => queue.calls);
    for (const call of new Set([...queued, ...this.#held])) {
      while (this.#isBusy(call)) await new Promise<void>((resolve) => this.#wake = resolve);
    }
  }

  #isBusy(call: PublishCall): boolean {
    if (call.state === "sent") return call.work.key !== null;
    return call.state === "backoff" && this.#held.has(call);
  }

  /** All calls that are not in flight, in call order. */
  release(): PublishCall[] {
    this.#holdUnsent();
    return this.calls.sort((one, other) => one.work.number - other.work.number);
  }

  #holdUnsent(): void {
    for (const queue of this.#scope.queues) {
      for (const call of queue.takeUnsent()) this.hold(call);
    }
  }
}
