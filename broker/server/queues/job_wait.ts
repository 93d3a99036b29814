// Waits for any of several jobs to finish (spec/jobs.md §6). Each job is reported as `deno.job_get`
// would report it; the first job to finish ends the wait for the others.

import { JOB_LIMITS, type JobEntry, type JobWaitMessage } from "@felix/wire";
import type { JournalCall, Reply } from "../request_types.ts";
import { resolveId } from "./job_identity.ts";
import { get } from "./job_requests.ts";

/** Once a response holds this many result bytes, further jobs are left for the next request. */
const MAX_RESULT_BYTES = 1024 * 1024;
const ENDED: readonly string[] = ["completed", "dead", "cancelled", "expired"];

/** Bytes charged for a pending response to `deno.job_wait`. */
export function waitBytes({ offsets, ids }: JobWaitMessage): number {
  return ids.reduce((sum, id) => sum + 1024 + id.length, 1024 * offsets.length);
}

export async function waitForJobs(request: JobWaitMessage, call: JournalCall): Reply {
  const { offsets, ids, nonces, ...fields } = request;
  const count = offsets.length + ids.length;
  if (count === 0 || count > JOB_LIMITS.waitBatch) {
    return { code: "invalid_request", message: `wait for 1 to ${JOB_LIMITS.waitBatch} jobs` };
  }
  const references = [
    ...offsets.map((offset) => ({ offset })),
    ...ids.map((id, at) => nonces?.[at] ? { id, nonce: nonces[at] } : resolveId({ id }, call)),
  ];
  const first = new AbortController();
  // Pass an abort reason; otherwise each call would create a `DOMException`.
  const stop = (): void => first.abort(null);
  if (call.stopWaiting.aborted) stop();
  call.stopWaiting.addEventListener("abort", stop);
  const each = { ...call, stopWaiting: first.signal };
  const pages = await Promise.all(
    references.map((job) => get({ ...fields, ...job, type: "deno.job_get" }, each).finally(stop)),
  ).finally(() => call.stopWaiting.removeEventListener("abort", stop));

  const ended: number[] = [];
  const jobs: JobEntry[] = [];
  const unknown: number[] = [];
  let bytes = 0;
  for (const [index, page] of pages.entries()) {
    if (!("type" in page) || page.type !== "deno.job_page") return page;
    const [job] = page.jobs;
    if (job === undefined) unknown.push(index);
    else if (ENDED.includes(job.state) && bytes < MAX_RESULT_BYTES) {
      ended.push(index);
      jobs.push(job);
      bytes += job.result?.length ?? 0;
      for (const { text } of job.errors ?? []) bytes += text.length;
    }
  }
  return { type: "deno.job_waited", request_id: request.request_id, ended, jobs, unknown };
}
