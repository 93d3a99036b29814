// What the clients of a process with one client per user have in common: connections, the list of
// brokers, searches for new leaders, turns to subscribe, and timers (spec/client.md §13.4). Rule:
// nothing here grants a permission; every request goes on a stream with its own client's token.

import type { Connection } from "@felix/transport/browser";
import { backgroundInterval, monotonicMs } from "../runtime/runtime.ts";
import type { BrokerInfo, ShardOwner } from "../types.ts";
import { SharedConnections, type SharedOptions } from "./shared_connections.ts";
import { Turnstile } from "./turnstile.ts";

const SWEEP_MS = 1000;
/** How long the list of brokers serves other clients. */
const TOPOLOGY_MS = 5000;
/** How long the shard leaders that a broker has reported serve other clients. */
const OWNERS_MS = 200;

interface Answer {
  readonly items: Promise<readonly unknown[]>;
  expiresMs: number;
}

export class Sharing {
  readonly #options: SharedOptions;
  readonly #brokers = new Map<string, SharedConnections>();
  readonly #answers = new Map<string, Answer>();
  readonly #turnstiles = new Map<string, Turnstile>();
  readonly #timers = new Map<number, { readonly tasks: Set<() => void>; stop(): void }>();

  /** Starts a timer that runs until `close`. */
  constructor(options: SharedOptions) {
    this.#options = options;
    this.every(() => this.#sweep(), SWEEP_MS);
  }

  /**
   * Returns a lease on the connections to `broker`, which a client uses as its connection.
   * `connect` opens one of them, for any client.
   */
  lease(
    broker: string,
    connect: (signal: AbortSignal) => Promise<Connection>,
    signal?: AbortSignal,
  ): Promise<Connection> {
    const shared = this.#brokers.get(broker) ??
      new SharedConnections(broker, this.#options, connect);
    this.#brokers.set(broker, shared);
    return shared.lease(signal);
  }

  /** Like `backgroundInterval`, with one timer for all tasks of a period. */
  every(task: () => void, periodMs: number): () => void {
    let timer = this.#timers.get(periodMs);
    if (timer === undefined) {
      const tasks = new Set<() => void>();
      const stop = backgroundInterval(() => tasks.forEach((each) => each()), periodMs);
      this.#timers.set(periodMs, timer = { tasks, stop });
    }
    timer.tasks.add(task);
    return () => timer.tasks.delete(task);
  }

  /** The brokers of the cluster, from `ask` or from another client's recent query. */
  topology(ask: () => Promise<BrokerInfo[]>): Promise<readonly BrokerInfo[]> {
    return this.#recent("", TOPOLOGY_MS, ask);
  }

  /** The answer to a query for shard leaders, from `ask` or from a recent one with this key. */
  owners(key: string, ask: () => Promise<ShardOwner[]>): Promise<readonly ShardOwner[]> {
    return this.#recent(key, OWNERS_MS, ask);
  }

  /** The throttle for opening subscriptions of the shard with this key. */
  turnstile(key: string): Turnstile {
    let turnstile = this.#turnstiles.get(key);
    if (turnstile === undefined) this.#turnstiles.set(key, turnstile = new Turnstile());
    return turnstile;
  }

  /** Closes the connections; resolves once they have ended. */
  async close(): Promise<void> {
    for (const { stop } of this.#timers.values()) stop();
    for (const turnstile of this.#turnstiles.values()) turnstile.close();
    await Promise.all([...this.#brokers.values()].map((shared) => shared.close()));
  }

  /** An empty answer or an error is not shared, since it may be due to the client's token. */
  async #recent<Item>(
    key: string,
    lifeMs: number,
    ask: () => Promise<Item[]>,
  ): Promise<readonly Item[]> {
    const known = this.#answers.get(key);
    if (known !== undefined && known.expiresMs > monotonicMs()) {
      const items = await known.items as Item[];
      return items.length > 0 ? items : await ask();
    }
    const asked = ask();
    const answer: Answer = {
      expiresMs: Infinity,
      items: asked.catch(() => []).then((items) => {
        answer.expiresMs = items.length > 0 ? monotonicMs() + lifeMs : 0;
        return items;
      }),
    };
    this.#answers.set(key, answer);
    return await asked;
  }

  #sweep(): void {
    const nowMs = monotonicMs();
    for (const [key, { expiresMs }] of this.#answers) {
      if (expiresMs < nowMs) this.#answers.delete(key);
    }
    for (const [key, { isUnused }] of this.#turnstiles) if (isUnused) this.#turnstiles.delete(key);
    for (const [broker, shared] of this.#brokers) {
      if (shared.isUnused) this.#brokers.delete(broker);
      else shared.sweep(nowMs);
    }
  }
}
