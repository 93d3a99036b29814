// What replicas of a log say to each other, as plain values; `broker/peers/protocol` has their
// bytes (spec/replication.md §3).

import type { Epoch, RecordRun } from "@felix/storage";

/** A leader, by the generation that it was named at. */
export interface Leadership {
  readonly node: string;
  readonly generation: number;
}

/** Logs of a shard's consumer groups: what was set aside, and how far each group is. */
export type GroupLogName = "group_dead_letters" | "group_cursors";

/** Logs that every replica has: of a stream, or of a cache and its counters. */
export type OwnLogName = "stream" | "cache" | "counters";

/** Logs that a shard may have. */
export type ShardLogName = OwnLogName | GroupLogName;

/** Records on their way from one replica to another. */
export interface ReplicationBatch {
  /** Offset of the first record. */
  readonly first: number;
  /** One or more, with their times, kinds and tags; none only in the answer to a fetch. */
  readonly records: RecordRun;
  /** One past the last record that the sender knows to be committed. */
  readonly commit: number;
  /** The generations that wrote them, oldest first; the first may have begun before. */
  readonly epochs: readonly Epoch[];
}

/** What a leader asks of a replica. */
export type LogRequest =
  /** Store these. */
  | { readonly kind: "records"; readonly batch: ReplicationBatch }
  /** My log begins at `base`, and yours ends before it. */
  | { readonly kind: "bootstrap"; readonly base: number }
  /** Begin anew at `base`, as far as nothing committed is lost. */
  | { readonly kind: "rebuild"; readonly base: number }
  /** Obey no older leader any more, and say what you hold. */
  | { readonly kind: "fence" }
  /** You said that you may lack records; you now hold all that is committed. */
  | { readonly kind: "in_sync" }
  /** Send me what you hold from `from` on. */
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

/** A refusal. */
export interface ReplicationRefusal {
  readonly kind: "refused";
  readonly code: RefusalCode;
  /** Where to go on after `log_gap`, else 0. */
  readonly expected: number;
  /** For people. */
  readonly detail: string;
}

/** What a replica answers. */
export type LogAnswer =
  /** Everything below `durable` is the leader's, and as safe as the log's fsync mode says. */
  | { readonly kind: "stored"; readonly durable: number }
  | {
    readonly kind: "fenced";
    readonly end: number;
    readonly commit: number;
    /** Who wrote the last record; 0: there is none; `null`: a file was damaged that said it. */
    readonly lastGeneration: number | null;
    /** The replica may lack records that it once confirmed. */
    readonly isUnverified?: boolean;
  }
  | { readonly kind: "fetched"; readonly batch: ReplicationBatch }
  | ReplicationRefusal;

/** The answer to a fence for a log that holds nothing. */
export const EMPTY_LOG = { kind: "fenced", end: 0, commit: 0, lastGeneration: 0 } as const;

/** How the detail of `storage_failed` begins if the replica's disk is full. */
export const FULL_DETAIL = "full: ";

/** Whether a replica refuses records because its disk is full. */
export function isFullRefusal(answer: LogAnswer | null): boolean {
  return answer?.kind === "refused" && answer.code === "storage_failed" &&
    answer.detail.startsWith(FULL_DETAIL);
}

/** A refusal for the reason given. */
export function refusal(code: RefusalCode, detail: string, expected = 0): ReplicationRefusal {
  return { kind: "refused", code, expected, detail };
}
