// The messages between the replicas of a log, as plain values; `broker/peers/protocol` encodes them
// (spec/replication.md §3).

import type { Epoch, RecordRun } from "@felix/storage";

/** A leader and its generation. */
export interface Leadership {
  readonly node: string;
  readonly generation: number;
}

/** The logs of a shard's consumer groups: dead letters and cursors. */
export type GroupLogName = "group_dead_letters" | "group_cursors";

/** Logs that every replica has: of a stream, or of a cache and its counters. */
export type OwnLogName = "stream" | "cache" | "counters";

/** Logs that a shard may have. */
export type ShardLogName = OwnLogName | GroupLogName;

/** Records that one replica sends to another. */
export interface ReplicationBatch {
  /** Offset of the first record. */
  readonly first: number;
  /** The records; the list is empty only in the response to a fetch. */
  readonly records: RecordRun;
  /** One past the last record that the sender knows to be committed. */
  readonly commit: number;
  /** The generations that wrote the records, oldest first; the first may start before the batch. */
  readonly epochs: readonly Epoch[];
}

/** Where a replica of a stream begins. */
export interface LogHead {
  /** The oldest record in its files. An earlier release may have removed too much. */
  readonly base: number;
  /** The base that its leader has sent, or that a majority has of its own; 0 if unknown. */
  readonly leaderBase: number;
}

/** A leader's request to a replica. */
export type LogRequest =
  /** Tells the follower to store these records. */
  | { readonly kind: "records"; readonly batch: ReplicationBatch }
  /** The leader's log begins at `base`; the follower resets its log, or removes what is older. */
  | { readonly kind: "bootstrap"; readonly base: number }
  /** Tells the follower to rebuild its log from offset `base`, keeping committed records. */
  | { readonly kind: "rebuild"; readonly base: number }
  /**
   * A vote request: asks the replica to reject older leaders from now on and to report where its
   * log ends. With `lease`, a cache's leader also requests a read lease, or gives it up for the
   * rest of its generation.
   */
  | { readonly kind: "fence"; readonly lease?: "request" | "release" }
  /** Tells a follower that may have lost records that it has caught up and may vote again. */
  | { readonly kind: "in_sync" }
  /** Requests the replica's records from offset `from` on, for an election. */
  | { readonly kind: "fetch"; readonly from: number; readonly maxBytes: number };

/** Why a replica refuses (spec/replication.md §3.2). */
export type RefusalCode =
  | "stale_route"
  | "unavailable"
  | "unauthorized"
  | "overload"
  | "malformed"
  | "storage_failed"
  | "log_gap"
  | "log_conflict"
  | "fenced_epoch";

export interface ReplicationRefusal {
  readonly kind: "refused";
  readonly code: RefusalCode;
  /** With the code `log_gap`, the offset from which the leader must resend; otherwise 0. */
  readonly expected: number;
  readonly detail: string;
}

/** A replica's response. */
export type LogAnswer =
  /** Records below `durable` match the leader's and are stored according to the fsync mode. */
  | { readonly kind: "stored"; readonly durable: number }
  | {
    readonly kind: "fenced";
    readonly end: number;
    readonly commit: number;
    /** The generation of the last record; 0: the log is empty; `null`: its history is damaged. */
    readonly lastGeneration: number | null;
    /** The replica may have lost records that it once acknowledged, as after a restore. */
    readonly isUnverified?: boolean;
    /** Where a stream's replica begins; absent if its broker is older than 0.12.0. */
    readonly head?: LogHead;
    /** The replica has granted the read lease that was requested. */
    readonly isLeaseGranted?: boolean;
  }
  | { readonly kind: "fetched"; readonly batch: ReplicationBatch }
  | ReplicationRefusal;

/** Receives a replica's response. */
export type OnAnswer = (answer: LogAnswer) => void;

/** Receives the error of a request that could not be answered because of a defect. */
export type OnError = (error: unknown) => void;

/** The vote that a replica with an empty log returns in an election. */
export const EMPTY_LOG = { kind: "fenced", end: 0, commit: 0, lastGeneration: 0 } as const;

/** How the detail of `storage_failed` begins if the replica's disk is full. */
export const FULL_DETAIL = "full: ";

/** Whether a replica refuses records because its disk is full. */
export function isFullRefusal(answer: LogAnswer | null): boolean {
  return answer?.kind === "refused" && answer.code === "storage_failed" &&
    answer.detail.startsWith(FULL_DETAIL);
}

/** How the detail of `unavailable` begins if the replica is in another data directory. */
export const ELSEWHERE_DETAIL = "elsewhere: ";

/** Whether a broker refuses because it runs on another data directory than its replica's. */
export function isElsewhereRefusal(answer: LogAnswer | null): boolean {
  return answer?.kind === "refused" && answer.code === "unavailable" &&
    answer.detail.startsWith(ELSEWHERE_DETAIL);
}

/** The detail of `unavailable` from a voter that was restored from a backup without its replica. */
export const NOT_IN_BACKUP_DETAIL = `${ELSEWHERE_DETAIL}restored from a backup without the replica`;

/** Whether a voter has no log to offer to an election, and never will. */
export function isNotInBackup(answer: LogAnswer | null): boolean {
  return answer?.kind === "refused" && answer.code === "unavailable" &&
    answer.detail === NOT_IN_BACKUP_DETAIL;
}

/** Creates a refusal. */
export function refusal(code: RefusalCode, detail: string, expected = 0): ReplicationRefusal {
  return { kind: "refused", code, expected, detail };
}
