// A pool of connections of one kind to one broker. It opens the first on demand and another when
// all are busy, up to the maximum. Selection is round robin, and concurrent callers share a dial
// (spec/client.md §13.1). Rule: if a quota refuses a dial, an open connection is used instead.

import { OverloadedError } from "../errors/classes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { Link } from "./connection.ts";

/** After a refused dial, the pool shares connections for this long before it dials again. */
const REFUSED_MS = 5000;

export interface LinkPoolOptions {
  readonly maximum: number;
  /** Number of streams and subscriptions at which a connection counts as busy. */
  readonly busyLoad: number;
  readonly dial: () => Promise<Link>;
  /** An open connection of another pool, for when the broker refuses this pool's first. */
  readonly standIn: () => Link | undefined;
}

/** A pool of the connections to one broker that share a purpose, such as publishing. */
export class LinkPool {
  readonly #options: LinkPoolOptions;
  readonly #links: Link[] = [];
  #dialling: Promise<Link> | null = null;
  #turn = 0;
  #refusedUntilMs = -Infinity;

  constructor(options: LinkPoolOptions) {
    this.#options = options;
  }

  /** All connections, draining ones included. */
  get links(): readonly Link[] {
    return this.#links;
  }

  /** A connection that is open, if there is one. */
  get anyOpen(): Link | undefined {
    for (const link of this.#links) if (link.open) return link;
    return undefined;
  }

  /** A connection to open a stream on. @throws {FelixError} as `dial` does */
  async acquire(): Promise<Link> {
    const open = this.#links.filter((link) => link.open);
    const free = open.filter((link) => link.load < this.#options.busyLoad);
    if (free.length > 0) return free[this.#turn++ % free.length]!;
    if (open.length >= this.#options.maximum) {
      return open.reduce((least, link) => link.load < least.load ? link : least);
    }
    try {
      return await this.#dialOrShare();
    } catch (error) {
      const usable = this.anyOpen;
      if (usable === undefined) throw error;
      return usable;
    }
  }

  /**
   * Returns a dedicated connection for writer number `index`; beyond the maximum, writers share.
   */
  async acquireNth(index: number): Promise<Link> {
    const open = this.#links.filter((link) => link.open);
    const wanted = index % this.#options.maximum;
    if (wanted < open.length) return open[wanted]!;
    return await this.#dialOrShare();
  }

  remove(link: Link): void {
    const at = this.#links.indexOf(link);
    if (at >= 0) this.#links.splice(at, 1);
  }

  async #dialOrShare(): Promise<Link> {
    const openLink = () => this.anyOpen ?? this.#options.standIn();
    const shared = monotonicMs() < this.#refusedUntilMs ? openLink() : undefined;
    if (shared !== undefined) return shared;
    try {
      return await this.#dial();
    } catch (error) {
      const usable = error instanceof OverloadedError ? openLink() : undefined;
      if (usable === undefined) throw error;
      this.#refusedUntilMs = monotonicMs() + REFUSED_MS;
      return usable;
    }
  }

  #dial(): Promise<Link> {
    return this.#dialling ??= this.#options.dial().then((link) => {
      this.#links.push(link);
      return link;
    }).finally(() => {
      this.#dialling = null;
    });
  }
}
