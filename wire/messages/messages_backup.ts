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
  /** Of the stream or cache; absent if it has none. */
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
  /** In a snapshot that continues a backup: where that ends, and the pages begin. */
  readonly first?: bigint;
}

/** The end of what a backup already has of a log. */
export interface HeldLog {
  /** Which log of the shard. */
  readonly log: "streams" | "groups" | "dead-letters" | "caches" | "counters";
  /** Offset after the last record that it has. */
  readonly next: bigint;
  /** Of that record, as the broker reported it. */
  readonly fingerprint: number;
}

/** Asks what there is to back up; answered by `deno.backup_catalog`. */
export interface BackupListMessage {
  /** Tells the messages apart. */
  readonly type: "deno.backup_list";
}

/** What a broker serves. */
export interface BackupCatalogMessage {
  /** Tells the messages apart. */
  readonly type: "deno.backup_catalog";
  /** JSON, as `GET /v1/backup` responds. Absent in a cluster, where that route is the source. */
  readonly document?: string;
}

/** Takes a snapshot of a shard that this broker leads; answered by `deno.backup_opened`. */
export interface BackupOpenMessage {
  /** Tells the messages apart. */
  readonly type: "deno.backup_open";
  /** The shard. */
  readonly shard: BackupShard;
  /** What need not be sent again, if the logs still continue it. */
  readonly held: readonly HeldLog[];
}

/** The logs of a snapshot, in the order in which they are sent. */
export interface BackupOpenedMessage {
  /** Tells the messages apart. */
  readonly type: "deno.backup_opened";
  /** Those that have ever had a record. */
  readonly logs: readonly BackupLog[];
}

/** Asks for the next page of a snapshot; answered by a frame of records, or `ok` at the end. */
export interface BackupReadMessage {
  /** Tells the messages apart. */
  readonly type: "deno.backup_read";
}

/** Begins to restore a shard on this broker; answered by `ok`. */
export interface RestoreOpenMessage {
  /** Tells the messages apart. */
  readonly type: "deno.restore_open";
  /** The shard. */
  readonly shard: BackupShard;
  /** How many bytes of records will follow. */
  readonly bytes?: bigint;
}

/** Announces a log, whose records follow; not answered. */
export interface RestoreLogMessage {
  /** Tells the messages apart. */
  readonly type: "deno.restore_log";
  /** The log. */
  readonly log: BackupLog;
}

/** Installs the logs that were sent; answered by `ok` once they are fsynced. */
export interface RestoreCommitMessage {
  /** Tells the messages apart. */
  readonly type: "deno.restore_commit";
}
