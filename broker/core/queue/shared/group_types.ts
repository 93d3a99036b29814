// The requests and results of a consumer group, and what the groups of one shard share.

import type { SegmentLog } from "@felix/storage";
import type { JobHistory } from "../journal/job_history.ts";
import type { StreamShard } from "../../stream/stream_shard.ts";
import type { GroupEnvironment } from "./group_environment.ts";
import type { GroupJournal } from "../journal/group_journal.ts";
import type { Holder } from "./claim.ts";
import type { ClaimedRecord } from "./read_claims.ts";
import type { RecordPages } from "./record_pages.ts";
import type { Watchers } from "./watchers.ts";
import type { JobChanges } from "./job_changes.ts";

/** A consumer's poll. */
export interface PollRequest {
  /** Maximum records. */
  readonly maxRecords: number;
  /** Milliseconds to wait while there is none; the broker's bound applies. */
  readonly waitMs: number;
  /** Milliseconds that a claim holds; 0 = the broker's default. */
  readonly visibilityMs: number;
  readonly holder: Holder;
  /** Whether to take over the claims that the same named member holds on older connections. */
  readonly reclaim: boolean;
  /** Raises the group's delivery limit. */
  readonly maxAttempts?: number | undefined;
  /** Set if the consumer reports when its handlers start. */
  readonly worker?: WorkerPoll | undefined;
  /** Fires when the poll should stop waiting; always fires if `gone` does. */
  readonly hurry: AbortSignal;
  /** Fires when the consumer has disconnected. */
  readonly gone: AbortSignal;
}

/** The additional members of a worker's poll (spec/jobs.md §4). */
export interface WorkerPoll {
  /** A random id that is the same in all polls of one worker. */
  readonly id: number;
  /** From `Group.nextToken`; it names the claims of this poll. */
  readonly token: number;
  /** The worker's free handlers; records beyond this number are prefetched. */
  readonly free: number;
  /** Whether to journal the worker's claims, if the journal's version supports it. */
  readonly isDurable: boolean;
}

/** Names one claim of a worker. */
export interface WorkerClaim {
  readonly offset: number;
  readonly attempts: number;
  readonly token: number;
}

/** Details that a consumer sends with a nack or a dead letter. */
export interface Report {
  /** Names a worker's claim. */
  readonly token?: number | undefined;
  /** The delay must not be shortened to the broker's maximum. */
  readonly isExact?: boolean | undefined;
  /** A one-line error, stored in the dead letter. */
  readonly reason?: string | undefined;
  /** The error with its stack and causes, stored in the job's history. */
  readonly detail?: string | undefined;
}

/** A failed attempt. */
export interface FailedAttempt {
  readonly attempt: number;
  /** Unix time at which the attempt failed. */
  readonly atMs: number;
  readonly text: string;
}

/** A record that a group hands out. */
export interface GroupRecord extends ClaimedRecord {
  /** How many offsets directly below this record were skipped because they hold no event. */
  readonly skippedBefore: number;
  /** The previous worker was lost, so this one must report the start before calling the handler. */
  readonly wasLost: boolean;
}

/** A group's position and counts. */
export interface GroupView {
  /** The cursor, below which every record is finished; `null` if it never moved. */
  readonly committed: number | null;
  /** The offset after the last record that the group can receive. */
  readonly tail: number;
  /** Finished records above `committed`. */
  readonly finishedAhead: number;
  readonly inFlight: number;
  readonly owed: number;
  readonly deadLetters: number;
  /** Age of the oldest current claim in milliseconds; 0: there is none. */
  readonly oldestClaimMs: number;
  /** The highest delivery count of an unfinished record. */
  readonly highestAttempts: number;
  /** Polls that wait for records. */
  readonly waiting: number;
}

/** The state of a job (spec/jobs.md §1). */
export type JobState =
  | "delayed"
  | "waiting"
  | "active"
  | "retrying"
  | "parked"
  | "completed"
  | "dead"
  | "cancelled"
  | "expired";

/** A job's state in one group. */
export interface JobStatus {
  readonly state: JobState;
  readonly attempts?: number;
  /** Unix time at which a delayed, retrying or parked job is due. */
  readonly dueMs?: number;
  readonly result?: Uint8Array;
  /** Why a completed job has no result. */
  readonly resultError?: string;
  readonly reason?: string;
  /** Unix times: of its latest delivery, and of its end. */
  readonly startedMs?: number;
  readonly finishedMs?: number;
  /** The most recent failed attempts, oldest first. */
  readonly errors?: readonly FailedAttempt[];
}

/** Where to move a group. */
export type GroupStart = "earliest" | "latest" | { readonly offset: number };

/** A group, as the shard notifies it. */
export interface Appendable {
  /** Records were appended. */
  appended(): void;
  /** Ends every waiting poll with an empty result. */
  endWaits(): void;
}

/** What all groups of a shard share. */
export interface GroupShard {
  readonly shard: StreamShard;
  /** The log under `shard`. */
  readonly log: SegmentLog;
  readonly pages: RecordPages;
  readonly journal: GroupJournal;
  readonly history: JobHistory;
  readonly environment: GroupEnvironment;
  /** The groups with a waiting poll, which are notified of appends. */
  readonly waiting: Set<Appendable>;
  readonly watchers: Watchers;
  readonly changes: JobChanges;
  /** Notified of each job that is completed or cancelled, whose steps can then be deleted. */
  readonly steps: { ended(owner: string, offset: number): void };
  /** Resolves when all of `log` is fsynced and on a majority. @throws {StorageError} */
  secureStream(): Promise<unknown>;
}
