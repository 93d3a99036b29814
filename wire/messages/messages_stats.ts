// A broker's traffic and health, for operators (spec/wire.md §4.11).

/** Asks one broker for its statistics; answered by `deno.broker_stats_info`. */
export interface BrokerStatsMessage {
  /** Message type. */
  readonly type: "deno.broker_stats";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Asks for the list of client connections too. */
  readonly with_connections?: boolean;
}

/** A consumer group that a connection has polled. */
export interface PolledGroup {
  /** Namespace of the stream. */
  readonly namespace: string;
  /** Name of the stream. */
  readonly stream: string;
  /** Name of the group. */
  readonly group: string;
  /** Milliseconds since the latest poll arrived. */
  readonly idle_ms: bigint;
}

/** An authenticated client connection. */
export interface ConnectionEntry {
  /** The client's address. */
  readonly peer: string;
  /** Tenant of its latest token. */
  readonly tenant_id: string;
  /** Subject of its latest token. */
  readonly principal: string;
  /** Milliseconds since it was accepted. */
  readonly age_ms: bigint;
  /** Its open subscriptions and cache watches. */
  readonly subscriptions: number;
  /** The groups of that tenant that it polled most recently. */
  readonly groups: readonly PolledGroup[];
}

/** Statistics of one broker or worker. Counts cover all tenants since it started. */
export interface BrokerStatsInfoMessage {
  /** Message type. */
  readonly type: "deno.broker_stats_info";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The broker that answered; empty outside a cluster. */
  readonly node_id: string;
  /** Milliseconds since it started, on a monotonic clock. */
  readonly uptime_ms: bigint;
  /** Records that clients published. */
  readonly published: bigint;
  /** Records sent to subscribers. */
  readonly delivered: bigint;
  /** Jobs and group records that consumers acknowledged. */
  readonly acknowledged: bigint;
  /** Cache and counter requests. */
  readonly cache_requests: bigint;
  /** Writes refused because the disk was full. */
  readonly full_writes: bigint;
  /** Open logs that refuse writes after an I/O error. */
  readonly failed_logs: number;
  /** Logs in which corruption was found. */
  readonly damaged_logs: number;
  /** Used and available bytes of the data directory's file system, if known. */
  readonly disk_bytes?: bigint;
  /** Available bytes of that file system. */
  readonly disk_free_bytes?: bigint;
  /** The listener whose certificate expires first, if known. */
  readonly certificate_listener?: string;
  /** When that certificate expires, in milliseconds since the Unix epoch. */
  readonly certificate_expires_at_ms?: bigint;
  /** The broker's release. */
  readonly version?: string;
  /** Resident memory of its process. */
  readonly memory_bytes?: bigint;
  /** Open client connections. */
  readonly connection_count?: number;
  /** With `with_connections`: as many as fit, those that have polled a group first. */
  readonly connections?: readonly ConnectionEntry[];
}
