// The calls that a client has accepted and that no sender's queue holds (spec/client.md §15). Rule:
// `flush` and `close` wait for those that change something, wherever they are held.

import type { Route } from "../routing/route.ts";
import { ValidationTurns } from "../values/validation_turns.ts";
import type { CreationLine } from "./creation_line.ts";

/**
 * Passes on the writes that something holds, such as a batcher, an adapter or a call that waits,
 * and resolves once it has. It never rejects.
 */
export type Holder = (isClosing: boolean) => Promise<unknown>;

export class AcceptedCalls {
  readonly turns: ValidationTurns = new ValidationTurns();
  /** The calls that wait for the creations in flight, by stream or cache. */
  readonly creating: Map<Route, CreationLine> = new Map();
  readonly holders: Set<Holder> = new Set();
  /** The writes of several requests, such as a commit or a change of a schedule. */
  readonly #writes = new Set<Promise<unknown>>();

  /** Whether a write is in flight, which may still make requests while the client closes. */
  get isWriting(): boolean {
    return this.#writes.size > 0;
  }

  /** Runs a write. It is in flight from before its first request until it has settled. */
  async write<Result>(run: () => Promise<Result>): Promise<Result> {
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    this.#writes.add(ended);
    try {
      return await run();
    } finally {
      this.#writes.delete(ended);
      end();
    }
  }

  /** Counts a write as held, until the returned function is called. */
  hold(): () => void {
    const { promise: released, resolve } = Promise.withResolvers<void>();
    const holder = (): Promise<void> => released;
    this.holders.add(holder);
    return () => {
      this.holders.delete(holder);
      resolve();
    };
  }

  /** Resolves once the writes that are held now have reached a sender; `null` if none is held. */
  release(isClosing: boolean): Promise<unknown> | null {
    if (this.holders.size === 0) return null;
    const round = () => Promise.all(Array.from(this.holders, (holder) => holder(isClosing)));
    // A write can pass through two holders, as from a validation into a batcher. Further rounds
    // would wait for newer calls, and never end while calls keep arriving.
    return round().then(round);
  }

  /** Resolves once the writes that are in flight now have settled. */
  written(): Promise<unknown> {
    return Promise.all(this.#writes);
  }
}
