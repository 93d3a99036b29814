// Requests about jobs, schedules and queue settings (spec/jobs.md §6). Rule: all of a request is
// validated before anything is written.

import {
  cronProblem,
  decodeRecordBlock,
  JOB_LIMITS,
  jobProblem,
  nameProblem,
  RESERVED_HEADER_PREFIX,
  WireError,
} from "@felix/wire";
import type * as wire from "@felix/wire";
import { GroupRefused, NEVER_MS, NO_BLOCK } from "../../core/mod.ts";
import type { JobView, NewJob, TickRule } from "../../core/mod.ts";
import { publisherOn } from "../record_forms.ts";
import { REFUSAL } from "../refusal.ts";
import type { JournalCall, Reply } from "../request_types.ts";

const DEFAULT_DEDUPE_MS = 300_000;

/** The memory that jobs hold. */
export function bytesOf(jobs: readonly wire.JobContent[]): number {
  return jobs.reduce(
    (sum, { payload, block }) => sum + 256 + payload.length + (block?.length ?? 0),
    0,
  );
}

/** What the answer to `deno.job_get` counts while it is owed. */
export function getBytes({ wait_ms }: wire.JobGetMessage): number {
  return wait_ms === undefined ? 1024 * 1024 : 0;
}

/** Answers `deno.job_add`. */
export async function add(request: wire.JobAddMessage, call: JournalCall): Reply {
  const { producer, sequence, request_id, jobs: { length } } = request;
  check(length === 0 || length > JOB_LIMITS.batch ? `add 1 to ${JOB_LIMITS.batch} jobs` : null);
  check(nameProblem("a producer", producer));
  const jobs = jobsOf(request.jobs, JOB_LIMITS.jobBytes, call);
  if (call.shard.log!.isOverfull) return REFUSAL.overfull;
  const added = await call.groups.jobs.add({ producer, sequence, jobs }, keptGroup(request));
  const tenant = call.context.metrics.tenants.row(call.peer.tenant);
  const receipts = added.map(({ offset, isDuplicate }, at): wire.JobReceipt => {
    const receipt = offset === null ? {} : { offset: BigInt(offset) };
    if (isDuplicate) return { ...receipt, duplicate: true };
    tenant.publishedMessages++;
    tenant.publishedBytes += jobs[at]!.payload.length;
    return receipt;
  });
  return { type: "deno.job_added", request_id, jobs: receipts };
}

/** Answers `deno.job_cancel`. */
export async function cancel(request: wire.JobCancelMessage, { groups }: JournalCall): Reply {
  const job = referenceOf(request);
  if (typeof job === "string") await groups.jobs.cancelTimer(job);
  const place = groups.queries.locate(job);
  if (typeof place !== "number") return changed(request, place === "cancelled");
  await groups.jobs.enable();
  return changed(request, await groups.group(request.group).cancel(place));
}

/** Answers `deno.job_get`. */
export async function get(request: wire.JobGetMessage, call: JournalCall): Reply {
  const { wait_ms, request_id } = request;
  const { groups, groups: { queries }, hurry } = call;
  const [group, reference] = [groups.group(request.group), referenceOf(request)];
  const job = wait_ms === undefined
    ? await queries.get(group, reference)
    : await queries.wait(group, reference, wait_ms, hurry);
  await call.shard.log!.confirm();
  return { type: "deno.job_page", request_id, jobs: job === null ? [] : [entryOf(job)] };
}

/** Answers `deno.job_list`. */
export async function list(request: wire.JobListMessage, { groups }: JournalCall): Reply {
  const { group, state, after, request_id } = request;
  const { items, next } = await groups.queries.list(groups.group(group), state, after);
  const jobs = items.map(entryOf);
  return { type: "deno.job_page", request_id, jobs, ...next !== null && { next } };
}

/** Answers `deno.queue_configure`. */
export async function configure(request: wire.QueueConfigureMessage, call: JournalCall): Reply {
  await call.groups.configure(keptGroup(request)!, request.settings);
  return await describe(request, call);
}

/** Answers `deno.queue_describe`. */
export function describe(
  { group, request_id }: Omit<wire.QueueDescribeMessage, "type">,
  { groups }: JournalCall,
): Reply {
  const { jobs, policy: { settings } } = groups.group(group);
  const { waiting, active, retrying, dead } = jobs.counts();
  return Promise.resolve({
    type: "deno.queue_info",
    request_id,
    settings,
    delayed: BigInt(groups.jobs.ledger.timerCount),
    waiting: BigInt(waiting),
    active: BigInt(active),
    retrying: BigInt(retrying),
    dead: BigInt(dead),
  });
}

/** Answers `deno.schedule_put`. */
export async function putSchedule(request: wire.SchedulePutMessage, call: JournalCall): Reply {
  const { name, job, rule: { every_ms, ...rest } } = request;
  check(nameProblem("a schedule's name", name));
  check(cronProblem(rest.cron));
  check(job.id === undefined ? null : "a schedule's job cannot have an id or a due time");
  const [body] = jobsOf([job], JOB_LIMITS.scheduledBytes, call);
  const rule: TickRule = { ...rest, ...every_ms !== undefined && { every_ms: Number(every_ms) } };
  return changed(
    request,
    await call.groups.jobs.putSchedule(name, rule, body!, keptGroup(request)),
  );
}

/** Answers `deno.schedule_delete`. */
export async function deleteSchedule(
  request: wire.ScheduleDeleteMessage,
  call: JournalCall,
): Reply {
  return changed(request, await call.groups.jobs.deleteSchedule(request.name));
}

/** Answers `deno.schedule_list`. */
export function listSchedules(request: wire.ScheduleListMessage, { groups }: JournalCall): Reply {
  const { items, next } = groups.queries.schedules(request.after);
  return Promise.resolve({
    type: "deno.schedule_page",
    request_id: request.request_id,
    schedules: items.map(([name, { rule: { every_ms, ...rule }, nextMs, body: { payload } }]) => ({
      name,
      rule: { ...rule, ...every_ms !== undefined && { every_ms: BigInt(every_ms) } },
      payload,
      ...nextMs !== NEVER_MS && { next_ms: BigInt(nextMs) },
    })),
    ...next !== null && { next },
  });
}

/** The group that a request may store settings for. @throws {GroupRefused} */
export function keptGroup({ group }: { readonly group?: string }): string | null {
  if (group !== undefined) check(nameProblem("the name of a group with settings", group));
  return group ?? null;
}

function jobsOf(jobs: readonly wire.JobContent[], maxBytes: number, call: JournalCall): NewJob[] {
  const { context, peer, shard } = call;
  const publisher = publisherOn(context, shard, peer.principal);
  // The clock is rounded down, and a job must not be early.
  const nowMs = context.wallMs() + 1;
  return jobs.map((job) => {
    const { payload, block = NO_BLOCK, priority = 0, attempts = 0, id = null, replace = false } =
      job;
    check(jobProblem(job, maxBytes) ?? blockProblem(block));
    const dedupeMs = Number(job.dedupe_ms ?? DEFAULT_DEDUPE_MS);
    const atMs = job.at_ms === undefined ? null : Number(job.at_ms);
    const dueMs = job.delay_ms === undefined ? atMs : nowMs + Number(job.delay_ms);
    return { payload, block, publisher, priority, attempts, id, dedupeMs, dueMs, replace };
  });
}

function blockProblem(block: Uint8Array): string | null {
  if (block.length === 0) return null;
  try {
    const { headers } = decodeRecordBlock(block);
    const isReserved = headers.some(({ name }) => name.startsWith(RESERVED_HEADER_PREFIX));
    return isReserved ? REFUSAL.reservedHeader.message : null;
  } catch (error) {
    if (error instanceof WireError) return "malformed key or headers";
    throw error;
  }
}

function referenceOf({ id, offset }: wire.JobCancelMessage | wire.JobGetMessage): string | number {
  check((id ?? offset) === undefined ? "name a job by its id or its offset" : null);
  return offset === undefined ? id! : Number(offset);
}

function entryOf({ offset, dueMs, priority = 0, attempts = 0, ...rest }: JobView): wire.JobEntry {
  return {
    ...rest,
    priority,
    attempts,
    ...offset !== undefined && { offset: BigInt(offset) },
    ...dueMs !== undefined && { due_ms: BigInt(dueMs) },
  };
}

function changed({ request_id }: { readonly request_id: bigint }, found: boolean): wire.Message {
  return { type: "deno.job_changed", request_id, found };
}

function check(problem: string | null): void {
  if (problem !== null) throw new GroupRefused("invalid_request", "fatal", problem);
}
