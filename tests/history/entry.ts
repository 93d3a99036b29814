// The entries of a history (spec/cluster-tests.md §4.2): client calls and their results, final
// logs, and leaderships. Every value is written once, so it identifies its call. All times come
// from one clock.

/** A call's outcome: `fail` means it had no effect, `unknown` that it may still take effect. */
export type Outcome = "ok" | "fail" | "unknown";

export interface Call {
  /** The calling client. An idempotent producer counts as its own client. */
  readonly client: string;
  /** The stream or cache. */
  readonly object: string;
  readonly invokedMs: number;
  /** When the call returned or timed out. */
  readonly completedMs: number;
  readonly outcome: Outcome;
}

/** A record as a client read it. */
export interface SeenRecord {
  readonly offset: number;
  readonly value: string;
  /** Number of offsets directly before this record that the broker reported as empty. */
  readonly skippedBefore?: number;
}

/** One record published, or one event committed. */
export interface Append extends Call {
  readonly kind: "append";
  readonly value: string;
  /** The shard (and `offset`) that the ack named; absent if the client does not know it. */
  readonly shard?: number;
  readonly offset?: number;
  /** The sequence number on this shard, if an idempotent producer sent the record. */
  readonly sequence?: number;
  /** Set for a commit, which also stored `value` as the state of this key. */
  readonly stateKey?: string;
}

/** One read of a range of a log. */
export interface Read extends Call {
  readonly kind: "read";
  readonly shard: number;
  readonly records: readonly SeenRecord[];
}

/** Records delivered to a subscriber. One client's deliveries are one session, even if resumed. */
export interface Delivered extends Call {
  readonly kind: "handed";
  readonly shard: number;
  readonly records: readonly SeenRecord[];
  /** Offset at which this delivery must start; if absent, right after the previous record. */
  readonly from?: number;
  /** Whether the broker reported that it dropped records before this delivery. */
  readonly lagged?: boolean;
}

/** The committed state of a key. */
export interface StateRead extends Call {
  readonly kind: "state";
  readonly shard: number;
  readonly key: string;
  /** `null`: never written. */
  readonly value: string | null;
  /** Offset of the commit that wrote the value. */
  readonly version: number | null;
}

/** A value written to a cache. */
export interface Put extends Call {
  readonly kind: "put";
  readonly key: string;
  readonly value: string;
}

/** A value read from a cache; `null`: absent. */
export interface Get extends Call {
  readonly kind: "get";
  readonly key: string;
  readonly value: string | null;
}

/** An increment of a counter by one. */
export interface Add extends Call {
  readonly kind: "add";
  readonly key: string;
  /** The counter's value that the add returned. */
  readonly sum?: number;
}

/** A counter read; `null`: absent. */
export interface Count extends Call {
  readonly kind: "count";
  readonly key: string;
  readonly sum: number | null;
}

export interface GroupCall extends Call {
  readonly shard: number;
  readonly group: string;
  /** The broker that responded; absent if the client does not know. */
  readonly broker?: string;
}

/** A record claimed by a consumer. */
export interface Claim {
  readonly offset: number;
  /** The delivery count, from 1; absent if the client does not report it. */
  readonly attempt?: number;
  readonly value?: string;
}

/** A poll for records. A failed one may still have claimed some. */
export interface Poll extends GroupCall {
  readonly kind: "poll";
  readonly claims: readonly Claim[];
}

/**
 * A consumer's action on a claim; `extend` changes its expiry. Discarding a dead letter counts as
 * an ack.
 */
export interface Settle extends GroupCall {
  readonly kind: "settle";
  readonly how: "ack" | "nack" | "extend";
  readonly offset: number;
}

/** A call that makes a group redeliver: an operator's seek, or a retry of dead letters. */
export interface Reposition extends GroupCall {
  readonly kind: "reposition";
}

/** A group's reported position: all records below `cursor` are finished. */
export interface Describe extends GroupCall {
  readonly kind: "describe";
  readonly cursor: number;
}

/** The whole list of a group's dead letters. */
export interface DeadLetters extends GroupCall {
  readonly kind: "dead letters";
  readonly offsets: readonly number[];
}

/** A shard's log after all faults have ended, complete from `base` up to but excluding `end`. */
export interface FinalLog {
  readonly kind: "log";
  readonly object: string;
  readonly shard: number;
  readonly base: number;
  readonly end: number;
}

export interface FinalRecord extends SeenRecord {
  readonly kind: "record";
  readonly object: string;
  readonly shard: number;
}

/** A broker became the leader of a shard. */
export interface Leadership {
  readonly kind: "leadership";
  readonly object: string;
  readonly shard: number;
  readonly broker: string;
  readonly generation: number;
  /** The new leader did not serve the shard before this time. */
  readonly assignedMs: number;
  /** By this time the new leader was serving, and the previous leader had stopped. */
  readonly openedMs: number;
}

export interface GroupSettings {
  readonly kind: "group";
  readonly object: string;
  readonly shard: number;
  readonly group: string;
  /** Offset of the first record that the group delivers. */
  readonly start: number;
  readonly visibilityMs: number;
  /** Number of deliveries after which a record is dead-lettered; `null` means never. */
  readonly maxAttempts: number | null;
  /** After the last fault, consumers polled until the queue was empty. */
  readonly drained: boolean;
}

/** A stream or cache with `Leader` consistency, which may lose acknowledged writes. */
export interface LeaderOnly {
  readonly kind: "leader only";
  readonly object: string;
}

export type Operation =
  | Append
  | Read
  | Delivered
  | StateRead
  | Put
  | Get
  | Add
  | Count
  | Poll
  | Settle
  | Reposition
  | Describe
  | DeadLetters;

/** One line of a history. */
export type Entry =
  | Operation
  | FinalLog
  | FinalRecord
  | Leadership
  | GroupSettings
  | LeaderOnly;

/** All entries of a run; one client's calls are in order of completion. */
export type History = readonly Entry[];
