// Rewrites the timer that a `FlowProducer`'s parent is until its wait ends (spec/jobs.md §11).
// Rule: each write is conditional on the revision that was read, so a wait ends only once.

import type { JobEntry } from "@felix/wire";
import { discard, jobContent, TAKEN_MS, untilFired } from "../bullmq/adds.ts";
import { type Header, headerOf } from "../bullmq/job_format.ts";
import type { SharedQueue } from "../bullmq/shared_queue.ts";
import { type Child, failureOf } from "./flow_format.ts";

/** `changed`: another process has written first. `drained`: the parent went with its children. */
export type Ending = "started" | "changed" | "drained";

/** Whether a job is a timer that waits for children. */
export function isWaitingTimer(
  entry: JobEntry | undefined,
): entry is JobEntry & { state: "delayed" } {
  return entry?.state === "delayed" && headerOf(entry.block).waits === true;
}

/** Resolves to false, and changes nothing, if the timer has changed since `entry` was read. */
export async function rewrite(
  queue: SharedQueue,
  entry: JobEntry,
  payload: string,
  due: { readonly at: number } | { readonly delayMs: number },
  changes: Partial<Header> = {},
): Promise<boolean> {
  const options = { id: entry.id!, replace: true, dedupeMs: TAKEN_MS, ...due };
  const link = await queue.link();
  const header = { ...headerOf(entry.block), ...changes };
  const job = {
    ...jobContent(queue, link, payload, header, options),
    if_revision: entry.revision!,
  };
  const [placed] = await link.jobs.add(link.scope, [{ job, to: 0 }], "queue.add", queue.call);
  return !placed!.receipt.duplicate;
}

/** Ends a parent's wait as Redis does after the outcomes of the children `last`. */
export async function endWait(
  queue: SharedQueue,
  entry: JobEntry,
  payload: string,
  last: readonly Child[],
  changes: Partial<Header> = {},
): Promise<Ending> {
  const failed = last.find(({ outcome }) => outcome === "failed");
  if (!failed && last.some((child) => isDrainedFrom(queue, child))) {
    await discard(queue, entry);
    return "drained";
  }
  const isUrgent = last.every(({ outcome }) => outcome === "removed" || outcome === "drained");
  const { delay = 0 } = headerOf(entry.block).opts;
  const delayMs = !isUrgent && delay > 0 ? Number(delay) : 0;
  const next = { ...changes, waits: false, isUrgent, failure: failed && failureOf(failed) };
  if (!await rewrite(queue, entry, payload, { delayMs }, next)) return "changed";
  if (delayMs === 0) await untilFired(queue, { id: entry.id! });
  return "started";
}

/** Whether a last child takes its parent with it, which is in `queue`. */
export function isDrainedFrom({ name, prefix }: SharedQueue, child: Child): boolean {
  return child.outcome === "drained" && child.queue === name && child.prefix === prefix;
}
