// The tables in which jobs count the jobs that they wait for (spec/jobs.md §12).

import type { AboutGroup, WithRequestId } from "./message_fields.ts";

/** What has become of a dependency. The broker interprets only `pending` and `failed`. */
export type DependencyState =
  | "pending"
  | "completed"
  | "failed"
  | "ignored"
  | "dropped"
  | "removed"
  | "drained";

/** A state that a change may replace. */
export type ReplacedState = DependencyState | "absent";

/** A job that another job depends on. `source` and `id` name it within its table. */
export interface Dependency {
  /** The queue of the job, in the client's spelling. */
  readonly source: string;
  /** The id of the job. */
  readonly id: string;
  /** Tells the job from others that have had its id. */
  readonly tag: number;
  /** Its state. */
  readonly state: DependencyState;
  /** The client's bytes, such as a result. */
  readonly value?: Uint8Array;
}

/** A conditional write of one dependency. */
export interface DependencyChange extends Dependency {
  /** The states that it replaces. A dependency with another `tag` counts as `absent`. */
  readonly from: readonly ReplacedState[];
  /** Makes a waiting table ready, although other dependencies are pending. */
  readonly ends_wait?: boolean;
}

/** A stored dependency. */
export interface DependencyEntry extends Dependency {
  /** The name of its table. */
  readonly table: string;
  /** Its place in the table, which never changes. */
  readonly index: number;
  /** Rises with each write in the shard. */
  readonly version: bigint;
}

/** How many dependencies of a table are in one state. */
export interface DependencyCount {
  /** The state. */
  readonly state: DependencyState;
  /** At least 1. */
  readonly count: number;
}

/** A queue with pending dependencies. */
export interface DependencySource {
  /** The queue, in the client's spelling. */
  readonly source: string;
  /** Changes when it gains a pending dependency. */
  readonly revision: string;
}

/** Changes a table of dependencies; answered by `deno.dependency_page`. */
export interface DependencyWriteMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.dependency_write";
  /** The name of the table. */
  readonly table: string;
  /** Creates the table, if it is missing, for the job with this id. */
  readonly id?: string;
  /** Creates the table, if it is missing, for the job at this offset. */
  readonly offset?: bigint;
  /** At most 1,024 changes, which apply in order. */
  readonly changes: readonly DependencyChange[];
  /** What to do after the changes. */
  readonly action?: "wait" | "release" | "delete";
}

/** Reads a page of a table, by index; answered by `deno.dependency_page`. */
export interface DependencyReadMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.dependency_read";
  /** The name of the table. */
  readonly table: string;
  /** The first index. */
  readonly start: number;
  /** Maximum entries; 0 only counts. */
  readonly limit: number;
  /** Reads only the dependencies in this state. */
  readonly state?: DependencyState;
  /** Includes the values. */
  readonly with_values?: boolean;
}

/** The state of a table, and the entries that were read. */
export interface DependencyPageMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.dependency_page";
  /** A table is `ready` if its job waits, and no longer has to. */
  readonly status: "missing" | "idle" | "waiting" | "ready";
  /** The number of dependencies by state. States without dependencies are omitted. */
  readonly counts: readonly DependencyCount[];
  /** At most 1,024 entries, or about 1 MiB. */
  readonly entries: readonly DependencyEntry[];
  /** The `start` of the next page; absent after the last. */
  readonly next?: number;
}

/** Finds the unfinished work of a group's tables; answered by `deno.dependency_survey`. */
export interface DependencyScanMessage extends AboutGroup, WithRequestId {
  /** Message type. */
  readonly type: "deno.dependency_scan";
  /** Lists the pending dependencies of this source, oldest first. */
  readonly source?: string;
  /** The `next` of the previous page. */
  readonly after?: bigint;
}

/** The answer to `deno.dependency_scan`. With a `source`, it has only `entries` and `next`. */
export interface DependencySurveyMessage extends WithRequestId {
  /** Message type. */
  readonly type: "deno.dependency_survey";
  /** The names of up to 1,024 ready tables. */
  readonly ready: readonly string[];
  /** The sources with pending dependencies. */
  readonly sources: readonly DependencySource[];
  /** Pending dependencies, without their values. */
  readonly entries: readonly DependencyEntry[];
  /** Continues `sources` or `entries`; absent after the last page. */
  readonly next?: bigint;
}
