// What every connection and stream of one broker shares. Built once by `startBroker`.

import type { Logger } from "@felix/service";
import type { ConnectionEntry, SubscriptionInfo } from "@felix/wire";
import type { BrokerSettings } from "../config/settings.ts";
import type { Catalog } from "../catalog/catalog.ts";
import type { AuthRefusal, TokenVerifier } from "../auth/grants.ts";
import type { SendMemory } from "../memory/send_memory.ts";
import type { BrokerMetrics } from "../metrics/counters.ts";
import type { PublishPipeline } from "../core/mod.ts";
import type { ClusterView } from "./cluster_view.ts";
import type { Forwards } from "./forwarding/forwarder.ts";
import type { WriterPool } from "./output/outbox.ts";
import type { QuickRequest } from "./caches/cache_fast_path.ts";
import type { Quotas } from "./quotas/quotas.ts";
import type { Scans } from "./streams/scans.ts";
import type { TurnQueue } from "./output/turn.ts";

/** Health data about the broker's process, storage and certificates. Absent fields are unknown. */
export interface BrokerHealth {
  readonly version?: string;
  /** The resident memory of the process. */
  readonly memoryBytes?: number;
  /** Writes refused because the disk was full. */
  readonly fullWrites?: number;
  /** Open logs that refuse writes after an I/O error. */
  readonly failedLogs?: number;
  /** Logs in which corruption was found. */
  readonly damagedLogs?: number;
  /** The file system of the data directory. */
  readonly disk?: { readonly bytes: bigint; readonly freeBytes: bigint } | undefined;
  /** The certificate that expires first. */
  readonly certificate?: { readonly listener: string; readonly endMs: number } | undefined;
}

/** The parts of a running broker that its sessions use. */
export interface BrokerContext {
  readonly settings: BrokerSettings;
  readonly catalog: Catalog;
  readonly tokens: TokenVerifier;
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
  readonly pipeline: PublishPipeline;
  /** `null` if no quota is configured. */
  readonly quotas: Quotas | null;
  readonly turn: TurnQueue;
  readonly scans: Scans;
  readonly sending: SendMemory;
  readonly writers: WriterPool;
  /** Scratch object of the cache fast path, valid only within one event-loop turn. */
  readonly quickRequest: QuickRequest;
  /** Monotonic milliseconds. */
  nowMs(): number;
  /** Milliseconds since the Unix epoch. */
  wallMs(): number;
  /** Runs the publish pipeline and schedules a timer for its next deadline. */
  pump(): void;
  /** Logs a storage failure, rate-limited. */
  onStorageFailure(what: string, error: unknown): void;
  /** Counts a refused token and logs it, rate-limited. */
  onAuthRefused(reason: AuthRefusal, remoteAddress: string): void;
  /** A subscription id that no other subscription of this process has. */
  nextSubscriptionId(): bigint;
  /** The subscriptions of all connections, as they are now. */
  subscriptions(): Iterable<SubscriptionInfo>;
  /** Lists the client connections. The list is truncated to a size limit. */
  connections(): ConnectionEntry[];
  /** The state of storage and certificates now. */
  health(): BrokerHealth;
  /** `true` once shutdown began. */
  draining(): boolean;
  /** The address given to clients in topology responses; `null` if none is configured. */
  readonly advertisedAddress: string | null;
  /** Shard ownership; `null` for a standalone broker, which serves everything. */
  readonly cluster: ClusterView | null;
  /** Forwards requests to other brokers; `null`: clients are redirected instead. */
  readonly forwards: Forwards | null;
}
