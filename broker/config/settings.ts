// What one broker process is told at start: the typed object that every other file reads.
// It holds values only. Names, defaults and meanings are in the settings tables; a value here has
// been validated, alone and in combination, before anything is bound.

import type { Values } from "@felix/service";
import type { CLUSTER_SETTINGS, INTERNAL_SETTINGS } from "./table_cluster.ts";
import type { IDENTITY_SETTINGS, LIFECYCLE_SETTINGS, LISTENER_SETTINGS } from "./table_process.ts";
import type { QUOTA_SETTINGS } from "./table_quotas.ts";
import type { GROUP_SETTINGS, STORAGE_SETTINGS } from "./table_storage.ts";
import type { DELIVERY_SETTINGS, LIMIT_SETTINGS, PUBLISH_SETTINGS } from "./table_traffic.ts";

/** What happens to a record that arrives at a full subscriber queue. */
export type QueuePolicy = "drop_new" | "drop_old" | "block";

/** How the brokers of a cluster reach each other (spec/replication.md §4). */
export interface InternalSettings
  extends Omit<Values<typeof INTERNAL_SETTINGS>, "tls" | "leasePolicy" | "transport"> {
  /** PEM files; `null`: the others are not listened to. */
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string } | null;
  /** What its leader alone acknowledges is served only while the control plane hears the broker. */
  readonly isLeaseStrict: boolean;
  /** File by which a test cuts this broker off from others; `null`: none. */
  readonly partitionFile: string | null;
  /** Address that a test lets this broker dial the others from, to know it; `null`: any. */
  readonly dialBind: string | null;
}

/** Everything a broker process is told at start; docs/configuration.md has a line on each. */
export interface BrokerSettings
  extends
    Values<typeof LISTENER_SETTINGS>,
    Values<typeof IDENTITY_SETTINGS>,
    Values<typeof CLUSTER_SETTINGS>,
    Values<typeof STORAGE_SETTINGS>,
    Values<typeof GROUP_SETTINGS>,
    Values<typeof PUBLISH_SETTINGS>,
    Values<typeof LIMIT_SETTINGS>,
    Values<typeof QUOTA_SETTINGS>,
    Values<typeof DELIVERY_SETTINGS>,
    Values<typeof LIFECYCLE_SETTINGS> {
  /** Connections to the other brokers. */
  readonly internal: InternalSettings;
  /** The transport that is tried first with other brokers (spec/replication.md §4.4). */
  readonly internalTransport: "quic" | "tcp";
  /** File by which a test lets the disk fail; `null`: none. */
  readonly storageFaultFile: string | null;
}
