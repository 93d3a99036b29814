// The typed settings object of a broker process. It holds values only; names, defaults and
// descriptions are in the settings tables. Values are validated, individually and in combination,
// before anything is bound.

import type { Values } from "@felix/service";
import type { CLUSTER_SETTINGS, INTERNAL_SETTINGS } from "./table_cluster.ts";
import type { KAFKA_SETTINGS } from "./table_kafka.ts";
import type { IDENTITY_SETTINGS, LIFECYCLE_SETTINGS, LISTENER_SETTINGS } from "./table_process.ts";
import type { QUOTA_SETTINGS } from "./table_quotas.ts";
import type { GROUP_SETTINGS, STORAGE_SETTINGS } from "./table_storage.ts";
import type { DELIVERY_SETTINGS, LIMIT_SETTINGS, PUBLISH_SETTINGS } from "./table_traffic.ts";

/** What happens to a record that arrives at a full subscriber queue. */
export type QueuePolicy = "drop_new" | "drop_old" | "block";

/** How the brokers of a cluster reach each other (spec/replication.md §4). */
export interface InternalSettings
  extends Omit<Values<typeof INTERNAL_SETTINGS>, "tls" | "leasePolicy" | "transport"> {
  /** Paths of the PEM files; `null` disables the peer listener. */
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string } | null;
  /** Shards with `Leader` consistency are served only while the control plane lease is valid. */
  readonly isLeaseStrict: boolean;
  /** Test only: file that lists the brokers to partition this one from; `null` if none. */
  readonly partitionFile: string | null;
  /** Test only: source address for peer connections, to identify this broker; `null` for any. */
  readonly dialBind: string | null;
}

/** The settings of the Kafka listener, which is off while `listen` is `null`. */
export type KafkaSettings = Values<typeof KAFKA_SETTINGS>;

/** All settings of a broker process; docs/reference/configuration.md describes each. */
export interface BrokerSettings
  extends
    Omit<Values<typeof LISTENER_SETTINGS>, "quicListener" | "metricsTokenOnLoopback">,
    Values<typeof IDENTITY_SETTINGS>,
    Values<typeof CLUSTER_SETTINGS>,
    Omit<Values<typeof STORAGE_SETTINGS>, "compactionFollowsWrites" | "fsyncMode">,
    Values<typeof GROUP_SETTINGS>,
    Values<typeof PUBLISH_SETTINGS>,
    Values<typeof LIMIT_SETTINGS>,
    Values<typeof QUOTA_SETTINGS>,
    Omit<Values<typeof DELIVERY_SETTINGS>, "memoryBytes" | "streamMemoryBytes" | "keyMemoryBytes">,
    Values<typeof LIFECYCLE_SETTINGS> {
  /** Whether clients can connect over QUIC; absent: `on`. */
  readonly quicListener?: "auto" | "on" | "off";
  /** Whether metrics with names need a token even if all listeners are on loopback; absent: no. */
  readonly metricsTokenOnLoopback?: boolean;
  /** When records are fsynced. The setting's value `shared` is `on_commit` with `sharesFsync`. */
  readonly fsyncMode: "none" | "periodic" | "on_commit";
  /** Whether the small appends of many shards share one fsync in mode `on_commit`. */
  readonly sharesFsync?: boolean;
  /** Whether compaction may exceed its throttle to keep up with puts; absent: no. */
  readonly compactionFollowsWrites?: boolean;
  /** The memory of the broker with all its workers; absent: unlimited. */
  readonly memoryBytes?: number;
  /** The budgets that share `memoryBytes`, and so may get less than their size; absent: none. */
  readonly sharedBudgets?: readonly ("jobs" | "keys" | "caches" | "streams")[];
  /** Memory for the recent records of all durable streams; absent: unlimited. */
  readonly streamMemoryBytes?: number;
  /** Memory for the keys of durable caches and counters; absent: unlimited. */
  readonly keyMemoryBytes?: number;
  readonly kafka: KafkaSettings;
  /** Connections to the other brokers. */
  readonly internal: InternalSettings;
  /** The transport that is tried first with other brokers (spec/replication.md §4.4). */
  readonly internalTransport: "quic" | "tcp";
  /** Test only: file that injects disk faults; `null` if none. */
  readonly storageFaultFile: string | null;
}
