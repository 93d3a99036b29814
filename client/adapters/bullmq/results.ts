// Stores and reads the parts of a completed job that its outcome does not hold: a large result, and
// its progress entry (spec/jobs.md §11). The broker may delete those before the job. Rule: the
// outcome shows which of them existed, so that a read never takes a deleted part for an empty one.

import { JOB_LIMITS, type JobEntry } from "@felix/wire";
import { JobError } from "../../errors/classes.ts";
import type { AckOutcome } from "../../groups/claim_types.ts";
import { fromUtf8, toBytes } from "../../internal/bytes.ts";
import { encodeProgress } from "../../jobs/step_format.ts";
import { changeOf, ChildTable } from "../bullmq_flows/child_table.ts";
import { type Entry, idOf, notesOf } from "./job_format.ts";
import type { SharedQueue } from "./shared_queue.ts";

/** Starts the `result_error` of a job with a large result, which ends with the table's name. */
const ELSEWHERE = "it is larger than 64 KiB; BullMQ reads it from the table ";
const NOT_STORED = "it is larger than 6 MB, or larger than 64 KiB and the broker refused it";
const DELETED = "the broker was short of job memory (FELIX_JOB_MEMORY_BYTES)";
/** Ends the `result` or `result_error` of a job with a progress entry. JSON ignores it. */
const HAS_NOTES = " ";

/** A job with its large result. `lost` is set if a part of the job cannot be read. */
export type WholeEntry = JobEntry & { readonly lost?: JobError };

/** The outcome of a job with the entry `progress`. It has a `resultError` if `json` is large. */
export function outcomeOf(json: string | undefined, progress: Uint8Array | undefined): AckOutcome {
  const mark = hasVisibleNotes(progress) ? HAS_NOTES : "";
  if (json === undefined && mark === "") return { result: undefined };
  const result = toBytes((json ?? "null") + mark, "job.complete");
  if (result.length <= JOB_LIMITS.resultBytes) return { result };
  return { result: undefined, resultError: NOT_STORED + mark };
}

/**
 * Puts `value` into a table, and resolves to the outcome that replaces `outcome`, if it succeeds.
 * Each attempt has a table of its own, so a stalled one cannot replace the job's result.
 */
export async function storeLargeResult(
  queue: SharedQueue,
  offset: bigint,
  value: string,
  outcome: AckOutcome,
): Promise<AckOutcome | undefined> {
  const mark = outcome.resultError?.endsWith(HAS_NOTES) ? HAS_NOTES : "";
  const { prefix, name } = queue;
  const row = changeOf({ prefix, queue: name, id: "result", outcome: "completed", value }, [
    "absent",
  ]);
  if (row.value === undefined) return undefined;
  const table = new ChildTable(queue, `@${crypto.randomUUID()}.${offset}${mark}`);
  try {
    await table.write([row], { offset });
    return { ...outcome, resultError: ELSEWHERE + table.name };
  } catch (error) {
    // A quota or a full disk must not keep the job from completing.
    if (["overloaded", "storage"].includes((error as { code: string }).code)) return undefined;
    throw error;
  }
}

/** Gives `entry` its result, if that is in a table. A lost result gets a placeholder. */
export async function withResult(
  queue: SharedQueue,
  entry: JobEntry | undefined,
): Promise<WholeEntry | undefined> {
  if (entry?.result_error === undefined) return entry;
  let reason = entry.result_error.trimEnd();
  if (reason.startsWith(ELSEWHERE)) {
    const table = new ChildTable(queue, entry.result_error.slice(ELSEWHERE.length));
    const { entries: [row] } = await table.read({ limit: 1, with_values: true });
    if (row?.value !== undefined) return { ...entry, result: row.value };
    reason = DELETED;
  }
  const lost = lostError(entry, "its result is not stored", reason);
  return { ...entry, result: toBytes(JSON.stringify(placeholderOf(lost)), "job.get"), lost };
}

/** Gives `entry` placeholders for its data and progress, if the broker has deleted those. */
export function withNotes(entry: WholeEntry): WholeEntry {
  const lost = lostNotes(entry);
  if (lost === undefined) return entry;
  const placeholder = placeholderOf(lost);
  const notes = { logs: [], progress: placeholder, data: JSON.stringify(placeholder) };
  return { ...entry, progress: encodeProgress(notes), lost };
}

/** The error for a completed job whose progress entry the broker has deleted. */
export function lostNotes(entry: Entry | undefined): JobError | undefined {
  if (entry?.state !== "completed" || entry.progress?.length) return undefined;
  const end = entry.result_error ?? fromUtf8(entry.result?.subarray(-1) ?? new Uint8Array(0));
  if (!end.endsWith(HAS_NOTES)) return undefined;
  return lostError(entry, "its changed data, progress and log were deleted", DELETED);
}

/** Whether a progress entry has more than the counts of starts and stalls. */
function hasVisibleNotes(entry: Uint8Array | undefined): boolean {
  if (!entry?.length) return false;
  const { data, dataId, progress, isParent, logs } = notesOf(entry);
  return (data ?? dataId ?? progress ?? isParent) !== undefined || logs.length > 0;
}

function lostError(entry: Entry, problem: string, reason: string): JobError {
  const message = `job ${idOf(entry)} has completed, but ${problem}: ${reason}`;
  return new JobError("result_unusable", { message, operation: "bullmq" });
}

/** Stands for a lost value in a list or an event, which must not fail for one job. */
function placeholderOf({ message }: JobError): object {
  return { unavailable: message };
}
