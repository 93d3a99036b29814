// Backup and restore of a shard's logs (spec/backup.md). A stream carries one transfer, and its
// records travel in frames with the flag `FLAG_LOG_BYTES`.

import type { AboutNamespace } from "./message_fields.ts";

/** Frame flag on a backup or restore stream: the frame holds records in their on-disk encoding. */
export const FLAG_LOG_BYTES = 0x0001;

/** The logs that a shard may have. */
export type BackupLogName = BackupLog["log"];

/** Identifies a shard of a stream or cache, in any tenant. */
export interface BackupShard extends AboutNamespace {
  /** Whether `name` is a stream or a cache. */
  readonly kind: "stream" | "cache";
  /** The stream or cache. */
  readonly name: string;
  /** Index of the shard. */
  readonly shard: number;
  /** Incarnation of the stream or cache; absent if it has none. */
  readonly incarnation?: bigint;
}

/** Where a leadership generation began in a log. */
export interface BackupEpoch {
  /** The generation. */
  readonly generation: bigint;
  /** Offset of the generation's first record. */
  readonly start: bigint;
}

/** The extent of one log in a backup. */
export interface BackupLog {
  /** Which log of the shard. */
  readonly log: "streams" | "groups" | "dead-letters" | "caches" | "counters";
  /** The log's oldest offset. */
  readonly base: bigint;
  /** Offset after the log's newest record. */
  readonly next: bigint;
  /** The generations that wrote its records, oldest first. */
  readonly epochs: readonly BackupEpoch[];
  /**
   * For an incremental backup: the offset at which the previous backup ends and the transferred
   * records start.
   */
  readonly first?: bigint;
}

/** How much of a log an existing backup already holds. */
export interface HeldLog {
  /** Which log of the shard. */
  readonly log: "streams" | "groups" | "dead-letters" | "caches" | "counters";
  /** Offset after the backup's last record. */
  readonly next: bigint;
  /** Fingerprint of the backup's last record, as the broker reported it. */
  readonly fingerprint: number;
}

/** Asks for the catalog of everything to back up; answered by `deno.backup_catalog`. */
export interface BackupListMessage {
  /** Message type. */
  readonly type: "deno.backup_list";
}

/** The catalog of the data that a broker serves, in response to `deno.backup_list`. */
export interface BackupCatalogMessage {
  /** Message type. */
  readonly type: "deno.backup_catalog";
  /**
   * The catalog as JSON, in the format of `GET /v1/backup`. Absent in a cluster, where the catalog
   * comes from that route.
   */
  readonly document?: string;
}

/** Takes a snapshot of a shard that this broker leads; answered by `deno.backup_opened`. */
export interface BackupOpenMessage {
  /** Message type. */
  readonly type: "deno.backup_open";
  /** The shard. */
  readonly shard: BackupShard;
  /** Records that the backup already has; skipped if the logs still match them. */
  readonly held: readonly HeldLog[];
}

/** The logs of a snapshot, in the order in which they are sent. */
export interface BackupOpenedMessage {
  /** Message type. */
  readonly type: "deno.backup_opened";
  /** The shard's logs that have ever held a record. */
  readonly logs: readonly BackupLog[];
  /** The time that the broker would give to a record now. */
  readonly now_micros: bigint;
  /** For how long the broker has run without its clock stepping back. */
  readonly steady_ms: bigint;
}

/** Asks for the next page of a snapshot; answered by a frame of records, or `ok` at the end. */
export interface BackupReadMessage {
  /** Message type. */
  readonly type: "deno.backup_read";
}

/** Begins to restore a shard on this broker; answered by `ok`. */
export interface RestoreOpenMessage {
  /** Message type. */
  readonly type: "deno.restore_open";
  /** The shard. */
  readonly shard: BackupShard;
  /** How many bytes of records will follow. */
  readonly bytes?: bigint;
}

/** Announces a log whose records follow. The broker sends no response. */
export interface RestoreLogMessage {
  /** Message type. */
  readonly type: "deno.restore_log";
  /** The log whose records follow. */
  readonly log: BackupLog;
}

/** Installs the logs that were sent; answered by `ok` once they are fsynced. */
export interface RestoreCommitMessage {
  /** Message type. */
  readonly type: "deno.restore_commit";
}
