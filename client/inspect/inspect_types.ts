// What one broker tells an operator of a shard and of its subscribers (spec/wire.md §4.11). Words
// are the broker's own, and a newer one may have more of them.

import type { CallOptions } from "../types.ts";

/** Whom to ask, and about whose streams. */
export interface InspectOptions extends CallOptions {
  /** Address of the broker to ask, as `host:port`; default: the entry broker. */
  readonly broker?: string;
  /** Any tenant; default: the client's for a shard, all for subscriptions. */
  readonly tenant?: string;
  /** Default: the client's for a shard, all for subscriptions. */
  readonly namespace?: string;
}

/** Which subscriptions to tell; what is left out does not narrow them. */
export interface InspectSubscriptionsOptions extends InspectOptions {
  /** Name of their stream. */
  readonly stream?: string;
  /** Index of their shard. */
  readonly shard?: number;
  /** Subject of their token. */
  readonly principal?: string;
  /** Only those that have lost events. */
  readonly dropping?: boolean;
}

/** Another broker's copy, as the leader sees it. */
export interface InspectedReplica {
  /** Its broker. */
  readonly nodeId: string;
  /** `follower`, or `learner` while it counts for no majority. */
  readonly role: string;
  /** `shipping`, `copying`, `stalled` or `halted`. */
  readonly state: string;
  /** Records that it lacks. */
  readonly lag: bigint | null;
  /** Why it cannot go on. */
  readonly halted: string | null;
}

/** A shard as one broker sees it; `null` is what does not apply. */
export interface InspectedShard {
  /** The broker that answered; empty outside a cluster. */
  readonly nodeId: string;
  /** Width of the stream or cache. */
  readonly shards: number;
  /** `leader`, `follower` or `none`. */
  readonly role: string;
  /** How far it is as the leader: `active` when all is well. */
  readonly phase: string;
  /** Whether it serves the shard to clients. */
  readonly serving: boolean;
  /** Why it does not, in a word. */
  readonly reason: string | null;
  /** The same for people. */
  readonly detail: string | null;
  /** Who leads, as far as it knows. */
  readonly leader: string | null;
  /** The generation that it goes by. */
  readonly generation: bigint | null;
  /** Offset of its next record. */
  readonly tail: bigint | null;
  /** One past the last record that it knows to be kept as promised. */
  readonly committed: bigint | null;
  /** The other copies, where it leads. */
  readonly copies: readonly InspectedReplica[];
}

/** A subscription to one shard of a stream. */
export interface InspectedSubscription {
  /** Tenant of the stream. */
  readonly tenant: string;
  /** Its namespace. */
  readonly namespace: string;
  /** Its name. */
  readonly stream: string;
  /** Index of the shard. */
  readonly shard: number;
  /** Subject of the subscriber's token. */
  readonly principal: string | null;
  /** Where it connects from. */
  readonly address: string | null;
  /** What a full queue does: `block`, `drop_new` or `drop_old`. */
  readonly policy: string;
  /** Batches in its queue. */
  readonly depth: number;
  /** Batches that fit. */
  readonly capacity: number;
  /** Events that it has lost. */
  readonly dropped: bigint;
  /** Offset of the last event that was sent to it; `null`: none was. */
  readonly position: bigint | null;
  /** Offset of the shard's next record. */
  readonly tail: bigint;
  /** Milliseconds since it began. */
  readonly ageMs: number;
}

/** Traffic and health of one broker or worker. Counts are over all tenants, since it started. */
export interface InspectedBroker {
  /** The broker that answered; empty outside a cluster. */
  readonly nodeId: string;
  /** Milliseconds since it started. Divide the change of a count by the change of this. */
  readonly uptimeMs: number;
  /** Records that clients published. */
  readonly published: number;
  /** Records sent to subscribers. */
  readonly delivered: number;
  /** Jobs and group records that consumers acknowledged. */
  readonly acknowledged: number;
  /** Cache and counter requests. */
  readonly cacheRequests: number;
  /** Writes refused because the disk was full. */
  readonly fullWrites: number;
  /** Open logs that refuse writes after an I/O error. */
  readonly failedLogs: number;
  /** Logs in which corruption was found. */
  readonly damagedLogs: number;
  /** The file system of its data directory; `null` if it has none or cannot measure it. */
  readonly disk: { readonly bytes: number; readonly freeBytes: number } | null;
  /** Its certificate that expires first; `null` if it does not say. */
  readonly certificate: { readonly listener: string; readonly expiresAt: Date } | null;
}

/** An operator's questions to one broker. They need the right `node.view:cluster:*`. */
export interface Inspector {
  /** The broker's traffic and health. @throws {AuthError} @throws {UnsupportedError} */
  broker(options?: Omit<InspectOptions, "tenant" | "namespace">): Promise<InspectedBroker>;
  /** How a shard is. @throws {AuthError} @throws {NotFoundError} @throws {UnsupportedError} */
  shard(
    kind: "stream" | "cache",
    name: string,
    shard: number,
    options?: InspectOptions,
  ): Promise<InspectedShard>;
  /** Who subscribes there, by stream and shard. @throws {AuthError} @throws {UnsupportedError} */
  subscriptions(options?: InspectSubscriptionsOptions): Promise<InspectedSubscription[]>;
}
