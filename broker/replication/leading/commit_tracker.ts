// Tells the writers of a replicated log when their records are committed, or that the outcome is
// unknown because the quorum timed out or the leadership ended (spec/replication.md §8.3).

import { StorageError } from "@felix/storage";
import type { LogCommitter } from "@felix/storage";
import { CommitUnknownError } from "../../core/mod.ts";
import type { JournalLeader, QuorumCommitter } from "../../core/mod.ts";
import type { Later } from "../environment.ts";
import type { ShardLogName } from "../messages.ts";
import { NotLeadingError } from "../replica_setup.ts";
import type { ShardLeader } from "../replica_setup.ts";

/** A write that waits this long is a sign that the followers do not answer. */
const STALL_MS = 1000;

type Committing =
  & Pick<ShardLeader, "committed" | "commit" | "confirm" | "holdsReadLease" | "isQuorum">
  & Partial<Pick<ShardLeader, "replicated" | "replicate">>;

/** Counts of `Quorum` cache reads, by how leadership was confirmed: read lease or round trip. */
export interface ConfirmedReads {
  lease: number;
  round: number;
}

/** Writes with an unknown outcome, by reason. */
export interface CommitFailures {
  timed_out: number;
  not_leading: number;
}

/** Commits the writes of a cache, counter or group log, without a timeout. */
export function logCommitter(leader: ShardLeader, name: ShardLogName): LogCommitter {
  return {
    commit: ({ next }) => leader.commit(name, next).catch(throwAsStorageError),
    secure: (next) => leader.replicate(name, next).catch(throwAsStorageError),
  };
}

/** Adapts a shard's leader to the interface through which its consumer groups write. */
export function journalLeader(leader: ShardLeader): JournalLeader {
  return {
    open: (name) => leader.open(name).catch(throwAsStorageError),
    committer: (name) => logCommitter(leader, name),
  };
}

function throwAsStorageError(error: unknown): never {
  throw error instanceof NotLeadingError
    ? new StorageError("stale_generation", error.message)
    : error;
}

/** Tracks the commits of one log for the requests that wait for them. */
export class CommitTracker implements QuorumCommitter {
  onStalled: (() => void) | null = null;
  readonly #leader: Committing;
  readonly #name: ShardLogName;
  readonly #later: Later;
  readonly #timeoutMs: number;
  readonly #failed: CommitFailures;
  readonly #reads: ConfirmedReads;
  #isStalled = false;
  /**
   * The latest leadership confirmation. Requests that wait for the same confirmation share its
   * timeout timer.
   */
  #last: { round: Promise<void>; work: unknown; done: Promise<void> } | null = null;

  /** A write that no majority holds after `timeoutMs` is answered with an unknown outcome. */
  constructor(
    leader: Committing,
    name: ShardLogName,
    later: Later,
    timeoutMs: number,
    failed: CommitFailures,
    reads: ConfirmedReads = { lease: 0, round: 0 },
  ) {
    this.#leader = leader;
    this.#name = name;
    this.#later = later;
    this.#timeoutMs = timeoutMs;
    this.#failed = failed;
    this.#reads = reads;
  }

  get durable(): number {
    return this.#leader.committed(this.#name);
  }

  get replicated(): number {
    return this.#leader.replicated?.(this.#name) ?? this.durable;
  }

  get isQuorum(): boolean {
    return this.#leader.isQuorum;
  }

  get isStalled(): boolean {
    return this.#isStalled;
  }

  commit({ next }: { readonly next: number }): Promise<void> {
    return this.within(this.#commit(next));
  }

  async replicate(next: number): Promise<void> {
    try {
      await this.#leader.replicate?.(this.#name, next);
    } catch (error) {
      throw error instanceof NotLeadingError ? new CommitUnknownError("leadership_lost") : error;
    }
  }

  within<Result>(work: Promise<Result>): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const stallMs = Math.min(STALL_MS, this.#timeoutMs);
    let cancel = this.#later(stallMs, () => {
      this.#stall(true);
      cancel = this.#later(this.#timeoutMs - stallMs, () => {
        this.#failed.timed_out++;
        const verdict = work.then(() => {});
        // Callers may ignore the write's late outcome, so prevent an unhandled rejection.
        verdict.catch(() => {});
        reject(new CommitUnknownError("quorum_timeout", verdict));
      });
    });
    work.then((result) => {
      cancel();
      this.#stall(false);
      resolve(result);
    }, (error) => {
      cancel();
      this.#stall(false);
      reject(error);
    });
    return promise;
  }

  tryConfirm(): boolean {
    if (!this.#leader.isQuorum) return true;
    if (!this.#leader.holdsReadLease?.()) return false;
    this.#reads.lease++;
    return true;
  }

  confirm(work?: Promise<unknown>): Promise<void> {
    // With `Leader` consistency, do not ask the followers: the broker's control plane lease limits
    // how long a deposed leader can respond.
    if (!this.#leader.isQuorum) return Promise.resolve();
    this.#reads.round++;
    const round = this.#leader.confirm();
    if (this.#last?.round !== round || this.#last.work !== work) {
      this.#last = { round, work, done: this.#confirm(round, work) };
    }
    return this.#last.done;
  }

  confirmUnless<Result>(
    work: Promise<Result>,
    isProof: (result: Result) => boolean,
  ): Promise<void> {
    if (!this.#leader.isQuorum) return Promise.resolve();
    const ask = () => this.#leader.confirm();
    return this.#confirm(work.then((result) => isProof(result) ? undefined : ask(), ask));
  }

  async #confirm(round: Promise<void>, work?: Promise<unknown>): Promise<void> {
    const { promise, reject } = Promise.withResolvers<void>();
    const cancel = this.#later(
      this.#timeoutMs,
      () => reject(new CommitUnknownError("leadership_lost")),
    );
    try {
      await Promise.race([promise, Promise.all([round, work?.catch(() => {})])]);
    } catch (error) {
      if (!(error instanceof NotLeadingError)) throw error;
      throw new CommitUnknownError("leadership_lost");
    } finally {
      cancel();
      if (this.#last?.round === round) this.#last = null;
    }
  }

  async #commit(next: number): Promise<void> {
    try {
      await this.#leader.commit(this.#name, next);
    } catch (error) {
      if (!(error instanceof NotLeadingError)) throw error;
      this.#failed.not_leading++;
      throw new CommitUnknownError("leadership_lost");
    }
  }

  #stall(isStalled: boolean): void {
    if (this.#isStalled === isStalled) return;
    this.#isStalled = isStalled;
    this.onStalled?.();
  }
}
