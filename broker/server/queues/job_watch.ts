// Tells a worker that a value was sent to one of its running jobs (spec/jobs.md §8). Rule: the
// broker keeps no state for a worker; the request says how many entries the worker knows.

import { JOB_LIMITS, type JobWatchMessage } from "@felix/wire";
import type { JournalCall, Reply } from "../request_types.ts";
import { check } from "./job_requests.ts";

/** Bytes charged for a pending `deno.job_watch`. */
export function watchBytes({ offsets }: JobWatchMessage): number {
  return 1024 * offsets.length;
}

export async function watchJobs(request: JobWatchMessage, call: JournalCall): Reply {
  const { offsets, entries, wait_ms, request_id } = request;
  const { groups, stopWaiting } = call;
  const isValid = offsets.length > 0 && offsets.length <= JOB_LIMITS.waitBatch;
  check(isValid ? null : `watch 1 to ${JOB_LIMITS.waitBatch} jobs`);
  check(entries.length === offsets.length ? null : "give a number of entries for each job");
  const jobs = offsets.map((offset, at) => ({ offset: Number(offset), entries: entries[at]! }));
  const group = groups.group(request.group);
  const counts = await groups.queries.watchEntries(group, jobs, wait_ms, stopWaiting);
  return { type: "deno.job_watched", request_id, entries: counts };
}
