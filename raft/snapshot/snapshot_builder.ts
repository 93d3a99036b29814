// Snapshot policy and incremental snapshot creation. Consensus continues while a snapshot is built;
// only applying pauses (spec/raft.md §3.2, §5.7).

import type { Configuration } from "../core/configuration.ts";
import type { Position } from "../core/entry.ts";
import type { Snapshot } from "../core/journal_record.ts";
import { encodeSnapshot } from "./format.ts";

/** When to take snapshots and how much log to retain. */
export interface SnapshotPolicy {
  /**
   * Take a snapshot after this many applied entries, provided that they total at least the size of
   * the last snapshot.
   */
  readonly everyEntries: number;
  /**
   * Take a snapshot after this many applied bytes. If the log is larger than this, no entries
   * before the snapshot are retained.
   */
  readonly everyBytes: number;
  /** Entries retained before a snapshot's index, for slightly lagging followers. */
  readonly keptEntries: number;
}

/** Defaults of the `FELIX_RAFT_*` snapshot variables. */
export const DEFAULT_SNAPSHOT_POLICY: SnapshotPolicy = {
  everyEntries: 500,
  everyBytes: 64 * 1024 * 1024,
  keptEntries: 1000,
};

/** Bytes of state serialized by one call of `proceed`. */
const TURN_BYTES = 1024 * 1024;

export class SnapshotBuilder {
  readonly #pieces: Iterator<Uint8Array>;
  readonly #taken: Uint8Array[] = [];
  #bytes = 0;

  constructor(
    readonly position: Position,
    readonly configuration: Configuration,
    state: Iterable<Uint8Array>,
  ) {
    this.#pieces = state[Symbol.iterator]();
  }

  /** Serializes the next chunk of the state; returns the snapshot once complete, else `null`. */
  proceed(): Snapshot | null {
    const until = this.#bytes + TURN_BYTES;
    while (this.#bytes < until) {
      const { done, value } = this.#pieces.next();
      if (done) return this.#finish();
      this.#taken.push(value);
      this.#bytes += value.length;
    }
    return null;
  }

  #finish(): Snapshot {
    const body = new Uint8Array(this.#bytes);
    let at = 0;
    for (const piece of this.#taken) {
      body.set(piece, at);
      at += piece.length;
    }
    return encodeSnapshot(this.position, this.configuration, body);
  }
}
