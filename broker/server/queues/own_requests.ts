// What the caller of `queue.request` may do without a permission on the group (spec/jobs.md §6).
// Rule: tokens share subjects and offsets can be counted, so only a job's unguessable id reaches
// it, and the response tells no more than how the job ended.

import { JOB_LIMITS, type JobEntry, type JobGetMessage, type Message } from "@felix/wire";
import { createHash } from "node:crypto";
import type { JobReference } from "../../core/mod.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { Refusal } from "../refusal.ts";
import type { JournalCall, JournalRow } from "../request_types.ts";

const OWNER_BYTES = 16;

type Row = JournalRow<Message>;

/** What a job's terms store of the principal that awaits it in `group`. */
export function ownerOf({ grants }: ClientInfo, group: string | undefined): Uint8Array {
  const hash = createHash("sha256").update(JSON.stringify([grants.subject, group]));
  return hash.digest().subarray(0, OWNER_BYTES);
}

/**
 * The row for a caller that lacks its permissions: `denial`, unless the jobs are its own. A caller
 * that `mayRead` the group can look up the id at any offset, so it may also name a job by offset.
 */
export function forOwner(row: Row, denial: Refusal, mayRead: boolean): Row {
  const handle: Row["handle"] = async (request, call) => {
    const jobs = referencesOf(request);
    if (jobs.length > JOB_LIMITS.waitBatch || !("group" in request)) return denial;
    if (!mayRead && jobs.some((job) => typeof job === "number")) return denial;
    if (!await awaitsAll(jobs, request.group, call)) return denial;
    if (mayRead) return await row.handle(request, call);
    return outcomesOnly(await row.handle(withoutDetails(request), call));
  };
  return { ...row, createsNoGroup: true, handle };
}

/** @throws {StorageError} */
async function awaitsAll(
  jobs: readonly JobReference[],
  group: string | undefined,
  { client, groups }: JournalCall,
): Promise<boolean> {
  const own = ownerOf(client, group);
  for (const job of jobs) {
    const owner = await groups.queries.ownerOf(job);
    if (!own.every((byte, at) => byte === owner?.[at])) return false;
  }
  return true;
}

function referencesOf(request: Message): JobReference[] {
  if (request.type === "deno.job_wait") {
    const { offsets, ids, nonces } = request;
    return [
      ...offsets.map(Number),
      ...ids.map((id, at) => ({ id, request: nonces?.[at] || undefined })),
    ];
  }
  const { id = "", offset, nonce } = request as JobGetMessage;
  return [offset === undefined ? { id, request: nonce } : Number(offset)];
}

/** Makes a lookup neither read the job's steps nor return early for its progress. */
function withoutDetails(request: Message): Message {
  if (request.type !== "deno.job_get") return request;
  const { with_steps: _steps, progress_version: _version, ...rest } = request;
  return rest;
}

function outcomesOnly(answer: Message | Refusal): Message | Refusal {
  if (!("type" in answer)) return answer;
  if (answer.type === "deno.job_page" || answer.type === "deno.job_waited") {
    return { ...answer, jobs: answer.jobs.map(outcomeOf) };
  }
  if (answer.type !== "deno.job_changed") return answer;
  return { type: answer.type, request_id: answer.request_id, found: answer.found };
}

function outcomeOf({ state, parked, removed, result, result_error, reason }: JobEntry): JobEntry {
  return {
    state,
    priority: 0,
    attempts: 0,
    ...parked && { parked },
    ...removed && { removed },
    ...result && { result },
    ...result_error !== undefined && { result_error },
    ...reason !== undefined && { reason },
  };
}
