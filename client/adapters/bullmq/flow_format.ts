// How a flow is stored (spec/jobs.md §11). A parent is a timer that is never due, and its payload
// has its data and then a line with its children. Rule: one conditional write stores the outcome of
// a child and, if that was the last, makes the parent due.

import type { JobEntry } from "@felix/wire";
import { fromUtf8 } from "../../internal/bytes.ts";
import { hasFailedLast, type Header, headerOf, stateOf } from "./job_format.ts";
import type { SharedQueue } from "./shared_queue.ts";

/** Parents are due after this Unix time, in the year 2920. */
export const NEVER_MS = 30_000_000_000_000;

export type QueueOf = (name: string, prefix: string) => SharedQueue;

/** Names a job of a flow. */
export interface Member {
  readonly prefix: string;
  readonly queue: string;
  readonly id: string;
  /** The `markOf` a removed job that had this id before. */
  readonly former?: string | undefined;
}

export interface Child extends Member {
  readonly failsParent?: boolean | undefined;
  /** Set before `job.remove()` takes it, to tell that from a drain. */
  isRemoving?: boolean;
  /** Absent while the parent waits for it, as for a failed child without `failsParent`. */
  outcome?: "completed" | "failed" | "removed" | "drained" | undefined;
  /** Its result, as JSON. */
  value?: string | undefined;
}

/** A job that is ready to be added. */
export interface FlowJob extends Member {
  readonly header: Header;
  readonly payload: string;
}

/** The second line of a parent's payload. */
export interface Family {
  readonly children: Child[];
  /** The other jobs of the call that added it, until all of them are stored. */
  unadded?: readonly FlowJob[] | undefined;
}

/** BullMQ's key of a job. */
export function keyOf({ prefix, queue, id }: Member): string {
  return `${prefix}:${queue}:${id}`;
}

/** Only a prefix can have a colon, since the ids of a flow must not. */
export function memberOf(key: string): Member {
  const parts = key.split(":");
  const [queue = "", id = ""] = parts.splice(-2);
  return { prefix: parts.join(":"), queue, id };
}

/** Tells a job from the others that have had its id. */
export function markOf({ offset, nonce }: JobEntry): string {
  return `${offset ?? `~${nonce}`}`;
}

export function payloadOf(data: string, family: Family): string {
  return `${data}\n${JSON.stringify(family)}`;
}

/** The data and the children of a parent. */
export function partsOf({ payload }: JobEntry): [data: string, family: Family] {
  const [data = "", line = ""] = fromUtf8(payload ?? new Uint8Array(0)).split("\n");
  try {
    const family: Family = JSON.parse(line);
    if (family.children.every(({ id }) => typeof id === "string")) return [data, family];
  } catch {
    // Any producer can write a payload.
  }
  return [data, { children: [] }];
}

/** The newest job with the id of `member`, unless that has not been added. */
export async function lookUp(queueOf: QueueOf, member: Member): Promise<JobEntry | undefined> {
  const entry = await queueOf(member.queue, member.prefix).find(member.id);
  return entry && markOf(entry) !== member.former ? entry : undefined;
}

/** What a job of `flow` means for its parent. */
export function outcomeOf(
  { failsParent, isRemoving }: Child,
  entry: JobEntry | undefined,
  flow: string | undefined,
): Pick<Child, "outcome" | "value"> {
  if (entry === undefined || entry.state === "expired") return {};
  if (entry.block !== undefined && headerOf(entry.block).flow !== flow) {
    return { outcome: "removed" };
  }
  if (entry.state === "completed" || entry.removed) {
    const value = entry.result?.length ? fromUtf8(entry.result) : "null";
    return { outcome: "completed", value: entry.result_error === undefined ? value : undefined };
  }
  const isGone = stateOf(entry) === "unknown";
  const hasFailed = entry.state === "dead" || (isGone && !isRemoving && hasFailedLast(entry));
  if (hasFailed && failsParent) return { outcome: "failed" };
  return { outcome: !isGone ? undefined : hasFailed || isRemoving ? "removed" : "drained" };
}
