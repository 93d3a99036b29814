// A broker's traffic and health, for operators (spec/wire.md §4.11).

import type { WithRequestId } from "./message_fields.ts";

/** Asks one broker for its statistics; answered by `deno.broker_stats_info`. */
export interface BrokerStatsMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.broker_stats";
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
  /** Tenant of the connection's latest token. */
  readonly tenant_id: string;
  /** Subject of the connection's latest token. */
  readonly principal: string;
  /** Milliseconds since the connection was accepted. */
  readonly age_ms: bigint;
  /** Number of the connection's open subscriptions and cache watches. */
  readonly subscriptions: number;
  /** The groups of `tenant_id` that the connection polled most recently. */
  readonly groups: readonly PolledGroup[];
}

/** Statistics of one broker or worker. Counts cover all tenants since it started. */
export interface BrokerStatsInfoMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.broker_stats_info";
  /** The broker that answered; empty outside a cluster. */
  readonly node_id: string;
  /** Milliseconds since the broker started, on a monotonic clock. */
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
  /** Size of the data directory's file system (used plus available bytes), if known. */
  readonly disk_bytes?: bigint;
  /** Available bytes of the data directory's file system. */
  readonly disk_free_bytes?: bigint;
  /** The listener whose certificate expires first, if known. */
  readonly certificate_listener?: string;
  /** When the certificate of `certificate_listener` expires, in Unix milliseconds. */
  readonly certificate_expires_at_ms?: bigint;
  /** The broker's release. */
  readonly version?: string;
  /** Resident memory of the broker's process. */
  readonly memory_bytes?: bigint;
  /** Open client connections. */
  readonly connection_count?: number;
  /**
   * With `with_connections`: as many client connections as fit in the response, starting with those
   * that have polled a group.
   */
  readonly connections?: readonly ConnectionEntry[];
}
