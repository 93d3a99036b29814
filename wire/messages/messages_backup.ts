// Backup and restore of a shard's logs (spec/backup.md). A stream carries one transfer, and its
// records travel in frames with the flag `FLAG_LOG_BYTES`.

/** On a stream that carries a transfer: the frame holds records as a log stores them. */
export const FLAG_LOG_BYTES = 0x0001;

/** The logs that a shard may have. */
export type BackupLogName = BackupLog["log"];

/** A shard of any tenant. */
export interface BackupShard {
  /** Whether `name` is a stream or a cache. */
  readonly kind: "stream" | "cache";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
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
  /** Offset of its first record. */
  readonly start: bigint;
}

/** The extent of one log in a backup. */
export interface BackupLog {
  /** Which log of the shard. */
  readonly log: "streams" | "groups" | "dead-letters" | "caches" | "counters";
  /** Its oldest offset. */
  readonly base: bigint;
  /** Offset after its newest record. */
  readonly next: bigint;
  /** The generations that wrote its records, oldest first. */
  readonly epochs: readonly BackupEpoch[];
  /** For an incremental backup: the offset at which the previous one ends and the pages start. */
  readonly first?: bigint;
}

/** How much of a log an existing backup already holds. */
export interface HeldLog {
  /** Which log of the shard. */
  readonly log: "streams" | "groups" | "dead-letters" | "caches" | "counters";
  /** Offset after the backup's last record. */
  readonly next: bigint;
  /** Fingerprint of that record, as the broker reported it. */
  readonly fingerprint: number;
}

/** Asks what there is to back up; answered by `deno.backup_catalog`. */
export interface BackupListMessage {
  /** Message type. */
  readonly type: "deno.backup_list";
}

/** What a broker serves. */
export interface BackupCatalogMessage {
  /** Message type. */
  readonly type: "deno.backup_catalog";
  /** JSON, as `GET /v1/backup` responds. Absent in a cluster, where that route is the source. */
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

/** Announces a log, whose records follow; not answered. */
export interface RestoreLogMessage {
  /** Message type. */
  readonly type: "deno.restore_log";
  /** The log. */
  readonly log: BackupLog;
}

/** Installs the logs that were sent; answered by `ok` once they are fsynced. */
export interface RestoreCommitMessage {
  /** Message type. */
  readonly type: "deno.restore_commit";
}
