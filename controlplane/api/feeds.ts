// Change feeds for brokers: a snapshot, then changes by sequence number (spec/controlplane.md §6).
//
// A lagging instance catches up first or fails the request, so that brokers never mistake lag for a
// reset of the sequence.

import type { Feed, FeedItem, FeedPage } from "../state/feed.ts";
import type { Metadata } from "../state/metadata.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { barrierWithin, StoreUnavailable } from "../store/metadata_store.ts";
import type { StateWaiters } from "./state_waiters.ts";

/** Maximum time a request waits for this instance to catch up. */
const CATCH_UP_MS = 2000;

/** Selects a feed from the store's current state. */
export type FeedOf<Change extends FeedItem> = (state: Metadata) => Feed<Change>;

export interface ChangesRequest {
  /** Sequence number of the first change to return. */
  readonly since: number;
  readonly limit: number;
  /** How long to wait for a change. */
  readonly waitMs: number;
  /** Aborted when the client disconnects. */
  readonly gone: AbortSignal;
}

export class Feeds {
  readonly #store: MetadataStore;
  readonly #waiters: StateWaiters;

  constructor(store: MetadataStore, waiters: StateWaiters) {
    this.#store = store;
    this.#waiters = waiters;
  }

  /** Returns changes starting at `since`. @throws {StoreUnavailable} */
  async changes<Change extends FeedItem>(
    feedOf: FeedOf<Change>,
    { since, limit, waitMs, gone }: ChangesRequest,
  ): Promise<FeedPage<Change>> {
    const head = (): number => feedOf(this.#store.state).nextSeq;
    if (since > head() && !await barrierWithin(this.#store, CATCH_UP_MS)) {
      throw new StoreUnavailable("no leader confirmed the state");
    }
    // Long poll: wait for the next sequence number to change, by a write or by a restore.
    if (since === head()) await this.#waiters.until(() => head() !== since, waitMs, gone);
    return feedOf(this.#store.state).since(since, limit);
  }

  /** Waits until the changes before number `minSeq` are applied here. @throws {StoreUnavailable} */
  async reach(feedOf: FeedOf<FeedItem>, minSeq: number, gone: AbortSignal): Promise<void> {
    const isReached = (): boolean => feedOf(this.#store.state).nextSeq >= minSeq;
    await this.#waiters.until(isReached, CATCH_UP_MS, gone);
    if (!isReached()) throw new StoreUnavailable("this instance has not caught up with the others");
  }
}
