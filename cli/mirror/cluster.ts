// What a stream mirror needs of a cluster and of time (spec/mirror.md). The rest of this folder
// reaches neither in any other way, so a simulation can replace both. Failures are the client's
// errors; `client_cluster.ts` is the implementation for a real cluster.

import type { StreamRecord } from "@felix/wire";
import { FelixError } from "@felix/client";
import type { GroupPosition, StreamRouting } from "@felix/client";

/** The next offset to read or write, and the log that it belongs to; `""` accepts any log. */
export interface Place {
  readonly next: number;
  readonly logId: string;
}

/** Limits of a page. It has one record even if that is larger than `maxBytes`. */
export interface PageLimits {
  readonly maxRecords: number;
  readonly maxBytes: number;
  /** The offset at which to end, exclusive. */
  readonly end?: number | undefined;
  /** Subject filters. A page may then advance without a record. */
  readonly subjects?: readonly string[] | undefined;
}

/** Stored records, and the place at which the next page begins. */
export interface Page extends Place {
  readonly records: readonly StreamRecord[];
}

/** A shard's end, and its newest record if it has one. */
export interface Tail extends Place {
  readonly record: StreamRecord | undefined;
}

/** Records to append: a payload and an encoded key and headers for each. */
export interface Batch {
  readonly payloads: readonly Uint8Array[];
  readonly blocks: readonly Uint8Array[];
}

/**
 * One shard of a stream. A call with a `Place` fails as `isRecreated` if the place is of an earlier
 * stream, and with `cursor_in_future` if the log has lost records before the place.
 */
export interface ShardLog {
  /** The lowest offset that can be read. */
  oldest(): Promise<number>;
  /** @throws {CursorError} `cursor_too_old`: the records at `from` were removed */
  read(from: Place, limits: PageLimits): Promise<Page>;
  /** The end, and the newest record at or after `from`. */
  tail(from?: Place): Promise<Tail>;
  /** @throws {OffsetMismatchError} the shard does not end at `at` */
  append(at: Place, batch: Batch): Promise<void>;
  /** Resolves when there may be a record from `next` on, and at the latest after `maxMs`. */
  waitForRecord(next: number, maxMs: number): Promise<void>;
}

/** The first unfinished offset by shard; a shard without a position is absent. */
export type Offsets = Readonly<Record<number, number>>;

/** A consumer group's position. */
export interface GroupOffsets {
  readonly name: string;
  readonly next: Offsets;
}

/** A consumer group's position and settings. */
export interface Group extends GroupOffsets {
  readonly ordered?: true | "shard" | undefined;
  readonly subjects?: readonly string[] | undefined;
  /** Its dead letters, with those redriven ones that the counts reveal. They are not copied. */
  readonly deadLetters?: number | undefined;
}

/** The groups of a stream that the credential may read. */
export interface Groups {
  readonly groups: readonly Group[];
  /** `null` if they cannot all be listed at present. */
  readonly kafkaGroups: readonly GroupOffsets[] | null;
  /** Whether the credential may not read every group. */
  readonly isPartial: boolean;
}

/** A property of a source because of which its mirror lacks something, or may stop. */
export type Caveat = "commits" | "leader_consistency" | "maybe_leader_consistency";

/** A stream, at either end of a mirror. Its calls end when the signal that it was given fires. */
export interface MirrorStream {
  /** @throws {NotFoundError} */
  routing(): Promise<StreamRouting>;
  /** Creates the stream with the cluster's defaults, unless it exists. */
  create(shards: number): Promise<StreamRouting>;
  shard(index: number): ShardLog;
  groups(): Promise<Groups>;
  /** Starts a group at its position, in the shards in which it has none yet. */
  startGroup(group: Group): Promise<readonly GroupPosition[]>;
  caveats(shards: number): Promise<readonly Caveat[]>;
}

/** The saved values of a cluster's mirrors, by the name of the target. */
export interface SavedValues {
  names(): Promise<string[]>;
  get(name: string): Promise<{ readonly text: string; readonly version: bigint } | null>;
  /** Resolves to false if the value does not have that version. */
  putIf(name: string, text: string, version: bigint | "absent"): Promise<boolean>;
}

/** A cluster, at either end of a mirror. */
export interface MirrorCluster {
  stream(name: string, signal?: AbortSignal): MirrorStream;
  readonly saved: SavedValues;
}

/** Time and randomness. */
export interface Clock {
  /** Unix time. */
  nowMs(): number;
  /** Resolves after `ms`, or as soon as `signal` has fired. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  /** A number from 0 up to 1. */
  random(): number;
}

/** The clock of this process. */
export const SYSTEM_CLOCK: Clock = {
  nowMs: () => Date.now(),
  random: () => Math.random(),
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      if (signal.aborted) return resolve();
      const wake = (): void => {
        clearTimeout(timer);
        signal.removeEventListener("abort", wake);
        resolve();
      };
      const timer = setTimeout(wake, ms);
      signal.addEventListener("abort", wake);
    }),
};

/** Whether `error` is a failure of the client with this code. */
export function hasCode(error: unknown, code: string): error is FelixError {
  return error instanceof FelixError && error.code === code;
}

/** Whether `error` reports that a place is of a stream that was since recreated or restored. */
export function isRecreated(error: unknown): boolean {
  return error instanceof FelixError && error.detail?.["reason"] === "recreated";
}
