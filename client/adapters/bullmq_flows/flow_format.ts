// How a flow is stored (spec/jobs.md §11). A `FlowProducer`'s parent is a timer that is never due,
// and its payload has its data and then a line with its children.

import type { DependencyState, JobEntry } from "@felix/wire";
import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import type { JobOpts } from "../bullmq/bullmq_types.ts";
import { hasFailedLast, type Header, headerOf, jsonOf, stateOf } from "../bullmq/job_format.ts";
import type { SharedQueue } from "../bullmq/shared_queue.ts";

/** The size up to which a payload takes results, and a table one result. */
export const VALUE_BYTES = 6_000_000;

export type QueueOf = (name: string, prefix: string) => SharedQueue;

/** Hears of a parent that was removed because its last child was drained. */
export type OnDrained = (queue: SharedQueue, parent: JobEntry) => Promise<void>;

/** Names a job of a flow. */
export interface Member {
  readonly prefix: string;
  readonly queue: string;
  readonly id: string;
  /** The `markOf` a removed job that had this id before. */
  readonly former?: string | undefined;
}

/** What a child's end means for its parent. */
export interface Outcome {
  /** Absent while the parent waits for it, as for a child that fails without an option for that. */
  outcome?: Exclude<DependencyState, "pending"> | undefined;
  /** Its result as JSON, or the reason of an ignored failure. */
  value?: string | undefined;
  /** Whether the parent starts although other children are pending. */
  endsWait?: boolean | undefined;
}

export interface Child extends Member, Outcome {
  /** The `tagOf` its flow. In a payload it may be absent if that is the parent's flow. */
  readonly tag?: number;
  readonly failsParent?: boolean | undefined;
  /** Set before `job.remove()` takes it, to tell that from a drain. */
  isRemoving?: boolean;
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

/**
 * The inverse of `keyOf`, for `getFlow`. Both a prefix and an id can have colons. As on Redis, they
 * count as the prefix's, unless the id contains that of a scheduler's job.
 */
export function memberOf(key: string): Member {
  const [, qualifiedName = "", id = ""] = /^(.+?:[^:]+):([^:]*repeat:.+:\d{13}[^:]*)$/s.exec(key) ??
    /^(.*):(.*)$/s.exec(key) ?? [];
  return memberIn(qualifiedName, id);
}

/** Names a job by its queue's qualified name, in which only the prefix can have a colon. */
export function memberIn(qualifiedName: string, id: string): Member {
  const colon = qualifiedName.lastIndexOf(":");
  return {
    prefix: qualifiedName.slice(0, Math.max(0, colon)),
    queue: qualifiedName.slice(colon + 1),
    id: String(id),
  };
}

export function parentOf({ opts: { parent } }: Header): Member | undefined {
  return parent ? memberIn(String(parent.queue), parent.id) : undefined;
}

/** A job as its parent names it. */
export function childIn({ prefix, name }: SharedQueue, { id = "", flow }: Header): Child {
  return { prefix, queue: name, id, tag: tagOf(flow) };
}

/** The first 32 bits of a flow's random value. */
export function tagOf(flow: string | undefined): number {
  return parseInt(String(flow).slice(0, 8), 16) >>> 0;
}

/** The reason with which `child` fails its parent. */
export function failureOf(child: Member): string {
  return `child ${keyOf(child)} failed`;
}

/** Whether a parent's payload is small enough to keep its results. */
export function fits(payload: string): boolean {
  return toBytes(payload, "queue.add").length <= VALUE_BYTES;
}

/** Tells a job from the others that have had its id. */
export function markOf({ offset, nonce }: JobEntry): string {
  return `${offset ?? `~${nonce}`}`;
}

export function payloadOf(data: string, family: Family): string {
  return `${data}\n${JSON.stringify(family)}`;
}

/** The data and the children of a parent. */
export function partsOf({ payload = "" }: JobEntry | FlowJob): [data: string, family: Family] {
  const text = typeof payload === "string" ? payload : fromUtf8(payload);
  const [data = "", line = ""] = text.split("\n");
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

/** What the last failure of a child with these options means for its parent. */
export function outcomeOfFailure(opts: JobOpts, reason: string | undefined): Outcome {
  if (opts.failParentOnFailure) return { outcome: "failed" };
  if (opts.continueParentOnFailure) return { outcome: "ignored", value: reason, endsWait: true };
  if (opts.ignoreDependencyOnFailure) return { outcome: "ignored", value: reason };
  return opts.removeDependencyOnFailure ? { outcome: "dropped" } : {};
}

/** What the newest job with a child's id means for the child's parent. */
export function outcomeOf(
  { tag, failsParent, isRemoving }: Child,
  entry: JobEntry | undefined,
): Outcome {
  if (entry === undefined || entry.state === "expired") return {};
  const { flow, opts } = headerOf(entry.block);
  if (entry.block !== undefined && tagOf(flow) !== tag) return { outcome: "removed" };
  if (entry.state === "completed" || entry.removed) {
    const value = entry.result?.length ? fromUtf8(entry.result) : "null";
    return { outcome: "completed", value: entry.result_error === undefined ? value : undefined };
  }
  const isGone = stateOf(entry) === "unknown";
  const hasFailed = entry.state === "dead" || (isGone && !isRemoving && hasFailedLast(entry));
  if (hasFailed && failsParent) return { outcome: "failed" };
  const failure = hasFailed ? outcomeOfFailure(opts, jsonOf(entry).failedReason) : {};
  if (failure.outcome !== undefined) return failure;
  return { outcome: !isGone ? undefined : hasFailed || isRemoving ? "removed" : "drained" };
}
